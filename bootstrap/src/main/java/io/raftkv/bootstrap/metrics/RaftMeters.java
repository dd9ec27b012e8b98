package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.application.api.admin.Leadership;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of Raft: calls between nodes, the leader, and this node's progress. In a cluster the
 * Raft log takes the place of the write-ahead log, so this class feeds the write-ahead log's series
 * too.
 */
public final class RaftMeters implements RaftObserver {
  private final DistributionSummary batchSize;
  private final DistributionSummary sharedReads;
  private final Timer confirmation;
  private final Timer forward;
  private final Timer install;
  private final WalMeters log;
  private final @Nullable MultiGauge lag; // null for the group of a shard
  private volatile long logBytes;
  private volatile Map<String, Long> followersLag = Map.of();

  /**
   * Registers the metrics of the first group.
   *
   * @param log the metrics of the write-ahead log, fed from the Raft log
   */
  public RaftMeters(MeterRegistry registry, WalMeters log) {
    this(
        registry,
        log,
        MultiGauge.builder("raftkv_raft_replication_lag_entries")
            .description("entries of the leader's log that the follower lacks, at the leader alone")
            .register(registry));
    new Series(registry)
        .gauge(
            "raftkv_raft_log_size_bytes",
            "what the segments of the cluster's log take on disk",
            () -> logBytes);
  }

  private RaftMeters(MeterRegistry registry, WalMeters log, @Nullable MultiGauge lag) {
    this.log = log;
    this.lag = lag;
    this.batchSize =
        Buckets.counts(registry, "raftkv_raft_batch_size", "commands in each entry of the log");
    this.sharedReads =
        Buckets.counts(
            registry,
            "raftkv_raft_read_index_shared",
            "reads that shared a question whether the leader leads");
    this.confirmation =
        Buckets.latency(
            registry,
            "raftkv_raft_read_index_duration",
            "how long it took to be sure who leads, at the leader or by its word");
    this.forward =
        Buckets.latency(
            registry,
            "raftkv_raft_forward_duration",
            "how long batches took to the leader and back");
    this.install =
        Buckets.latency(
            registry, "raftkv_raft_snapshot_install_duration", "how long snapshots took to fetch");
  }

  /**
   * Returns an observer of a shard's group. It adds to the counts and times of the first group. The
   * sizes of the log and the lag are those of the first group alone.
   */
  public static RaftObserver ofShard(MeterRegistry registry, WalMeters log) {
    return new RaftMeters(registry, log, null);
  }

  /** Registers the metrics of the node's view of its cluster. */
  public static void bind(MeterRegistry registry, RaftGroup node) {
    Series series = new Series(registry);
    Supplier<Leadership> now = () -> node.cluster().leadership();
    series.gauge(
        "raftkv_raft_is_leader", "1 where this node leads", () -> now.get().isLeader() ? 1 : 0);
    series.gauge(
        "raftkv_raft_has_leader",
        "1 while this node knows a leader",
        () -> now.get().leaderId() == null ? 0 : 1);
    series.gauge("raftkv_raft_term", "the term", () -> now.get().term());
    series.gauge(
        "raftkv_raft_commit_index",
        "the last entry known to be committed",
        () -> now.get().commitIndex());
    series.gauge(
        "raftkv_raft_applied_index",
        "the last entry that this node has applied",
        () -> now.get().appliedIndex());
    series.gauge("raftkv_raft_peers", "voters besides this node", () -> now.get().peers());
    series.gauge(
        "raftkv_raft_log_entries_total",
        "entries in the log behind the newest snapshot",
        () -> Math.max(0, now.get().lastLogIndex() - now.get().snapshotIndex()));
    series.total(
        "raftkv_raft_leader_changes",
        "how often another leader was seen",
        () -> node.cluster().leadership().leaderChanges());
    series.gauge(
        "raftkv_raft_state_mismatches",
        "nodes whose state is not this one's after the same entry; never but 0",
        () -> node.participation().mismatches());
    series.gauge(
        "raftkv_raft_clock_ahead_seconds",
        "how far this node's clock is ahead of the store's time; negative if behind",
        () -> node.participation().clockAheadMillis() / 1e3);
  }

  @Override
  public void writing() {
    log.writing();
  }

  @Override
  public void synced(long nanos) {
    log.synced(nanos);
  }

  @Override
  public void written() {
    log.written();
  }

  @Override
  public void batchApplied(int commands) {
    batchSize.record(commands);
    log.batchAppended(commands);
  }

  @Override
  public void confirmed(int reads, long nanos) {
    sharedReads.record(reads);
    confirmation.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void forwarded(long nanos) {
    forward.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void installed(long nanos) {
    install.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void compacted(long entries, long nanos) {
    log.compacted(entries, nanos);
  }

  @Override
  public void logSize(int segments, long bytes) {
    if (lag != null) {
      logBytes = bytes;
      log.segments(segments, bytes);
    }
  }

  @Override
  public void followersLag(Map<String, Long> entries) {
    boolean same = entries.keySet().equals(followersLag.keySet());
    followersLag = entries;
    if (!same && lag != null) { // removes rows of followers that left, and all if not leader
      lag.register(entries.keySet().stream().map(this::row).toList(), true);
    }
  }

  private MultiGauge.Row<?> row(String peer) {
    return MultiGauge.Row.of(Tags.of("peer", peer), () -> followersLag.getOrDefault(peer, 0L));
  }
}
