/**
 * Backups and the change log of a store with shards, whose groups have no common order.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>For a backup, {@code ConsistentCut} pauses new transactions over shards for at most 3
 *       seconds, and waits up to 1 second for the open ones ({@code TxnPause}). Other writes go on.
 *   <li>It takes an image of each shard, and last of the first group, each after a read barrier.
 *       Other nodes keep their images in {@code PinnedImages}, for a {@code RemoteImageReader}.
 *   <li>It ends the pause, and checks that no intent was open or granted, and that exactly one
 *       image has each key. {@code ShardedSnapshots} writes one file, or retries for 15 seconds.
 *   <li>The images' revisions and log indexes are the backup's position in the change log. From a
 *       position, {@code MergedChangeLog} reads each group's records in two rounds. The second
 *       round has every write that was acknowledged before a record of the first round began.
 *   <li>{@code ChangeMerge} orders the records by time, and stops before the first one of the
 *       second round. Whatever the times say, keys are released before they are acquired. A
 *       transaction becomes one record, after the earlier changes of its keys.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * A backup, and each prefix of the change log, has every transaction whole or not at all. Each
 * group counts its intents in its replicated state, so step 3 notices a pause that has ended early,
 * also under a new leader. A position has a cursor for each group, so any node can continue from
 * it.
 *
 * <p>A backup shows each group at a moment of its own. A stale backup without a quorum skips the
 * pause, so it may have part of a transaction, and has no position.
 *
 * <h2>Example</h2>
 *
 * A transaction writes {@code a} in group 0 and {@code x} in shard 3, whose clock is 20 ms behind.
 *
 * <pre>
 * group  revision  time  record           place in the change log
 * 3      200       100   put x=0          1
 * 0      51        130   commit, a=70     2, with a=70 and x=30
 * 3      201       120   resolve, x=30    3, without keys
 * 3      202       125   put x=31         4
 * </pre>
 *
 * By time alone, {@code x=30} would precede {@code a=70}, so the resolve waits for its commit. A
 * backup that begins between those two finds the intent on {@code x}, and waits for revision 201.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.backup;
