/**
 * Diff, revert and undo: comparing keys with their past, and writing their old values back. A
 * <em>revert</em> returns a range to an earlier time or revision. An <em>undo</em> takes back
 * chosen revisions or <em>changesets</em>. A changeset is all writes of one command of a user,
 * which share a {@code ChangeId}; the API and the class names call it a change.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code ChangeList} lists the history for the user, with one row for each changeset.
 *   <li>For a revert, {@code Diff} merges a scan of the past with a scan of the present. The result
 *       is a <em>plan</em>: each differing key with its old version and its present mod revision.
 *   <li>For an undo, {@code ChangeDiff} makes the plan. {@code NetChanges} finds each key's
 *       versions before the first and after the last chosen write, and {@code PresentKeys} compares
 *       them with the present. A key that others have altered in between or since is skipped.
 *   <li>The client sends the plan back, page by page. {@code Revert} writes one batch for each
 *       group, with the mod revisions as conditions. If a batch fails, it leaves out the keys that
 *       have changed, or halves the batch until the failing key is alone. An atomic revert writes
 *       all keys or none.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * No write that came after the plan is overwritten, because the state machine checks each condition
 * as it applies the batch. A key that the plan saw as absent must still be absent. The server keeps
 * nothing between requests, so after a crash or an election the client sends the same page again. A
 * key that already has the wanted state then counts as reverted. Old values return as new
 * revisions, so an undo can itself be undone.
 *
 * <h2>Example</h2>
 *
 * <pre>
 * revision  writer        changes
 * 10        changeset c   a: 1 to 2, b: 5 to 6
 * 11        changeset c   a: 2 to 3, d: created
 * 12        someone else  b: 6 to 9               (the plan to undo c is made here)
 * 13        someone else  d: overwritten
 * </pre>
 *
 * The plan puts {@code a=1} and deletes {@code d}, each if its mod revision is 11. It marks {@code
 * b} as changed, so {@code b} is skipped. The batch fails because of {@code d}. {@code Revert}
 * reads both keys, skips {@code d}, and writes {@code a=1} at revision 14. If the response is lost
 * and the client repeats the request, both conditions fail. But {@code a} has the wanted value, so
 * the response again skips only {@code b} and {@code d}.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.undo;
