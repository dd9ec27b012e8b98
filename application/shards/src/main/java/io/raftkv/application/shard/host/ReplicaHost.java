package io.raftkv.application.shard.host;

import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.NodeGroups;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardClient;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens, removes and closes the Raft groups of this node: the first one, and one for each shard
 * that it holds. One thread calls {@link #reconcile}; any thread may call the other methods.
 */
public final class ReplicaHost implements LocalReplicas, NodeGroups {
  private final Group first;
  private final ClusterState cluster;
  private final HostOptions options;
  private final ReplicaFiles files;
  private final ReplicaFactory factory;
  private final ReplicaPeers peers;
  private final Threads threads;
  private final LongSupplier nanoTime;
  private final ServerLog log;
  private final ShardClient shardClient;
  private final TenantQuotas tenants;
  private final Map<Long, HostedReplica> shards = new ConcurrentHashMap<>();

  /** The shards in which this node may have voted with files that it no longer has. */
  private final Set<Long> touched = ConcurrentHashMap.newKeySet();

  private volatile boolean hasResumed;
  private volatile boolean knowsShardMap;
  private boolean wasFull;
  private boolean stopped; // guarded by this

  /**
   * The executors of a host. {@link ReplicaHost#stop} shuts the first two down.
   *
   * @param slow opens and removes replicas; its tasks block
   * @param waiting see {@link LocalReplicas#waiting}
   * @param parallel starts each task at once, so that all groups stop within the time of one
   */
  public record Threads(
      ExecutorService slow, ScheduledExecutorService waiting, Executor parallel) {}

  /** Creates a host, which touches no file before the first {@link #reconcile}. */
  public ReplicaHost(
      Group first,
      ClusterState cluster,
      HostOptions options,
      ReplicaFiles files,
      ReplicaFactory factory,
      ReplicaPeers peers,
      ShardTransport transport,
      Threads threads,
      LongSupplier nanoTime,
      ServerLog log) {
    this.first = first;
    this.cluster = cluster;
    this.options = options;
    this.files = files;
    this.factory = factory;
    this.peers = peers;
    this.threads = threads;
    this.nanoTime = nanoTime;
    this.log = log;
    this.tenants =
        new TenantQuotas(first.stateMachine(), shard -> ShardedStatistics.memoryBytes(this, shard));
    this.shardClient =
        new ShardClient(this, options.nodeId(), options.zone(), options.shardsMax(), transport);
  }

  @Override
  public Group first() {
    return first;
  }

  @Override
  public ClusterState cluster() {
    return cluster;
  }

  @Override
  public Environment environment() {
    return first.environment();
  }

  @Override
  public @Nullable Group of(long id) {
    if (id == 0) {
      return first;
    }
    HostedReplica shard = shards.get(id);
    // Until the first group has caught up, its leases, users and shard map must not act on a shard.
    return shard == null || !knowsShardMap ? null : shard.group();
  }

  @Override
  public @Nullable Group stored(long id) {
    HostedReplica shard = shards.get(id);
    return shard == null ? of(id) : shard.group();
  }

  @Override
  public ShardClient shardClient() {
    return shardClient;
  }

  @Override
  public ScheduledExecutorService waiting() {
    return threads.waiting();
  }

  @Override
  public int entryBytesMax() {
    return options.entryBytesMax();
  }

  @Override
  public long remotePageBytes() {
    return options.remotePageBytes();
  }

  /** Returns the quotas of tenants, which count their keys in all groups. */
  public TenantQuotas tenants() {
    return tenants;
  }

  /** Returns the groups of all shards that this node has opened. */
  public List<Group> shards() {
    return shards.values().stream().map(HostedReplica::group).filter(Objects::nonNull).toList();
  }

  @Override
  public List<Group> all() {
    return shards.isEmpty()
        ? List.of(first)
        : Stream.concat(Stream.of(first), shards().stream()).toList();
  }

  @Override
  public boolean hasResumed() {
    return hasResumed;
  }

  @Override
  public List<Long> unopened() {
    return shards.keySet().stream().filter(id -> of(id) == null).toList();
  }

  @Override
  public boolean isWanted(Shard shard) {
    return shard.replicas().containsKey(options.nodeId());
  }

  @Override
  public @Nullable String unavailableReason() {
    checkShardMapCaughtUp();
    for (Shard shard : map().live()) {
      HostedReplica hosted = shards.get(shard.id());
      if (hasResumed ? hosted != null && hosted.isStarting() : isWanted(shard)) {
        return "shard " + shard.id() + " is starting; wait";
      }
    }
    return null;
  }

  /** Returns whether all replicas that the shard map gives this node have caught up. */
  public boolean hasAllReplicas() {
    checkShardMapCaughtUp();
    return knowsShardMap
        && map().live().stream()
            .filter(this::isWanted)
            .map(shard -> of(shard.id()))
            .allMatch(group -> group != null && group.readGate().hasCaughtUp());
  }

  /** Notes the moment at which the shard map has caught up. */
  private void checkShardMapCaughtUp() {
    if (!knowsShardMap && first.readGate().hasCaughtUp()) {
      if (first.replication().wasAdmitted()) {
        map().all().forEach(shard -> touched.add(shard.id())); // the disk may be a new one
      }
      knowsShardMap = true;
    }
  }

  @Override
  public boolean needsRestart() {
    return shards().stream().anyMatch(group -> group.replication().needsRestart());
  }

  /** Opens the groups of new shards, removes those that are gone, and shares the memory. Blocks. */
  public synchronized void reconcile() {
    if (stopped) {
      return;
    }
    if (!hasResumed) {
      resume();
    }
    checkShardMapCaughtUp();
    if (!knowsShardMap) {
      return; // an older shard map lacks shards whose files are needed
    }
    ShardMap shardMap = map();
    if (hasNoShards()) {
      return;
    }
    shards.forEach(
        (id, shard) -> {
          if (shard.isGone()) {
            touched.add(id);
            shards.remove(id);
          }
        });
    touched.removeIf(id -> map().find(id) == null);
    hostWanted(shardMap);
    shards.forEach((id, shard) -> shard.reconcile(shardMap.find(id), !touched.contains(id)));
    shareMemory(shardMap);
  }

  /** Returns an executor that starts each task at once, on a thread that may block. */
  public Executor parallel() {
    return threads.parallel();
  }

  /** Returns whether it is known that neither the cluster nor this node has a shard. */
  public boolean hasNoShards() {
    return hasResumed && knowsShardMap && map().all().isEmpty() && shards.isEmpty();
  }

  private void resume() {
    try {
      // All are known before the first one opens, so that each gets its part of the history.
      files.recover().stream().map(this::host).toList().forEach(HostedReplica::resume);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    hasResumed = true;
  }

  private HostedReplica host(long id) {
    return shards.computeIfAbsent(
        id,
        _ ->
            new HostedReplica(
                id,
                options.nodeId(),
                files,
                initialMembers -> factory.create(id, initialMembers, shards.size()),
                removalCheck(id),
                threads.slow(),
                nanoTime,
                log));
  }

  /**
   * Returns a check that asks all nodes if the shard map names this one. Only the group's leader
   * can confirm a removal, and it may be the member that this node is to replace. A node that is to
   * leave asks only the named ones, because its own uncommitted change of members would contradict
   * the leader.
   */
  private Predicate<Collection<String>> removalCheck(long id) {
    Predicate<Collection<String>> check = peers.removalCheck(id);
    return named -> {
      Set<String> addresses = new HashSet<>(named);
      Shard shard = map().find(id);
      if (shard != null && shard.replicas().containsKey(options.nodeId())) {
        members().forEach(node -> addresses.add(node.address()));
      }
      // A leader has a quorum without a closed replica, and admits it anew once its files are gone.
      return check.test(addresses)
          || (of(id) == null && files.hasLostMembership(id) && peers.hasLeader(id, addresses));
    };
  }

  private void hostWanted(ShardMap shardMap) {
    boolean isFull = false;
    for (Shard shard : shardMap.all()) {
      if (isWanted(shard) && !shards.containsKey(shard.id())) {
        isFull = shards.size() >= options.shardsMax();
        if (!isFull) {
          var _ = host(shard.id());
        }
      }
    }
    if (isFull && !wasFull) {
      log.error(
          ReplicaHost.class,
          "this node has "
              + shards.size()
              + " shards, and no memory for more; raise its -Xmx, or add nodes",
          null);
    }
    wasFull = isFull;
  }

  /**
   * Gives each group what the others leave of the memory for keys, and a part of the memory for
   * history: half of it in equal parts, and half by the size of the groups. A shard that has
   * exactly the keys of a no-split range gets at most the quota of that range, less what its roots
   * take elsewhere.
   */
  private void shareMemory(ShardMap shardMap) {
    Map<KeyRange, Long> quotas = new HashMap<>();
    shardMap.noSplitRanges().stream()
        .filter(noSplit -> noSplit.quotaBytes() > 0)
        .forEach(
            noSplit ->
                quotas.put(
                    noSplit.range(),
                    Math.max(0, noSplit.quotaBytes() - tenants.bytesOutside(noSplit.range()))));
    Map<Group, Long> all =
        new LinkedHashMap<>(Map.of(first, Long.MAX_VALUE)); // with their own quotas
    for (Shard shard : shardMap.all()) {
      Group group = of(shard.id());
      if (group != null) {
        all.put(group, quotas.getOrDefault(shard.range(), Long.MAX_VALUE));
      }
    }
    long used = 0;
    long heap = 0;
    long history = 0;
    long uuids = 0;
    for (Group group : all.keySet()) {
      used += used(group);
      heap += usedHeap(group);
      uuids += group.stateMachine().uuidBytes();
      history += group.stateMachine().keySpace().historyBytes();
    }
    Retention total = options.retention();
    Map<Group, Long> blocks = shareBlocks(all.keySet(), total.blockBytes());
    for (Map.Entry<Group, Long> quota : all.entrySet()) {
      Group group = quota.getKey();
      double share = 0.5 / all.size() + (used == 0 ? 0 : 0.5 * used(group) / used);
      long ofOthers = history - group.stateMachine().keySpace().historyBytes();
      group.limit(
          new Retention(
              total.revisions(),
              (long) (total.bytes() * share),
              Math.max((long) (total.imageBytes() * share), total.imageBytes() - ofOthers),
              blocks.getOrDefault(group, 0L)),
          Math.clamp(options.quotaBytes() - (used - used(group)), 0, quota.getValue()));
      group
          .store()
          .limitHeap(Math.max(0, options.heapQuotaBytes() - Math.max(0, heap - usedHeap(group))));
      group
          .store()
          .limitUuids(
              Math.min(options.quotaBytes(), options.heapQuotaBytes()),
              Math.max(0, uuids - group.stateMachine().uuidBytes()));
    }
  }

  @Override
  public void trimBlocks() {
    Retention total = options.retention();
    if (total.blockBytes() <= total.bytes()) {
      return;
    }
    List<Group> groups = all();
    long used = groups.stream().mapToLong(ReplicaHost::used).sum();
    long heap = groups.stream().mapToLong(ReplicaHost::usedHeap).sum();
    double freeShare = 1 - (double) used / options.quotaBytes();
    long left =
        Math.min(
            (long) (freeShare * (total.blockBytes() - total.bytes())),
            options.heapQuotaBytes() - heap);
    shareBlocks(groups, total.bytes() + Math.max(0, left))
        .forEach((group, bytes) -> group.stateMachine().history().trimBlocks(bytes));
  }

  /**
   * Returns the limits for the groups' blocks, so that the node's oldest blocks go first. Each
   * group may keep an equal part of one half, however much the others write.
   */
  private static Map<Group, Long> shareBlocks(Collection<Group> groups, long total) {
    record Blocks(Group group, long bytes, long millis) {}
    long least = total / 2 / groups.size();
    long left = total;
    List<Blocks> all = new ArrayList<>();
    for (Group group : groups) {
      ChangeHistory history = group.stateMachine().history();
      all.add(new Blocks(group, history.blockBytes(), history.oldestBlockMillis()));
      left -= Math.min(least, all.getLast().bytes());
    }
    all.sort(Comparator.comparingLong(Blocks::millis).reversed());
    Map<Group, Long> limits = new LinkedHashMap<>();
    for (Blocks blocks : all) {
      limits.put(blocks.group(), Math.max(least, Math.min(least, blocks.bytes()) + left));
      left -= Math.max(0, blocks.bytes() - least);
    }
    return limits;
  }

  private static long usedHeap(Group group) {
    return group.stateMachine().heapBytes() + group.stateMachine().requestBytes();
  }

  private static long used(Group group) {
    return group.stateMachine().bytes() + group.stateMachine().requestBytes();
  }

  /** Runs an action for all groups at the same time, and waits for the end. */
  private <T> void each(Collection<T> others, Consumer<T> action, Consumer<Group> forFirst) {
    List<T> all = List.copyOf(others);
    CountDownLatch done = new CountDownLatch(all.size());
    for (T other : all) {
      Runnable task =
          () -> {
            try {
              action.accept(other);
            } finally {
              done.countDown();
            }
          };
      threads.parallel().execute(task);
    }
    forFirst.accept(first);
    try {
      done.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Transfers the leadership of all groups before a stop. Blocks for three seconds at most. */
  public void handOver() {
    Consumer<Group> handOver = group -> group.replication().handOver();
    each(shards(), handOver, handOver);
  }

  /** Closes all groups. Blocks. */
  public void stop() {
    synchronized (this) {
      stopped = true;
    }
    threads.slow().shutdownNow();
    each(shards.values(), HostedReplica::stop, group -> HostedReplica.close(group, log));
    threads.waiting().shutdown();
  }
}
