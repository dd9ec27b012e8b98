package io.raftkv.application.admission;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Filters the statistics of the store and the cluster for one caller. A tenant sees the figures of
 * its own keys and shards, and which nodes lead and serve. All other figures are 0 for it, because
 * they reveal what other users do. Other callers see all figures, but settings only if they may
 * read all keys.
 */
public final class StatusFilter {
  /** The longest wait for the revision. Operators need the other figures without a quorum, too. */
  private static final long WAIT_MILLIS = 500;

  private final CallerShards callerShards;
  private final AccessControl access;
  private final Scheduler scheduler;

  StatusFilter(CallerShards callerShards, AccessControl access, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.callerShards = callerShards;
    this.access = access;
  }

  /**
   * The memory of the caller's store, in bytes.
   *
   * @param quotaBytes the memory that the store may use
   */
  public record Memory(long bytes, long quotaBytes) {}

  /** Returns the memory. That of a tenant lacks the keys in shards that it shares with others. */
  public Memory memory(StoreStatistics all, Shards shards) {
    Key root = callerShards.caller().root();
    if (root == null || !callerShards.isTenant()) {
      return new Memory(all.memoryBytes(), all.limitBytes());
    }
    long bytes = access.bytesOutside(KeyRange.prefix(root.toByteArray()));
    for (Shards.View shard : shards(shards)) {
      bytes += shard.memoryBytes();
    }
    Shard rootShard = callerShards.map().shardOf(root);
    long quota = rootShard == null ? 0 : callerShards.map().quotaOf(rootShard);
    return new Memory(bytes, quota == 0 ? all.quotaBytes() : quota);
  }

  /**
   * Returns the memory that counts against a shard's quota although it lies outside of the shard.
   */
  public long bytesOutside(Shard shard) {
    return access.bytesOutside(shard.range());
  }

  /**
   * Returns the statistics. The revision is unknown until the node has caught up after its start. A
   * tenant's revision is unknown, and its keys are 0, while nobody can read them.
   */
  public CompletableFuture<StoreStatistics> statistics(NodeStatusProvider node, Shards shards) {
    if (!callerShards.isTenant()) {
      return scheduler
          .completeOnTimeout(node.whenReadable().copy(), false, Duration.ofMillis(WAIT_MILLIS))
          .thenApply(
              isReadable ->
                  isReadable || node.hasCaughtUp()
                      ? node.statistics()
                      : node.statistics().withoutRevision());
    }
    Memory memory = memory(node.statistics(), shards);
    return access
        .store(callerShards.caller())
        .scan(new PageQuery(List.of(KeyRange.ALL), 0, false, 1, 1, ReadConsistency.STALE, true))
        .thenApply(
            reply ->
                reply instanceof PageReply.Page page
                    ? statistics(page.total(), page.currentRevision(), memory)
                    : statistics(0, StoreStatistics.UNKNOWN_REVISION, memory));
  }

  private static StoreStatistics statistics(long keys, long revision, Memory memory) {
    StoreStatistics.Cache cache = new StoreStatistics.Cache(0, 0, 0, 0);
    return new StoreStatistics(
        0,
        0,
        0,
        keys,
        memory.bytes(),
        memory.quotaBytes(),
        revision,
        0,
        "",
        cache,
        new StoreStatistics.Heap(memory.bytes(), memory.quotaBytes()));
  }

  /** Returns a revision of the first group; 0 for a tenant whose keys are in a shard. */
  public long revisionOfFirstGroup(long revision) {
    return callerShards.isTenant() && callerShards.owningGroup() != CallerShards.FIRST
        ? 0
        : revision;
  }

  /** Returns the shards; for a tenant, those that have no keys outside of its root. */
  public List<Shards.View> shards(Shards shards) {
    Key root = callerShards.caller().root();
    if (root == null || !callerShards.isTenant()) {
      return shards.list();
    }
    KeyRanges own = Scope.rootedAt(root).ranges();
    return shards.list().stream()
        .filter(shard -> shard.range() != null && own.covers(shard.range()))
        .toList();
  }

  /** Returns the reach of the history; unknown for a tenant. */
  public CompletableFuture<HistoryReach> historyReach(NodeStatusProvider node) {
    return callerShards.isTenant()
        ? CompletableFuture.completedFuture(HistoryReach.UNKNOWN)
        : node.awaitHistoryReach();
  }

  /** Returns the load of the nodes; none for a tenant. */
  public List<Shards.Host> hosts(Shards shards) {
    return callerShards.isTenant() ? List.of() : shards.hosts();
  }

  /** Returns the leadership; for a tenant, without the indexes of the log. */
  public Leadership of(Leadership all) {
    return callerShards.isTenant()
        ? new Leadership(
            all.nodeId(),
            all.role(),
            all.leaderId(),
            all.leaderAddress(),
            all.leaderHttpAddress(),
            all.leaderGrpcAddress(),
            all.term(),
            0,
            0,
            0,
            all.lastLogTerm(),
            0,
            all.peers(),
            all.leaderChanges(),
            all.leaderMillis(),
            all.contactMillis())
        : all;
  }

  /** Returns the members; for a tenant, without their indexes and sizes. */
  public List<Cluster.Member> of(List<Cluster.Member> all) {
    return all.stream().map(this::member).toList();
  }

  private Cluster.Member member(Cluster.Member member) {
    boolean hidesIndexes = callerShards.isTenant();
    return new Cluster.Member(
        member.id(),
        member.address(),
        member.voter(),
        member.state(),
        member.httpAddress(),
        member.version(),
        hidesIndexes ? 0 : member.matchIndex(),
        hidesIndexes ? 0 : member.appliedIndex(),
        hidesIndexes ? 0 : member.lag(),
        member.unavailableReason(),
        of(member.condition()),
        member.addresses());
  }

  /**
   * Returns a node's condition. A caller who may not read all keys sees no values of settings. A
   * tenant also sees no sizes, not even in messages of alarms.
   */
  public @Nullable NodeCondition of(@Nullable NodeCondition all) {
    if (all == null || callerShards.caller().rights().readable().isAll()) {
      return all;
    }
    List<Alarm> alarms = all.alarms().stream().map(this::alarm).toList();
    if (!callerShards.isTenant()) {
      return all.withAlarms(alarms);
    }
    return new NodeCondition(
        all.term(),
        all.uptimeMillis(),
        0,
        0,
        -1,
        all.lastBackupMillis(),
        0,
        "",
        alarms,
        List.of(),
        all.leaderPreference(),
        0,
        all.commit(),
        -1,
        null);
  }

  private Alarm alarm(Alarm alarm) {
    return callerShards.isTenant() || alarm.code().equals(AlarmCode.SETTINGS_DIFFER.code())
        ? new Alarm(alarm.code(), alarm.code() + "; tell an admin", alarm.sinceMillis())
        : alarm;
  }
}
