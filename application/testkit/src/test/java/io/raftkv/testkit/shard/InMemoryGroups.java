package io.raftkv.testkit.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.WriteHold;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardClient;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.watch.RangeFeedServer;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The {@link LocalReplicas} of a test node without Raft peers, whose logs are in memory. */
public final class InMemoryGroups implements LocalReplicas, AutoCloseable {
  private static final long FIRST = 0;

  private final ShardClient shardClient;
  final ShardServer server;
  private final Map<Long, LaggingLog> logs = new ConcurrentHashMap<>();
  private final boolean hasShards;
  private final Map<Long, Group> groups = new ConcurrentHashMap<>();
  private final Map<Long, List<CommandBatch>> disks;
  private final ScheduledExecutorService watching = thread("test-watches");
  private final ScheduledExecutorService ticks = thread("test-ticks");

  /** Runs on the apply thread when a key changes, before its entry is published. */
  volatile Runnable duringChange = () -> {};

  /** The members of the cluster as this node sees them. */
  volatile List<Cluster.Member> members = List.of();

  volatile @Nullable WriteHold hold;
  volatile boolean givesDeadlines = true;

  /** Creates a node that has all shards. */
  InMemoryGroups() {
    this("n1", new ConcurrentHashMap<>(), ShardTransport.NONE, LaggingLog.UP_TO_DATE);
  }

  /** Creates a node that shares only the first group with the other one, and asks it for shards. */
  InMemoryGroups(InMemoryGroups other) {
    this(other, network -> network);
  }

  /** Creates such a node whose transport to the other one has faults. */
  public InMemoryGroups(InMemoryGroups other, UnaryOperator<ShardTransport> faults) {
    this(other, faults, LaggingLog.UP_TO_DATE);
  }

  /**
   * Creates such a node that has applied only some entries of the first group. It catches up when
   * it reads or writes that group, and not by itself.
   */
  InMemoryGroups(InMemoryGroups other, UnaryOperator<ShardTransport> faults, int entries) {
    this(
        "n2", other.disks, faults.apply((_, request, _) -> other.server.respond(request)), entries);
  }

  private InMemoryGroups(
      String nodeId, Map<Long, List<CommandBatch>> disks, ShardTransport transport, int entries) {
    this.disks = disks;
    this.shardClient = new ShardClient(this, nodeId, "", Long.MAX_VALUE, transport);
    this.server = new ShardServer(this, new RangeFeedServer(this, watching));
    this.hasShards = nodeId.equals("n1");
    groups.put(FIRST, open(FIRST, entries));
    if (entries != LaggingLog.UP_TO_DATE) {
      return;
    }
    var _ = ticks.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.MILLISECONDS);
    long period = LeaseExpirer.PERIOD.toMillis();
    var _ =
        ticks.scheduleAtFixedRate(
            () -> groups.values().forEach(group -> group.leaseExpirer().tick()),
            period,
            period,
            TimeUnit.MILLISECONDS);
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
  }

  /** Opens the groups of new shards, and forgets those that have ended. */
  private void tick() {
    if (!hasShards) {
      logs.values().forEach(LaggingLog::catchUp);
      return;
    }
    Objects.requireNonNull(logs.get(FIRST)).catchUp(); // the other node writes to it, too
    var shards = first().stateMachine().ownership().shards();
    shards.forEach(
        shard -> groups.computeIfAbsent(shard.id(), id -> open(id, LaggingLog.UP_TO_DATE)));
    groups.keySet().removeIf(id -> id != FIRST && shards.stream().noneMatch(s -> s.id() == id));
  }

  /**
   * Restarts a group, which has not applied its whole log afterwards.
   *
   * @param entries how many entries it has applied
   */
  void restart(long shardId, int entries) {
    groups.put(shardId, open(shardId, entries));
  }

  /** Restarts a group that is empty, and cannot catch up before it gets its {@link #quorum}. */
  void wipe(long shardId) {
    groups.put(shardId, open(shardId, 0, false));
  }

  /** Returns the number of entries in the group's log. */
  int entries(long shardId) {
    return Objects.requireNonNull(disks.get(shardId)).size();
  }

  private Group open(long id, int entries) {
    return open(id, entries, true);
  }

  private Group open(long id, int entries, boolean hasQuorum) {
    LaggingLog log =
        new LaggingLog(disks.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>()), entries);
    log.hasQuorum = hasQuorum;
    logs.put(id, log);
    Group group =
        new Group(
            new GroupOptions(
                new Retention(100_000, 1 << 26),
                new CommitOptions(
                    true, 100, 1 << 20, Duration.ZERO, 10_000, 1 << 26, Duration.ofSeconds(30)),
                Long.MAX_VALUE),
            new GroupPorts(
                state ->
                    log.replication(
                        new StandaloneReplication(
                            log,
                            new StandaloneCluster(
                                "n1", "1", state::view, () -> null, () -> null, System::nanoTime),
                            InstantSource.system())),
                new GivenValues(),
                new Uncached()),
            RealTime.environment(new Time()),
            watching);
    try {
      var _ = group.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    log.started();
    group.open();
    return group;
  }

  @Override
  public Group first() {
    return Objects.requireNonNull(groups.get(FIRST));
  }

  @Override
  public ClusterState cluster() {
    return new ClusterState(first(), () -> hold);
  }

  @Override
  public Environment environment() {
    return first().environment();
  }

  @Override
  public @Nullable Group of(long shardId) {
    return groups.get(shardId);
  }

  /** Makes the log of an open group fail; see {@link LaggingLog#fault}. */
  public void fail(long id, Function<CommandBatch, @Nullable AppendReply> fault) {
    Objects.requireNonNull(logs.get(id)).fault = fault;
  }

  /** Gives an open group its quorum, or takes it away. */
  public void quorum(long id, boolean has) {
    Objects.requireNonNull(logs.get(id)).hasQuorum = has;
  }

  @Override
  public List<Cluster.Member> members() {
    return members;
  }

  @Override
  public int entryBytesMax() {
    return 3 << 19;
  }

  @Override
  public long remotePageBytes() {
    return 64 << 20;
  }

  @Override
  public @Nullable Group stored(long id) {
    return of(id);
  }

  @Override
  public ShardClient shardClient() {
    return shardClient;
  }

  @Override
  public ScheduledExecutorService waiting() {
    return ticks;
  }

  ScheduledExecutorService watching() {
    return watching;
  }

  @Override
  public void close() {
    ticks.shutdownNow();
    watching.shutdownNow();
  }

  private final class Time implements StoreTime {
    @Override
    public Instant instant() {
      return Instant.now();
    }

    @Override
    public boolean givesDeadlines() {
      return givesDeadlines;
    }
  }

  /** Keeps a {@link StoredValue} as it was written, so that a test can make it unreadable. */
  private static final class GivenValues implements ValueLog {
    @Override
    public Value keep(Value value) {
      return value instanceof StoredValue ? value : value.inMemory();
    }

    @Override
    public @Nullable Refusal unavailableReason() {
      return null;
    }
  }

  private final class Uncached implements PointReadCache {
    @Override
    public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
      return load.apply(key);
    }

    @Override
    public void changed(Key key, VersionedValue newest) {
      duringChange.run();
    }

    @Override
    public StoreStatistics.Cache statistics() {
      return new StoreStatistics.Cache(0, 0, 0, 0);
    }
  }
}
