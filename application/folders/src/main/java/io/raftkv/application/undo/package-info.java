/**
 * The past as the target of a {@linkplain io.raftkv.application.plan plan}. A <em>revert</em>
 * returns a range to an earlier time or revision. An <em>undo</em> takes back chosen revisions or
 * <em>changesets</em>. A changeset is all writes of one command of a user, which share a {@code
 * ChangeId}; the API and the class names call it a change.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code ChangeList} lists the history for the user, with one row for each changeset.
 *   <li>For a revert, {@code Diff} merges a scan of the past with a scan of the present.
 *   <li>For an undo, {@code Survey} first counts what the chosen revisions have done. {@code
 *       ChangeDiff} then takes their keys page by page, from the newest revision on.
 *   <li>{@code NetChanges} finds each key's versions before the first and after the last chosen
 *       write. It searches the history only for keys that may have several such writes.
 *   <li>{@code PresentKeys} compares these versions with the present. A key that others have
 *       altered in between or since is skipped.
 *   <li>{@code UndoTarget} keeps the new name of a renamed key whose old name cannot come back.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * Each key is on one page, that of its newest chosen write. The pages have the old values, so a
 * saved plan needs no history. Old values return as new revisions, so an undo can itself be undone.
 *
 * <h2>Example</h2>
 *
 * <pre>
 * revision  writer        changes
 * 10        changeset c   a: 1 to 2, b: 5 to 6
 * 11        changeset c   a: 2 to 3, d: created
 * 12        someone else  b: 6 to 9
 * </pre>
 *
 * The key {@code d} still has revision 11, and c has deleted nothing, so this is its only write in
 * c. The key {@code a} had revision 10 before, which may be one of c, so {@code NetChanges} follows
 * it back to the value 1. The plan puts {@code a=1} and deletes {@code d}, each if its revision is
 * 11. It skips {@code b}, which no longer has the value 6.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.undo;
