package io.raftkv.application.health;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.cluster.NodeGroups;
import io.raftkv.application.port.log.Replication;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A regular check of the node's health, which keeps the last status for callers. If a disk of a
 * leader hangs, or one of its replicas is stuck, it hands the leadership to another node. One
 * thread calls {@link #tick}; any thread may read the status.
 */
public final class HealthMonitor {
  /** The number of checks, in ten seconds, between two attempts to hand over the leadership. */
  private static final int YIELD_EVERY = 20;

  private final Replication replication;
  private final NodeGroups shards;
  private final HealthEvaluator evaluator;
  private final BooleanSupplier isWriting;
  private final LongSupplier writes;

  private final DiskProbe dataDisk;
  private final GroupWatch groups;
  private GroupWatch.Result progress = GroupWatch.Result.WELL;
  private long ticks;
  private int stuck; // consecutive checks with a stuck replica
  private int stalled; // consecutive checks with a stalled disk
  private volatile HealthStatus status = HealthStatus.WELL;

  /**
   * Creates the monitor of a node, which is healthy at first.
   *
   * @param electionTimeout the longest time that a follower waits for a silent leader
   * @param isWriting whether a write to the log's disk is under way
   * @param writes the number of writes to the log's disk that have ended
   */
  public HealthMonitor(
      Replication first,
      NodeGroups shards,
      Duration electionTimeout,
      BooleanSupplier isWriting,
      LongSupplier writes,
      DiskProbe dataDisk) {
    this.dataDisk = dataDisk;
    this.groups = new GroupWatch(shards);
    this.replication = first;
    this.shards = shards;
    this.evaluator = new HealthEvaluator(electionTimeout);
    this.isWriting = isWriting;
    this.writes = writes;
  }

  /** Checks the node. Called every {@link HealthEvaluator#PERIOD}. */
  public void tick() {
    long now = shards.nanoTime();
    if (ticks++ % 2 == 0) {
      progress = groups.check(now);
    }
    status = evaluator.evaluate(sample(), dataDisk.problem(now), progress, now);
    boolean hangs = status.isDiskStalled();
    shards.all().forEach(group -> group.replication().diskStalled(hangs));
    stalled = hangs ? stalled + 1 : 0;
    if (stalled % YIELD_EVERY == 1) {
      // Its heartbeats continue, so no other node is elected, while all writes wait for its disk.
      shards.all().forEach(group -> group.replication().yieldLeadership("its disk hangs"));
    }
    stuck = hangs || progress.stuck().isEmpty() ? 0 : stuck + 1;
    if (stuck % YIELD_EVERY == 1) {
      progress.stuck().forEach(group -> group.replication().yieldLeadership("it applies nothing"));
    }
  }

  private ProgressSample sample() {
    Leadership leadership = replication.cluster().leadership();
    boolean follows = leadership.leaderId() != null && !leadership.isLeader();
    Refusal unavailable = replication.log().unavailableReason();
    // Missing entries come with the snapshot that the node fetches.
    boolean installs = unavailable == Refusal.RECOVERING;
    return new ProgressSample(
        isWriting.getAsBoolean(),
        writes.getAsLong(),
        installs ? 0 : leadership.commitIndex(),
        leadership.appliedIndex(),
        follows ? leadership.contactMillis() : 0,
        replication.participation().ended(),
        unavailable == Refusal.NO_LEADER ? unheardLeader() : null);
  }

  /** A leader whose calls arrive shows that the network works. This node's disk may be slow. */
  private @Nullable String unheardLeader() {
    String leader = Quorum.of(replication.cluster().lastReported()).leader();
    return leader != null && replication.cluster().cannotCallThisNode(leader) ? leader : null;
  }

  /** Returns the result of the last check. */
  public HealthStatus status() {
    return status;
  }
}
