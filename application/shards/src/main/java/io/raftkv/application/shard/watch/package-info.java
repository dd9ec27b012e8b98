/**
 * Watches that follow their keys from group to group, through splits and merges. Each group counts
 * its own revisions, so a watch has a position in each group that serves some of its keys.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>{@code WatchStartResolver} finds the start positions. {@code ShardedWatch} opens a {@code
 *       ShardSubscription} at each, and passes what they deliver to the watcher.
 *   <li>{@code ReplicaSelector} finds a replica for each subscription. A {@code LocalRangeFeed}
 *       there reports changes and transfers in order, to another node through {@code RemoteFeed}.
 *   <li>When the source of a transfer reports that it has released keys, {@code ShardedWatch} notes
 *       a <em>pending transfer</em>. The watcher now has all of the source's changes of those keys.
 *   <li>{@code WatchHandoff} asks a replica of the target, after a read barrier, for two revisions.
 *       At {@code revision} the keys arrived. From {@code since} until then, the target served
 *       watched keys without a break. The handoff asks again while the transfer is under way.
 *   <li>The handoff adds a subscription at {@code since - 1}, unless one is between there and the
 *       arrival. It starts there because the keys of an earlier transfer may be pending, too.
 *   <li>The target's subscription stops at the arrival until that transfer is pending. It then ends
 *       the pending transfer, and delivers the later changes.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * The watcher gets each key's changes once and in order, or the watch ends with a reason. Only one
 * group serves a key at a time, and step 6 puts the target's changes after the source's. Changes in
 * different groups have no common order. Revisions are the same on all replicas, so a subscription
 * to a shard continues at another replica after a crash. A {@code ResumeToken} holds all positions
 * and pending transfers, so a client can continue at another node.
 *
 * <h2>Example</h2>
 *
 * A client watches {@code app/}, while a split moves {@code app/x} from group 0 to shard 3.
 *
 * <pre>
 * group  revision  report        resume token afterwards
 * 0      120       put app/x=1   none: the plain revision 120 is enough
 * 0      121       released      0 at 121, pending transfer
 * 0      122       put app/a=5   0 at 122, pending transfer (the node crashes here)
 * 3      121       acquired      0 at 122, 3 at 121
 * 3      122       put app/x=2   3 at 122, 0 at 122
 * </pre>
 *
 * The client sends its last token to another node, which begins the handoff again. Shard 3 answers
 * 121 for both revisions, so the new subscription starts after 120 and delivers {@code app/x=2}.
 */
@org.jspecify.annotations.NullMarked
package io.raftkv.application.shard.watch;
