package io.raftkv.bootstrap.node;

import dagger.Lazy;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.adapters.raft.network.PeerDebugTransport;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.network.PeerShardTransport;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.MemberSnapshots;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.load.LogActivity;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.host.HostOptions;
import io.raftkv.application.shard.host.ReplicaFactory;
import io.raftkv.application.shard.host.ReplicaHost;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.rpc.StatsRequest;
import io.raftkv.application.shard.watch.RangeFeedServer;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.HeapBudget.Buffer;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.ShardSettings;
import io.raftkv.bootstrap.health.CpuShortage;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.metrics.EtcdMeters;
import io.raftkv.bootstrap.metrics.LeaseMeters;
import io.raftkv.bootstrap.metrics.RaftMeters;
import io.raftkv.bootstrap.metrics.ValueMeters;
import io.raftkv.bootstrap.metrics.WalMeters;
import io.raftkv.bootstrap.metrics.WatchMeters;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.bootstrap.startup.HeapGuard;
import io.raftkv.bootstrap.tls.CallerAddresses;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.Retention;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Creates the groups of this node, over a log of its own or over Raft. It also holds what all
 * groups share: the connections to other nodes, and the thread that sends changes to watchers.
 */
@Singleton
public final class GroupFactory implements ReplicaFactory, AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(GroupFactory.class);

  /** The largest number of writes that wait for the log. Beyond it, callers are refused at once. */
  private static final int QUEUE_COMMANDS_MAX = 20_000;

  /** The largest entry of the first group. */
  private static final int ENTRY_BYTES_MAX = 16 << 20;

  /**
   * The largest batch of a shard. An entry of a shard holds that much besides the largest request.
   * Many shards may write at once, so that must be small.
   */
  private static final long SHARD_BATCH_BYTES = 512 << 10;

  /** The number of shards that are opened or removed at the same time. */
  private static final int SLOW_THREADS = 4;

  private final Configuration configuration;
  private final DataDirectory directory;
  private final boolean inCluster;
  private final DataKeys keys;
  private final HeapBudget heap;
  private final MeterRegistry registry;
  private final WalMeters log;
  private final EtcdMeters etcdMeters;
  private final LogActivity activity;
  private final Lazy<ClusterLoad> load;
  private final ConnectionMonitor connections;
  private final PeerOptions peerOptions;
  private final Lazy<MemberSecurity> security;
  private final Environment environment;
  private final StoreClock clock;
  private final ScheduledExecutorService watching =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("raftkv-watch").daemon().unstarted(task));
  private final Lazy<NodeState> status;
  private final LatestCondition condition;
  private final HeapGuard guard;
  private final SharedLimit queues;
  private final WriteTurns turns;
  private final WatchReads watchReads;
  private final NodeValues nodeValues;
  private final Adapters adapters;
  private @Nullable PeerNetwork network;
  private @Nullable RaftGroup firstGroup;
  private volatile boolean hasShards;
  private volatile int groups = 1; // as of the last shard that was opened

  @Inject
  GroupFactory(
      Configuration configuration,
      DataDirectory directory,
      DataKeys keys,
      HeapBudget heap,
      MeterRegistry registry,
      WalMeters log,
      EtcdMeters etcdMeters,
      LoadAccount account,
      Lazy<ClusterLoad> load,
      ConnectionMonitor connections,
      NodeCertificates tls,
      Lazy<MemberSecurity> security,
      Environment environment,
      StoreClock clock,
      Lazy<NodeState> status,
      LatestCondition condition,
      NodeValues nodeValues,
      Adapters adapters) {
    this.configuration = configuration;
    this.directory = directory;
    this.inCluster = configuration.value(Settings.RAFT_ENABLED);
    this.keys = keys;
    this.heap = heap;
    this.watchReads =
        new WatchReads(environment.scheduler().disk(), heap.limit(Buffer.WATCH_READS));
    this.queues = new SharedLimit(limitOf(Buffer.WRITES));
    this.registry = registry;
    this.log = log;
    this.etcdMeters = etcdMeters;
    this.activity = account.log();
    this.load = load;
    this.connections = connections;
    this.peerOptions = new PeerOptions(configuration, tls, heap);
    this.security = security;
    this.environment = environment;
    this.clock = clock;
    turns =
        new WriteTurns(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            CpuShortage.ofThisProcess()::isShort,
            environment.scheduler());
    this.status = status;
    this.condition = condition;
    this.guard = new HeapGuard(configuration, nodeValues.hasFiles());
    this.nodeValues = nodeValues;
    this.adapters = adapters;
  }

  /** Returns why the data folder does not fit the settings; null if it does. */
  @Nullable String rejectionReason() {
    return rejectionReason(configuration, directory);
  }

  static @Nullable String rejectionReason(Configuration configuration, DataDirectory directory) {
    boolean inCluster = configuration.value(Settings.RAFT_ENABLED);
    Purpose purpose = inCluster ? Purpose.SERVE_IN_CLUSTER : Purpose.SERVE_ALONE;
    return switch (Plan.of(directory, purpose)) {
      case Plan.Refused no -> no.reason();
      case Plan.Proceed(Map<String, String> members) -> {
        String name = configuration.value(Settings.NODE_ID);
        String address = configuration.value(Settings.RAFT_ADDR).toString();
        yield members.isEmpty() || address.equals(members.get(name))
            ? null
            : "%s was converted for the members %s, but this node is %s=%s; correct its name or address, or run raftkv convert again with --initial-cluster"
                .formatted(directory.path(), members, name, address);
      }
    };
  }

  /** Works as {@link RaftGroup#membershipRejectionReason}; null if the node runs alone. */
  @Nullable String membershipRejectionReason(@Nullable AppliedState snapshot) throws IOException {
    return firstGroup == null ? null : firstGroup.membershipRejectionReason(snapshot);
  }

  /** Creates the group that holds all keys, and the users. */
  public Group create(PointReadCache cache) {
    WatchMeters meters = new WatchMeters(registry);
    GroupValues values = nodeValues.ofGroup();
    Group group =
        new Group(
            options(retention(), configuration.value(Settings.WAL_BATCH_BYTES), values),
            state -> inCluster ? adapters.withLog(raft(values)) : standalone(state, values),
            cache,
            environment,
            watching,
            watchReads,
            meters);
    prepare(group, true);
    meters.count(group.watches()::watches);
    ValueMeters.bind(registry, nodeValues.environment());
    LeaseMeters.bind(registry, group.stateMachine(), group.leaseExpirer());
    return group;
  }

  /** Creates the host of this node's replicas. In a cluster it serves the other nodes' requests. */
  public ReplicaHost createHost(Group first) {
    PeerShardTransport peers = inCluster ? network().shardTransport() : null;
    ReplicaHost host =
        new ReplicaHost(
            first,
            new HostOptions(
                configuration.value(Settings.NODE_ID),
                retention(),
                nodeValues.budget().quotaBytes(),
                nodeValues.heapQuotaBytes(),
                shardsMax(),
                shardEntryBytes(),
                heap.remotePageBytes()),
            folders(),
            this,
            peers == null ? ShardTransport.NONE : peers,
            hostThreads(),
            environment.scheduler()::nanoTime,
            new Log4jServerLog());
    if (peers != null) {
      host.shardClient().stats().configure(configuration.value(ShardSettings.ZONE), shardsMax());
      ShardServer server = new ShardServer(host, new RangeFeedServer(host, watching));
      // Encoding a response reads its values, on the thread that completes it.
      Executor disk = environment.scheduler().disk();
      peers.receive(
          withLoad(
              nodeValues.hasFiles()
                  ? request -> server.respond(request).thenApplyAsync(response -> response, disk)
                  : server::respond));
    }
    return host;
  }

  /** Adds the report of the load, which a node gives even if its groups do not serve. */
  private Function<ShardRequest, CompletableFuture<ShardResponse>> withLoad(
      Function<ShardRequest, CompletableFuture<ShardResponse>> others) {
    return request ->
        request.body() instanceof StatsRequest.Describe(boolean wantsLoad) && wantsLoad
            ? CompletableFuture.supplyAsync(
                () -> load.get().local(), environment.scheduler().pool())
            : others.apply(request);
  }

  private static ReplicaHost.Threads hostThreads() {
    return new ReplicaHost.Threads(
        Executors.newFixedThreadPool(
            SLOW_THREADS, Thread.ofPlatform().name("raftkv-replicas").daemon().factory()),
        Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().name("raftkv-waiting").daemon().unstarted(task)),
        task -> Thread.ofVirtual().start(task));
  }

  @Override
  public Group create(long shard, Map<String, String> initialMembers, int shards) {
    hasShards = true;
    groups = 1 + shards;
    Retention whole = retention();
    long parts = 1L + shards;
    GroupValues values = nodeValues.ofGroup();
    Group group =
        new Group(
            options(
                new Retention(
                    whole.revisions(),
                    whole.bytes() / parts,
                    whole.imageBytes() / parts,
                    whole.blockBytes()),
                Math.min(configuration.value(Settings.WAL_BATCH_BYTES), SHARD_BATCH_BYTES),
                values),
            _ -> adapters.withLog(raft(shard, initialMembers, values)),
            new NoPointReadCache(),
            environment,
            watching,
            watchReads,
            new WatchMeters(registry));
    prepare(group, false);
    return group;
  }

  private void prepare(Group group, boolean isFirst) {
    group.useClock(clock, isFirst);
    group.store().limitResponseKeys(heap.responses().keys());
    group.observe(etcdMeters.entries(activity.entries(guard)));
    group.leaseExpirer().checkpointEvery(configuration.value(Settings.LEASE_CHECKPOINT_INTERVAL));
    if (adapters.replaces(InstantSource.class)) {
      group.follow(clock);
    }
  }

  private Replication raft(long shard, Map<String, String> initialMembers, GroupValues values) {
    Path data = folders().data(shard);
    String own = initialMembers.get(configuration.value(Settings.NODE_ID));
    StartMode startMode =
        configuration.value(Settings.RAFT_ADDR).toString().equals(own)
            ? new StartMode.CreateTogether(initialMembers)
            : new StartMode.Join();
    Map<String, String> restored = folders().initialMembers(shard);
    if (!restored.isEmpty()) {
      startMode = new StartMode.CreateTogether(restored); // they all have the same snapshot
    }
    return new RaftGroup(
        raftOptions(nameOf(shard), folders().log(shard), data, startMode, shardEntryBytes()),
        network(),
        snapshots(data, values),
        new StorageBatchCodec(),
        RaftMeters.ofShard(registry, log),
        clock);
  }

  private SnapshotStore snapshots(Path data, GroupValues values) {
    return adapters.of(
        SnapshotStore.class,
        new MemberSnapshots(
            data,
            keys,
            values,
            configuration.value(Settings.SNAPSHOT_EVERY).orElse(0L),
            () -> groups,
            log));
  }

  private static String nameOf(long shard) {
    return "shard-" + shard;
  }

  private int shardEntryBytes() {
    return Math.toIntExact(
        Math.max(SHARD_BATCH_BYTES, EtcdSettings.plannedRequestBytes(configuration))
            + SHARD_BATCH_BYTES);
  }

  /** Returns a limit that falls once this node has a shard. */
  private LongSupplier limitOf(Buffer buffer) {
    long alone = heap.limit(buffer, false);
    long shared = heap.limit(buffer, true);
    return () -> hasShards ? shared : alone;
  }

  /** Returns how many replicas of shards fit into this process. All may write at once. */
  long shardsMax() {
    return heap.directBytes() / shardEntryBytes();
  }

  @Override
  public Predicate<Collection<String>> removalCheck(long shard) {
    return network().removalCheck(nameOf(shard))::isConfirmedBy;
  }

  @Override
  public boolean hasLeader(long shard, Collection<String> addresses) {
    return network().removalCheck(nameOf(shard)).hasLeader(addresses);
  }

  /** Returns the guard that observes all groups. */
  HeapGuard heapGuard() {
    return guard;
  }

  private ShardFolders folders() {
    return new ShardFolders(configuration.value(Settings.DATA_DIR), configuration.raftFolder());
  }

  /** Returns the thread that delivers events to the watchers of all groups. */
  public ScheduledExecutorService watching() {
    return watching;
  }

  /** Returns the memory that all groups together may use for history. */
  private Retention retention() {
    return new Retention(
        configuration.historyRevisions(nodeValues.hasFiles()),
        nodeValues.budget().historyBytes(),
        heap.imageBytes(),
        nodeValues.budget().blockBytes());
  }

  private GroupOptions options(Retention retention, long batchBytes, GroupValues values) {
    return new GroupOptions(
        retention,
        new CommitOptions(
            configuration.value(Settings.WAL_BATCH_ENABLED),
            Math.toIntExact(configuration.value(Settings.WAL_BATCH_SIZE)),
            batchBytes,
            configuration.value(Settings.WAL_BATCH_WAIT_TIME),
            QUEUE_COMMANDS_MAX,
            configuration.value(Settings.WRITE_TIMEOUT),
            queues,
            turns),
        nodeValues.budget().quotaBytes(),
        values,
        nodeValues.heapQuotaBytes());
  }

  private Replication standalone(Supplier<AppliedState> state, GroupValues values) {
    Path data = configuration.value(Settings.DATA_DIR);
    WriteAheadLog wal =
        new WriteAheadLog(
            data,
            keys,
            values,
            new WalOptions(
                Math.toIntExact(configuration.value(Settings.WAL_SEGMENT_SIZE)),
                configuration.value(Settings.SYNC_ON_WRITE),
                configuration.value(Settings.SNAPSHOT_EVERY).orElse(0L),
                configuration.value(Settings.WAL_COMPACTION_ENABLED),
                configuration.value(Settings.WAL_COMPACTION_MARGIN)),
            log);
    return new StandaloneReplication(
        adapters.of(ReplicatedLog.class, wal),
        new StandaloneCluster(
            configuration.value(Settings.NODE_ID),
            NodeVersion.current(),
            state,
            this::unavailableReason,
            condition::latest,
            environment.scheduler()::nanoTime),
        clock);
  }

  /** Returns the code of the reason why the node is not ready; null if it is. */
  private @Nullable String unavailableReason() {
    NodeStatus.NotReady notReady = status.get().status().notReady();
    return notReady == null ? null : notReady.code();
  }

  private Replication raft(GroupValues values) {
    Path data = configuration.value(Settings.DATA_DIR);
    RaftGroup group =
        new RaftGroup(
            raftOptions(
                "",
                configuration.raftFolder(),
                data,
                startMode(configuration, directory.seedMark()),
                ENTRY_BYTES_MAX),
            network(),
            snapshots(data, values),
            new StorageBatchCodec(),
            new RaftMeters(registry, log),
            clock);
    firstGroup = group;
    RaftMeters.bind(registry, group);
    network()
        .observe(
            name ->
                etcdMeters.peer(
                    name.equals(PeerObserver.UNNAMED) ? 0 : group.cluster().numberOf(name)));
    return group;
  }

  private RaftOptions raftOptions(
      String group, Path raftFolder, Path data, StartMode startMode, int entryBytesMax) {
    // The wait for a leader ends before the write's own deadline, so that the write is refused and
    // its outcome is known.
    Duration leaderTimeout =
        configuration.value(Settings.WRITE_TIMEOUT).multipliedBy(4).dividedBy(5);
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
            configuration.value(Settings.WAL_BATCH_ENABLED)
                ? Math.toIntExact(configuration.value(Settings.WAL_BATCH_SIZE))
                : 1,
            configuration.value(Settings.WAL_BATCH_BYTES),
            configuration.value(Settings.WAL_BATCH_WAIT_TIME),
            turns));
  }

  /** Works as {@link EtcdPeerWait#await}. */
  boolean awaitEndOfEtcd(BooleanSupplier isStopping) {
    return EtcdPeerWait.await(configuration, directory.seedMark(), peerOptions::probe, isStopping);
  }

  /** Returns the transport for the files of bug reports; null if the node runs alone. */
  public @Nullable PeerDebugTransport debugTransport() {
    return inCluster ? network().debugTransport() : null;
  }

  /** Records outside the folder of the log that a standalone server has one. Blocks. */
  void started() {
    Path data = directory.path();
    try {
      if (!inCluster
          && !directory.has(DataDirectory.HAS_LOG)
          && DataDirectory.read(data).hasLogFiles()) {
        NioFolder.mark(data.resolve(DataDirectory.HAS_LOG));
      }
    } catch (IOException e) { // a server with a full disk must still start
      LOG.warn("the next start cannot notice a missing log: {}", IoReason.of(e));
    }
  }

  private PeerNetwork network() {
    PeerNetwork known = network;
    if (known == null) {
      CallerAddresses callers =
          new CallerAddresses(() -> security.get().checksAddresses(), () -> security.get().hosts());
      known =
          new PeerNetwork(
              peerOptions.network(
                  callers, () -> security.get().reported(), limitOf(Buffer.ENTRIES)),
              condition::latest);
      known.checkJoinsWith(settings -> security.get().joinRefusal(settings));
      known.setOrigin(directory.mark().origin());
      connections.add("peer", known.peers());
      network = known;
    }
    return known;
  }

  /**
   * Returns how the node gets its data at its first start. With both the initial members and a
   * member to join in the settings, a node joins if it is not an initial member, or has lost its
   * data. The same settings therefore suit all nodes, and never need a change.
   *
   * <p>The members of a conversion replace those in the settings, which etcd ignores after its
   * first start, so that they are often outdated. For the same reason, etcd's data stand for its
   * token.
   */
  static StartMode startMode(Configuration configuration, ConversionMark converted) {
    if (!converted.members().isEmpty()) {
      return new StartMode.CreateTogether(converted.members(), false, converted.origin());
    }
    Map<String, String> members = configuration.value(Settings.INITIAL_CLUSTER);
    boolean joins = !configuration.value(Settings.JOIN_ADDR).isEmpty();
    if (configuration.value(MemberSettings.AWAIT_ADMISSION)
        || (joins && !members.containsKey(configuration.value(Settings.NODE_ID)))) {
      return new StartMode.Join();
    }
    if (!members.isEmpty()) {
      return new StartMode.CreateTogether(
          members, joins, configuration.value(MemberSettings.CLUSTER_NAME) + converted.origin());
    }
    return configuration.value(Settings.BOOTSTRAP)
        ? new StartMode.CreateAlone()
        : new StartMode.ExistingDataOnly();
  }

  /** Closes the port for other nodes, and all connections to them. */
  void disconnect() {
    if (network != null) {
      network.close();
    }
  }

  /** Closes what the groups share. Call this after their logs are closed. */
  @Override
  public void close() {
    watching.shutdown();
    disconnect();
  }

  /** Returns whether the node is short of CPU time. */
  public boolean isBusy() {
    return turns.isBusy();
  }
}
