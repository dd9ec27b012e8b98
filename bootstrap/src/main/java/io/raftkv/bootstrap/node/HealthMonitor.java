package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.raftkv.application.api.Leadership;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.HealthStatus;
import io.raftkv.application.health.ProgressSample;
import io.raftkv.application.port.Replication;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.health.DiskLatency;
import io.raftkv.bootstrap.metrics.DiskMeters;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * A regular check of the node's health, which keeps the last judgement for callers. If the disk of
 * a leader hangs, it hands the leadership to another node. One thread calls {@link #look}; any
 * thread may read the judgement.
 */
@Singleton
final class HealthMonitor {
  /** The number of checks, in ten seconds, between two attempts to hand over the leadership. */
  private static final int YIELD_EVERY = 20;

  private final DiskLatency disk;
  private final Replication replication;
  private final ReplicaHost shards;
  private final HealthEvaluator judge;
  private final Lazy<AlarmMonitor> alarms;
  private volatile @Nullable DiskMeters room;
  private int stalled; // consecutive checks with a stalled disk
  private volatile HealthStatus judgement = HealthStatus.WELL;

  @Inject
  HealthMonitor(
      Configuration configuration,
      DiskLatency disk,
      Replication replication,
      ReplicaHost shards,
      Lazy<AlarmMonitor> alarms) {
    this.disk = disk;
    this.replication = replication;
    this.shards = shards;
    this.judge = new HealthEvaluator(configuration.electionTimeout());
    this.alarms = alarms; // created later, since they depend on this object
  }

  /** Checks the node. Called every {@link HealthEvaluator#PERIOD}. */
  void look() {
    judgement = judge.judge(vitals(), System.nanoTime());
    boolean hangs = judgement.isDiskStalled();
    replication.diskStalled(hangs);
    shards.shards().forEach(shard -> shard.replication().diskStalled(hangs));
    stalled = hangs ? stalled + 1 : 0;
    if (stalled % YIELD_EVERY == 1) {
      // Its heartbeats continue, so no other node is elected, while all writes wait for its disk.
      replication.yieldLeadership("its disk hangs");
      shards.shards().forEach(shard -> shard.replication().yieldLeadership("its disk hangs"));
    }
    alarms.get().look(room);
  }

  /** Sets the source of the free disk space. */
  void knowsRoom(DiskMeters disks) {
    room = disks;
  }

  private ProgressSample vitals() {
    Leadership leadership = replication.cluster().leadership();
    boolean follows = leadership.leaderId() != null && !leadership.isLeader();
    // Missing entries come with the snapshot that the node fetches.
    boolean installs = replication.log().obstacle() == Refusal.RECOVERING;
    return new ProgressSample(
        disk.isWriting(),
        disk.writes(),
        installs ? 0 : leadership.commitIndex(),
        leadership.appliedIndex(),
        follows ? leadership.contactMillis() : 0,
        replication.participation().ended());
  }

  /** Returns the last judgement. */
  HealthStatus judgement() {
    return judgement;
  }
}
