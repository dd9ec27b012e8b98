/**
 * The transfer of a range of keys from a source group to a target group, in a split or merge.
 * Clients use the keys meanwhile. Each attempt has an <em>epoch</em>, a number that fences off the
 * commands of earlier attempts.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code RangeTransferWorker} on the source's leader finds the transfer in the shard map, and
 *       waits for its turn ({@code TransferQueue}). The first group gives it a new epoch.
 *   <li>{@code RangeTransferTask} discards the target's leftovers in the range, which also tells
 *       the target the epoch. If the target already serves the range, nothing is copied.
 *   <li>The task copies the keys with {@code Ingest} commands, and replays later changes from the
 *       source's history. It stops when at most 200 revisions are missing, or after 10 rounds.
 *   <li>The task submits {@code Release} to the source, and repeats it while a transaction has an
 *       intent in the range. From then on no group serves the keys, and requests retry.
 *   <li>The task replays the last changes, and submits {@code Acquire}. The target raises its
 *       revision to at least the source's, and serves the keys.
 *   <li>The worker updates the shard map. Later the source's leader discards the source's copies.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * At most one group serves a key, and the target begins with every write that the source has
 * applied. Each group checks its ownership when it applies a command, so no write follows the
 * release, whatever shard map its sender had. The source keeps its copies until the transfer has
 * ended, so a new leader can start again at step 1, even after the release.
 *
 * <p>A group refuses a command whose epoch is below the highest that it knows. {@code
 * TransferEpoch} also takes a new epoch if a command that copies or discards keys has an unknown
 * outcome. So a delayed command never overwrites a newer copy.
 *
 * <h2>Example</h2>
 *
 * A split moves {@code app/x} from group 0 to shard 3. Node A loses the leadership to node B.
 *
 * <pre>
 * node  epoch  step                       result
 * A     7      Ingest app/x=1             delayed in the network
 *              a client puts app/x=2      revision 120 in group 0
 * B     8      Discard, Ingest app/x=2    shard 3 knows epoch 8
 * A     7      the late Ingest arrives    refused, so app/x stays 2
 * B     8      Release                    revision 121 in group 0, which changes no key
 * B     8      Acquire                    revision 121 in shard 3; its first write gets 122
 * </pre>
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.transfer;
