package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.PeerShardTransport;
import io.raftkv.adapters.raft.RaftGroup;
import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.LocalReplicas;
import io.raftkv.application.shard.RangeFeedServer;
import io.raftkv.application.shard.ShardClient;
import io.raftkv.application.shard.ShardServer;
import io.raftkv.application.shard.ShardedStatistics;
import io.raftkv.application.visit.ShardTransport;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.Retention;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The groups of this node: the first one, and one for each shard that it holds. One thread calls
 * {@link #look}; any thread may call the other methods.
 */
@Singleton
final class ReplicaHost implements LocalReplicas {
  private static final Logger LOG = LogManager.getLogger(ReplicaHost.class);

  /** The number of shards that are opened or removed at the same time. */
  private static final int SLOW_THREADS = 4;

  private final Group first;
  private final GroupFactory factory;
  private final ShardClient distant;
  private final String nodeId;
  private final TenantQuotas tenants;
  private final Map<Long, HostedReplica> shards = new ConcurrentHashMap<>();
  private final ExecutorService slow =
      Executors.newFixedThreadPool(
          SLOW_THREADS, Thread.ofPlatform().name("raftkv-replicas").daemon().factory());

  /** The shards in which this node may have voted with files that it no longer has. */
  private final Set<Long> touched = ConcurrentHashMap.newKeySet();

  private final ScheduledExecutorService waiting =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("raftkv-waiting").daemon().unstarted(task));
  private volatile boolean hasResumed;
  private volatile boolean knowsTable;
  private boolean wasFull;
  private boolean stopped; // guarded by this

  @Inject
  ReplicaHost(Group first, GroupFactory factory, Configuration configuration) {
    this.first = first;
    this.factory = factory;
    this.tenants =
        new TenantQuotas(first.stateMachine(), shard -> ShardedStatistics.memoryBytes(this, shard));
    this.nodeId = configuration.value(Settings.NODE_ID);
    PeerShardTransport visits =
        configuration.value(Settings.RAFT_ENABLED) ? factory.network().visits() : null;
    this.distant = new ShardClient(this, nodeId, visits == null ? ShardTransport.NONE : visits);
    if (visits != null) {
      visits.receive(new ShardServer(this, new RangeFeedServer(this, factory.watching()))::answer);
    }
  }

  @Override
  public Group first() {
    return first;
  }

  @Override
  public @Nullable Group of(long shardId) {
    HostedReplica shard = shards.get(shardId);
    // Until the first group has caught up, its leases, users and table must not act on a shard.
    return shard == null || !knowsTable ? null : shard.group();
  }

  @Override
  public ShardClient distant() {
    return distant;
  }

  @Override
  public ScheduledExecutorService waiting() {
    return waiting;
  }

  @Override
  public int entryBytesMax() {
    return factory.shardEntryBytes();
  }

  TenantQuotas tenants() {
    return tenants;
  }

  /** Returns the groups of all shards that this node has opened. */
  List<Group> shards() {
    return shards.values().stream().map(HostedReplica::group).filter(Objects::nonNull).toList();
  }

  /** Returns whether this node is to have the shard. */
  private boolean isWanted(Shard shard) {
    return shard.replicas().containsKey(nodeId);
  }

  /**
   * Returns why a node that has just started is not ready, in words for people; null if it is. A
   * rolling restart must not go on before the replicas on disk have caught up. Later, no shard
   * counts: other nodes answer for a replica that cannot.
   */
  @Nullable String obstacle() {
    noteTable();
    for (Shard shard : map().live()) {
      HostedReplica hosted = shards.get(shard.id());
      if (hasResumed ? hosted != null && hosted.isStarting() : isWanted(shard)) {
        return "shard " + shard.id() + " is starting; wait";
      }
    }
    return null;
  }

  /** Notes the moment at which the table has caught up. */
  private void noteTable() {
    if (!knowsTable && first.readGate().hasCaughtUp()) {
      if (first.replication() instanceof RaftGroup raft && raft.wasAdmitted()) {
        map().all().forEach(shard -> touched.add(shard.id())); // the disk may be a new one
      }
      knowsTable = true;
    }
  }

  /** Returns whether a shard can only go on after a restart of the process. */
  boolean needsRestart() {
    return shards().stream().anyMatch(group -> group.replication().participation().needsRestart());
  }

  /** Opens the groups of new shards, removes those that are gone, and shares the memory. Blocks. */
  synchronized void look() {
    if (stopped) {
      return;
    }
    if (!hasResumed) {
      resume();
    }
    noteTable();
    if (!knowsTable) {
      return; // an older table lacks shards whose files are needed
    }
    ShardMap table = map();
    if (table.all().isEmpty() && shards.isEmpty()) {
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
    hostWanted(table);
    shards.forEach((id, shard) -> shard.look(table.find(id), !touched.contains(id)));
    shareMemory(table);
  }

  private void resume() {
    try {
      // All are known before the first one opens, so that each gets its part of the history.
      factory.folders().recover().stream().map(this::host).toList().forEach(HostedReplica::resume);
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
                nodeId,
                factory.folders(),
                founders -> factory.create(id, founders, shards.size()),
                factory.dismissalFrom(id)::isConfirmedBy,
                slow,
                System::nanoTime));
  }

  private void hostWanted(ShardMap table) {
    boolean isFull = false;
    for (Shard shard : table.all()) {
      if (isWanted(shard) && !shards.containsKey(shard.id())) {
        isFull = shards.size() >= factory.shardsMax();
        if (!isFull) {
          var _ = host(shard.id());
        }
      }
    }
    if (isFull && !wasFull) {
      LOG.error(
          "this node has {} shards, and no memory for more; raise its -Xmx, or add nodes",
          shards.size());
    }
    wasFull = isFull;
  }

  /**
   * Gives each group what the others leave of the memory for keys, and a part of the memory for
   * history: half of it in equal parts, and half by the size of the groups. A shard that has
   * exactly the keys of a kept range gets at most the quota of that range, less what its roots take
   * elsewhere.
   */
  private void shareMemory(ShardMap table) {
    Map<KeyRange, Long> quotas = new HashMap<>();
    table.together().stream()
        .filter(kept -> kept.quotaBytes() > 0)
        .forEach(
            kept ->
                quotas.put(
                    kept.range(),
                    Math.max(0, kept.quotaBytes() - tenants.bytesOutside(kept.range()))));
    Map<Group, Long> all = new HashMap<>(Map.of(first, Long.MAX_VALUE)); // with their own quotas
    for (Shard shard : table.all()) {
      Group group = of(shard.id());
      if (group != null) {
        all.put(group, quotas.getOrDefault(shard.range(), Long.MAX_VALUE));
      }
    }
    long used = 0;
    long history = 0;
    for (Group group : all.keySet()) {
      used += used(group);
      history += group.stateMachine().keySpace().historyBytes();
    }
    Retention whole = factory.retention();
    for (Map.Entry<Group, Long> quota : all.entrySet()) {
      Group group = quota.getKey();
      double share = 0.5 / all.size() + (used == 0 ? 0 : 0.5 * used(group) / used);
      long ofOthers = history - group.stateMachine().keySpace().historyBytes();
      group.limit(
          new Retention(
              whole.revisions(),
              (long) (whole.bytes() * share),
              Math.max((long) (whole.imageBytes() * share), whole.imageBytes() - ofOthers)),
          Math.clamp(factory.quotaBytes() - (used - used(group)), 0, quota.getValue()));
    }
  }

  private static long used(Group group) {
    return group.stateMachine().bytes() + group.stateMachine().requestBytes();
  }

  /** Runs an action for all groups at the same time, and waits for the end. */
  private <T> void each(Collection<T> others, Consumer<T> action, Consumer<Group> forFirst) {
    List<Thread> threads = new ArrayList<>();
    for (T other : others) {
      threads.add(Thread.ofVirtual().start(() -> action.accept(other)));
    }
    forFirst.accept(first);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Transfers the leadership of all groups before a stop. Blocks for three seconds at most. */
  void handOver() {
    Consumer<Group> handOver = group -> group.replication().handOver();
    each(shards(), handOver, handOver);
  }

  /** Closes all groups. Blocks. */
  void stop() {
    synchronized (this) {
      stopped = true;
    }
    slow.shutdownNow();
    each(shards.values(), HostedReplica::stop, HostedReplica::close);
    waiting.shutdown();
  }
}
