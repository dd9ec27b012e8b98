/**
 * Two-phase commit, for writes whose keys are in several groups. An <em>intent</em> is a
 * transaction's lock on its keys in one group. The <em>primary</em> is the group of the lowest key.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code TwoPhaseCommit} submits {@code Prepare} to the primary, and then to the other
 *       groups. Each logs an intent and returns the keys. If a key has another intent, the attempt
 *       gives up its own intents and the caller retries, so there is no deadlock.
 *   <li>It applies the command to a copy of those keys ({@code DryRun}), which gives the outcome
 *       and each group's mutations.
 *   <li>It submits {@code Commit} to the primary. That entry is the decision. It applies the
 *       primary's mutations, and keeps those of the other groups in the primary's intent.
 *   <li>{@code TxnCompletion} submits {@code Resolve} to each other group, which applies its
 *       mutations and removes its intent. Then {@code Forget} removes the primary's intent.
 *   <li>{@code IntentResolver} on each group's leader takes over an intent that it has seen for 2
 *       seconds. For a committed intent it repeats step 4. Otherwise it aborts, by a {@code
 *       Resolve} without mutations: first at the primary, and after a success in its own group.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * All groups apply a transaction's mutations, or none does. {@code Commit} needs the primary's
 * intent, an abort removes that intent, and the primary refuses an abort after a commit. So the
 * order of the primary's log decides, and a timeout never does. Intents are replicated state, so
 * they outlast the coordinator and any leader. Until a group has applied its mutations, its intent
 * keeps other writes from the keys, and linearizable reads wait. Stale reads do not wait.
 *
 * <h2>Example</h2>
 *
 * A client moves 30 from {@code a=100} in group 0, the primary, to {@code x=0} in shard 3.
 *
 * <pre>
 * sender             group  command             result
 * coordinator        0, 3   Prepare             intents on a and x
 * coordinator        0      Commit a=70, x=30   a=70; then the coordinator crashes
 * leader of shard 3  0      Resolve (abort)     refused, so the intent on x stays
 * leader of group 0  3      Resolve x=30        x=30; waiting reads of x go on
 * leader of group 0  0      Forget              no intent is left
 * </pre>
 *
 * Had the abort reached group 0 first, that group would have refused the {@code Commit}. Both keys
 * would have kept their values, and a coordinator that was only slow would have tried again.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.txn;
