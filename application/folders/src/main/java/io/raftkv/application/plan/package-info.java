/**
 * The planner for every change of many keys. Undo, revert, import, copy and rename all mean: make
 * these keys equal to that state, unless they have changed since the plan. The server keeps nothing
 * between requests, so any node can make any page, and write any step.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>A {@code Target} compares the next keys with the present. It is a file, another folder, a
 *       past state, or the state before some changes.
 *   <li>{@code KeyRules} skips the keys that cannot be written, and leaves out those of locks.
 *   <li>{@code Planner} numbers the <em>steps</em>, in which the keys will be written. It counts
 *       the keys ({@code Totals}) and their memory ({@code QuotaCheck}). These sums travel to the
 *       next page in the {@code Cursor}. The last page says whether the plan can be written.
 *   <li>The client shows the plan, asks, and sends each step back with an idempotency key.
 *   <li>{@code PlanWriter} writes a step as one transaction, with each key's revision as a
 *       condition.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * If nobody writes in between, the plan's counts are those of the result. No later write is
 * replaced, unless an import asks for that. No key of a lock is written in any case.
 *
 * <h2>Example</h2>
 *
 * <pre>
 * key    now             the plan to rename old/ to new/
 * old/a  1, revision 5   step 1: create new/a if it is absent; delete old/a if it is at 5
 * old/b  2, revision 6   step 1: delete old/b if it is at 6, and if new/b is at 9
 * new/b  2, revision 9
 * </pre>
 *
 * If somebody deletes {@code new/b} before the write, the step fails whole, so {@code old/b} stays.
 * If the step succeeds and its response is lost, the client repeats it. The store knows the
 * idempotency key, and reports the success again, even if {@code new/a} has changed since.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.plan;
