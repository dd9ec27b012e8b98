package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Replaces a leader whose process has ended, without waiting for the election timeout. The
 * followers stand one after the other, so that they do not split the vote. If only a minority has
 * lost the leader, the pre-vote fails and the leader stays. Thread-safe.
 */
public final class EarlyElection {
  /** The time in which the other followers notice the loss too. */
  private static final Duration FIRST_DELAY = Duration.ofMillis(30);

  /** The time that each follower has for its election. */
  private static final Duration TURN = Duration.ofMillis(150);

  /** The turns of each follower. After them, the election timeout applies. */
  private static final int ROUNDS = 2;

  private final String group;
  private final String nodeId;
  private final CurrentReplica current;
  private final RaftThreads threads;

  public EarlyElection(String group, String nodeId, CurrentReplica current, RaftThreads threads) {
    this.group = group;
    this.nodeId = nodeId;
    this.current = current;
    this.threads = threads;
  }

  /** Notes that the connection to this address has ended, and that no new one can be opened. */
  public void peerLost(String address) {
    threads.after(Duration.ZERO, () -> begin(address));
  }

  private void begin(String address) {
    Replica replica = current.get();
    ReplicaInfo info = current.info();
    String leader = info == null ? null : info.leaderId();
    if (replica == null
        || info == null
        || leader == null
        || !address.equals(info.members().address(leader))) {
      return;
    }
    Runnable forget = () -> replica.forgetLeader(leader, info.term());
    threads.afterAtDisk(Duration.ZERO, forget);
    threads.afterAtDisk(FIRST_DELAY.dividedBy(2), forget); // its last message may have come late
    List<String> followers = new ArrayList<>(info.members().names());
    followers.remove(leader);
    for (Duration delay : turns(group, followers, nodeId)) {
      threads.afterAtDisk(
          delay,
          () -> {
            // A follower that has just voted leaves time to that candidate.
            boolean isFirst = delay.equals(FIRST_DELAY) && replica.term() == info.term();
            if (isFirst) {
              forget.run(); // a late timer starts all tasks at once
            }
            replica.campaign(isFirst ? Duration.ZERO : TURN.minus(FIRST_DELAY));
          });
    }
  }

  /** Returns when a node stands. The order differs between groups, which spreads their leaders. */
  static List<Duration> turns(String group, List<String> followers, String nodeId) {
    if (!followers.contains(nodeId)) {
      return List.of();
    }
    int rank = Math.floorMod((long) group.hashCode() + followers.indexOf(nodeId), followers.size());
    return LongStream.range(0, ROUNDS)
        .mapToObj(round -> FIRST_DELAY.plus(TURN.multipliedBy(round * followers.size() + rank)))
        .toList();
  }
}
