package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.cache.CaffeinePointReadCache;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.core.GroupAdapters;
import io.raftkv.bootstrap.core.GroupSpec;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.bootstrap.metrics.GroupMeters;
import io.raftkv.bootstrap.metrics.RaftMeters;
import io.raftkv.domain.hash.AppliedState;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives each group of this node its log: one of its own on a standalone server, or else Raft. */
@Singleton
public final class GroupLogs implements GroupAdapters {
  /** The largest entry of the first group. */
  private static final int ENTRY_BYTES_MAX = 16 << 20;

  private final Configuration configuration;
  private final DataDirectory directory;
  private final NodeOptions options;
  private final NodeValues values;
  private final DataKeys keys;
  private final ShardFolders folders;
  private final BufferLimits limits;
  private final Peers peers;
  private final StoreClock clock;
  private final Adapters adapters;
  private final GroupMeters meters;
  private final Lazy<NodeState> status;
  private final LatestCondition condition;
  private @Nullable RaftGroup firstGroup;

  @Inject
  GroupLogs(
      Configuration configuration,
      DataDirectory directory,
      NodeOptions options,
      NodeValues values,
      DataKeys keys,
      ShardFolders folders,
      BufferLimits limits,
      Peers peers,
      StoreClock clock,
      Adapters adapters,
      GroupMeters meters,
      Lazy<NodeState> status,
      LatestCondition condition) {
    this.configuration = configuration;
    this.directory = directory;
    this.options = options;
    this.values = values;
    this.keys = keys;
    this.folders = folders;
    this.limits = limits;
    this.peers = peers;
    this.clock = clock;
    this.adapters = adapters;
    this.meters = meters;
    this.status = status;
    this.condition = condition;
  }

  @Override
  public GroupPorts portsOf(GroupSpec spec) {
    GroupValues files = values.ofGroup();
    if (!spec.isFirst()) {
      limits.opened(spec.shards());
    }
    return new GroupPorts(
        state ->
            options.hasPeers()
                ? adapters.withLog(spec.isFirst() ? firstRaft(files) : shardRaft(spec, files))
                : standalone(state, files),
        files,
        spec.isFirst() && configuration.value(Settings.CACHE_ENABLED)
            ? new CaffeinePointReadCache(
                configuration.value(Settings.CACHE_MAX_SIZE),
                configuration.value(Settings.CACHE_TTL))
            : new NoPointReadCache(),
        meters.watches(),
        meters.growth());
  }

  @Override
  public void created(GroupSpec spec, Group group) {
    if (spec.isFirst()) {
      meters.bind(group, values.environment());
    }
  }

  /** Works as {@link RaftGroup#membershipRejectionReason}; null if the node runs alone. */
  @Nullable String membershipRejectionReason(@Nullable AppliedState snapshot) throws IOException {
    return firstGroup == null ? null : firstGroup.membershipRejectionReason(snapshot);
  }

  private Replication standalone(ReplicatedState state, GroupValues files) {
    Path data = configuration.value(Settings.DATA_DIR);
    WriteAheadLog wal =
        new WriteAheadLog(
            data,
            keys,
            files,
            new WalOptions(
                Math.toIntExact(configuration.value(Settings.WAL_SEGMENT_SIZE)),
                configuration.value(Settings.SYNC_ON_WRITE),
                configuration.value(Settings.SNAPSHOT_EVERY).orElse(0L),
                configuration.value(Settings.WAL_COMPACTION_ENABLED),
                configuration.value(Settings.WAL_COMPACTION_MARGIN)),
            meters.log());
    return new StandaloneReplication(
        adapters.of(ReplicatedLog.class, wal),
        new StandaloneCluster(
            configuration.value(Settings.NODE_ID),
            NodeVersion.current(),
            state::view,
            this::unavailableReason,
            condition::latest,
            System::nanoTime),
        clock);
  }

  /** Returns the code of the reason why the node is not ready; null if it is. */
  private @Nullable String unavailableReason() {
    NodeStatus.NotReady notReady = status.get().status().notReady();
    return notReady == null ? null : notReady.code();
  }

  private Replication firstRaft(GroupValues files) {
    Path data = configuration.value(Settings.DATA_DIR);
    StartMode startMode =
        StartRules.isRejoining(configuration, directory)
            ? new StartMode.Join()
            : StartRules.startMode(configuration, directory.seedMark());
    peers.network().listMembers(StartRules.voterList(configuration));
    RaftGroup group =
        new RaftGroup(
            raftOptions("", configuration.raftFolder(), data, startMode, ENTRY_BYTES_MAX),
            peers.network(),
            snapshots(data, files),
            new StorageBatchCodec(),
            new RaftMeters(meters.registry(), meters.log()),
            clock);
    firstGroup = group;
    meters.bind(group, peers.network());
    return group;
  }

  private Replication shardRaft(GroupSpec spec, GroupValues files) {
    long shard = spec.id();
    String own = spec.initialMembers().get(configuration.value(Settings.NODE_ID));
    StartMode startMode =
        configuration.value(Settings.RAFT_ADDR).toString().equals(own)
            ? new StartMode.CreateTogether(spec.initialMembers())
            : new StartMode.Join();
    Map<String, String> restored = folders.initialMembers(shard);
    if (!restored.isEmpty()) {
      startMode = new StartMode.CreateTogether(restored); // they all have the same snapshot
    }
    Path data = folders.data(shard);
    return new RaftGroup(
        raftOptions(
            nameOf(shard), folders.log(shard), data, startMode, options.host().entryBytesMax()),
        peers.network(),
        snapshots(data, files),
        new StorageBatchCodec(),
        RaftMeters.ofShard(meters.registry(), meters.log()),
        clock);
  }

  static String nameOf(long shard) {
    return "shard-" + shard;
  }

  private SnapshotStore snapshots(Path data, GroupValues files) {
    return adapters.of(
        SnapshotStore.class,
        new MemberSnapshots(
            data,
            keys,
            files,
            configuration.value(Settings.SNAPSHOT_EVERY).orElse(0L),
            limits::groups,
            meters.log()));
  }

  private RaftOptions raftOptions(
      String group, Path raftFolder, Path data, StartMode startMode, int entryBytesMax) {
    CommitOptions commit = options.first().commit();
    // The wait for a leader ends before the write's own deadline, so that the write is refused and
    // its outcome is known.
    Duration leaderTimeout = commit.deadline().multipliedBy(4).dividedBy(5);
    return new RaftOptions(
        group,
        raftFolder,
        MemberSnapshots.memberFile(data),
        keys,
        startMode,
        configuration.heartbeatTimeout(),
        configuration.electionTimeout(),
        leaderTimeout,
        entryBytesMax,
        new BatchLimits(
            commit.batchEnabled() ? commit.batchCommands() : 1,
            commit.batchBytes(),
            commit.batchWait(),
            commit.turns()));
  }
}
