package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.rpc.PeerLoss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Replaces a leader whose process, replica or machine is gone, without waiting for the election
 * timeout. The followers stand one after the other, so that they do not split the vote. If only a
 * minority has lost the leader, the pre-vote fails and the leader stays. Thread-safe.
 */
public final class EarlyElection {
  /** The time in which the other followers notice the loss too. */
  private static final Duration FIRST_DELAY = Duration.ofMillis(30);

  /** The time for a follower's first election. It doubles each round, since a disk may be slow. */
  private static final Duration FIRST_TURN = Duration.ofMillis(150);

  /** The part of the timeout for which a silent leader must not have called this node either. */
  private static final int SILENT_PART = 3;

  private final String group;
  private final String nodeId;
  private final CurrentReplica current;
  private final RaftThreads threads;
  private final Duration timeout;

  /** The number of times that the turns have begun. Only the latest turns go on. */
  private final AtomicLong attempts = new AtomicLong();

  /**
   * One chance of a follower to stand.
   *
   * @param delay the time from its previous turn, or from the loss
   * @param quiet the time that it leaves to a candidate for which it has voted
   */
  record Turn(Duration delay, Duration quiet) {}

  /** Creates the election of one group. After the timeout, Raft's own timer takes over. */
  public EarlyElection(
      String group, String nodeId, CurrentReplica current, RaftThreads threads, Duration timeout) {
    this.timeout = timeout;
    this.group = group;
    this.nodeId = nodeId;
    this.current = current;
    this.threads = threads;
  }

  /**
   * Notes that the node at this address seems to be lost. A message that was still under way may
   * make this node follow an ended leader again, so the caller repeats that sign for a while.
   */
  public void peerLost(String address, PeerLoss sign) {
    Replica replica = current.get();
    String leader = replica == null ? null : replica.leaderId();
    if (replica != null
        && leader != null
        && address.equals(replica.members().address(leader))
        && (sign == PeerLoss.ENDED
            || replica.contactMillis() >= timeout.toMillis() / SILENT_PART)) {
      threads.afterAtDisk(Duration.ZERO, () -> begin(replica, leader));
    }
  }

  private void begin(Replica replica, String leader) {
    long term = replica.term();
    if (replica.forgetLeader(leader, term)) {
      List<String> followers = new ArrayList<>(replica.members().names());
      followers.remove(leader);
      stand(replica, term, attempts.incrementAndGet(), turns(group, followers, nodeId, timeout));
    }
  }

  /** Schedules one turn at a time, so that a pause of the process does not use up several. */
  private void stand(Replica replica, long term, long attempt, List<Turn> turns) {
    if (turns.isEmpty()) {
      return;
    }
    Turn turn = turns.getFirst();
    threads.afterAtDisk(
        turn.delay(),
        () -> {
          if (attempts.get() == attempt && replica.leaderId() == null) {
            boolean isFirst = turn.delay().equals(FIRST_DELAY) && replica.term() == term;
            replica.campaign(isFirst ? Duration.ZERO : turn.quiet());
            stand(replica, term, attempt, turns.subList(1, turns.size()));
          }
        });
  }

  /** Returns a node's turns. The order differs between groups, which spreads their leaders. */
  static List<Turn> turns(String group, List<String> followers, String nodeId, Duration timeout) {
    if (!followers.contains(nodeId)) {
      return List.of();
    }
    int rank = Math.floorMod((long) group.hashCode() + followers.indexOf(nodeId), followers.size());
    List<Turn> turns = new ArrayList<>();
    Duration roundStart = FIRST_DELAY;
    Duration previous = Duration.ZERO;
    for (Duration length = FIRST_TURN;
        roundStart.plus(length.multipliedBy(rank)).compareTo(timeout) < 0;
        length = length.multipliedBy(2)) {
      Duration start = roundStart.plus(length.multipliedBy(rank));
      turns.add(new Turn(start.minus(previous), length.minus(FIRST_DELAY)));
      previous = start;
      roundStart = roundStart.plus(length.multipliedBy(followers.size()));
    }
    // Each failed turn restarts Raft's own timer. By now, voters that missed the loss time out.
    Duration last = timeout.plus(FIRST_TURN.multipliedBy(rank + 1));
    turns.add(new Turn(last.minus(previous), FIRST_TURN.minus(FIRST_DELAY)));
    return turns;
  }
}
