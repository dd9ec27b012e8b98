/**
 * The agreement of etcd's former members on the one state with which their new cluster begins.
 * Their databases rarely are equal, so one member converts its files. The result is a {@link Seed}.
 *
 * <h2>Steps</h2>
 *
 * <ol>
 *   <li>Before its node starts, {@code EtcdSwap} exchanges a {@code SwapStatus} with the other
 *       members: the end of its log in etcd, and its seed. {@code SwapRule} chooses each next step.
 *   <li>The voter with the most advanced log converts, once a majority of the voters has answered
 *       and no silent voter still runs etcd.
 *   <li>The other voters fetch the seed. Storing it is a vote. A member stores no seed that ends
 *       before its own log, unless a majority already has that seed.
 *   <li>Once a majority has one seed, its holders start as the initial members of the new cluster.
 *   <li>A learner, or a voter that comes after the first election, starts empty, and {@code
 *       SwapCompletion} has it admitted. It waits for an operator instead if the cluster has known
 *       it before, or if it has committed entries beyond the seed.
 * </ol>
 *
 * <h2>Invariant</h2>
 *
 * The new cluster has every write that etcd has acknowledged. Such a write is in the logs of a
 * majority, so one member of the seed's majority has it. By step 3, the seed's log is at least as
 * advanced as that member's, and so has the write too, as in an election of Raft. Seeds are stored
 * on disk, and etcd's files stay unchanged, so a member that crashes begins again at step 1.
 *
 * <p>Two members can convert if they see different majorities. But the seed is a part of the
 * cluster's id, and a member with a log entry never changes its cluster. So only one of the two
 * clusters can commit. A leaderless node with the losing seed stops until it is restarted.
 *
 * <h2>Example</h2>
 *
 * In term 5, the logs of A, B and C end at the entries 98, 100 and 102. etcd has committed 100.
 *
 * <ol>
 *   <li>C starts late. A and B are a majority, and B's log is the more advanced, so B converts.
 *   <li>A fetches the seed. Both wait 1 second for C, start their nodes, and elect a leader.
 *   <li>C has a longer log than the seed, but no committed entry beyond it. So C starts empty and
 *       joins. The entries 101 and 102 are lost, which is safe: etcd never acknowledged them.
 * </ol>
 *
 * Had C answered before A began to fetch, C would have converted too, and C's seed would have won.
 */
package io.raftkv.adapters.raft.swap;
