package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Hands the leadership over if one write to the leader's log takes long, while a quorum of the
 * other voters has had the same entries for a while. The health checks would need seconds to find
 * that. The timer runs only while the leader writes. Thread-safe.
 */
public final class StalledSyncHandover {
  /** The shortest write that is worth a new leader. A longer heartbeat timeout raises it. */
  static final Duration STALL_MIN = Duration.ofMillis(600);

  /** The factor by which the delay that a voter reports must be shorter than the write. */
  private static final int FACTOR = 4;

  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final RaftThreads threads;
  private final Consumer<String> handOver;
  private final long firstCheckNanos;
  private final AtomicBoolean hasTimer = new AtomicBoolean();

  /**
   * Creates the handover of one group.
   *
   * @param handOver begins the transfer, for the given reason
   */
  public StalledSyncHandover(
      CurrentReplica current,
      PeerStatusTable reports,
      RaftThreads threads,
      Duration heartbeatTimeout,
      Consumer<String> handOver) {
    this.current = current;
    this.reports = reports;
    this.threads = threads;
    this.handOver = handOver;
    firstCheckNanos =
        Math.max(STALL_MIN.toNanos(), heartbeatTimeout.toNanos() / 3) - RaftThreads.SLOT.toNanos();
  }

  /** Notes that the log has begun a write. Does not block. */
  public void writing() {
    Replica replica = hasTimer.get() ? null : current.get();
    if (replica != null && replica.leads() && hasTimer.compareAndSet(false, true)) {
      threads.after(Duration.ofNanos(firstCheckNanos), () -> check(false));
    }
  }

  /** Hands over at the second check, since a write that paused with the process ends at once. */
  private void check(boolean wasOutrun) {
    Replica replica = current.get();
    long nanos = current.diskUseNanos();
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    if (replica == null || !replica.leads() || nanos < 0) {
      hasTimer.set(false);
      if (current.diskUseNanos() >= 0) { // a write that began just now has found the old timer
        writing();
      }
    } else if (nanos < firstCheckNanos) {
      threads.after(Duration.ofNanos(firstCheckNanos - nanos), () -> check(false));
    } else if (!isOutrun(replica, millis)) {
      threads.after(RaftThreads.SLOT, () -> check(false));
    } else if (!wasOutrun) {
      threads.after(RaftThreads.SLOT, () -> check(true));
    } else {
      hasTimer.set(false);
      handOver.accept(
          "a write to its log has taken " + millis + " ms so far, and the others have done theirs");
    }
  }

  private boolean isOutrun(Replica replica, long millis) {
    List<String> ahead = replica.followersAhead();
    return replica.members().isQuorum(voter -> ahead.contains(voter) && isFast(voter, millis));
  }

  /** Equally slow disks need not be in step, so being ahead proves nothing by itself. */
  private boolean isFast(String voter, long millis) {
    PeerStatus report = reports.recent(voter);
    NodeCondition condition = report == null ? null : report.condition();
    return condition != null && condition.delayMillis() * FACTOR <= millis;
  }
}
