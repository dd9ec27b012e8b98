package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.fairness.FairnessOptions;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.Environment;
import io.raftkv.application.shard.host.HostOptions;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import io.raftkv.bootstrap.core.BalancingOptions;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.bootstrap.health.CpuShortage;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.node.BufferLimits;
import io.raftkv.bootstrap.node.NodeValues;
import io.raftkv.domain.mvcc.Retention;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.Optional;

/** The options of the core modules, from the settings and the size of the machine. */
@Module
interface OptionsModule {
  /** The largest number of writes that wait for the log. Beyond it, callers are refused at once. */
  int QUEUE_COMMANDS_MAX = 20_000;

  /**
   * The largest batch of a shard. An entry of a shard holds that much besides the largest request.
   * Many shards may write at once, so that must be small.
   */
  long SHARD_BATCH_BYTES = 512 << 10;

  @Provides
  @Singleton
  static HeapBudget heap(Configuration configuration) {
    return HeapBudget.ofThisProcess(configuration);
  }

  @Provides
  static CommitOptions commit(
      Configuration configuration, BufferLimits limits, Environment environment) {
    return new CommitOptions(
        configuration.value(Settings.WAL_BATCH_ENABLED),
        Math.toIntExact(configuration.value(Settings.WAL_BATCH_SIZE)),
        configuration.value(Settings.WAL_BATCH_BYTES),
        configuration.value(Settings.WAL_BATCH_WAIT_TIME),
        QUEUE_COMMANDS_MAX,
        configuration.value(Settings.WRITE_TIMEOUT),
        new SharedLimit(limits.of(HeapBudget.Buffer.WRITES)),
        new WriteTurns(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            CpuShortage.ofThisProcess()::isShort,
            environment.scheduler()));
  }

  @Provides
  static HostOptions host(Configuration configuration, HeapBudget heap, NodeValues values) {
    long entryBytes =
        Math.max(SHARD_BATCH_BYTES, EtcdSettings.plannedRequestBytes(configuration))
            + SHARD_BATCH_BYTES;
    return new HostOptions(
        configuration.value(Settings.NODE_ID),
        configuration.value(ShardSettings.ZONE),
        new Retention(
            configuration.historyRevisions(),
            values.budget().historyBytes(),
            heap.imageBytes(),
            values.budget().blockBytes()),
        values.budget().quotaBytes(),
        values.heapQuotaBytes(),
        heap.directBytes() / entryBytes, // all may write at once
        Math.toIntExact(entryBytes),
        heap.remotePageBytes());
  }

  @Provides
  @Singleton
  static NodeOptions node(
      Configuration configuration,
      HeapBudget heap,
      HostOptions host,
      CommitOptions commit,
      Adapters adapters) {
    return new NodeOptions(
        configuration.value(Settings.RAFT_ENABLED),
        host,
        new GroupOptions(
            host.retention(),
            commit,
            host.quotaBytes(),
            host.heapQuotaBytes(),
            heap.responses().keys(),
            configuration.value(Settings.LEASE_CHECKPOINT_INTERVAL),
            /* isShard= */ false,
            adapters.replaces(InstantSource.class)),
        SHARD_BATCH_BYTES,
        heap.limit(HeapBudget.Buffer.WATCH_READS),
        heap.limit(HeapBudget.Buffer.FETCHES),
        configuration.historyRetention(),
        configuration.value(Settings.ERASE_INTERVAL),
        configuration.electionTimeout(),
        FairnessOptions.of(
            Runtime.getRuntime().availableProcessors(),
            heap.waitingBytes(),
            commit.deadline().dividedBy(2)));
  }

  @Provides
  static Optional<BalancingOptions> balancing(Configuration configuration) {
    if (!configuration.value(Settings.RAFT_ENABLED)) {
      return Optional.empty();
    }
    BalancerOptions rules =
        new BalancerOptions(
            configuration.value(ShardSettings.REPLICAS).intValue(),
            configuration.value(ShardSettings.MOVES_AT_ONCE).intValue(),
            configuration.value(ShardSettings.REPLACE_AFTER),
            configuration.value(ShardSettings.BALANCE_EVERY),
            configuration.value(ShardSettings.SPLIT_BYTES),
            configuration.value(ShardSettings.SPLIT_LOAD),
            configuration.value(ShardSettings.MERGE_AFTER));
    return Optional.of(
        new BalancingOptions(rules, configuration.value(ShardSettings.BALANCE_LEADERS_EVERY)));
  }
}
