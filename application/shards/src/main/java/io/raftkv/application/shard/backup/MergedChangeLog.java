package io.raftkv.application.shard.backup;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.group.Group;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeMerge;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.StandbyRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the change log from the replicas of all groups, and merges their records. Keeps nothing
 * between calls.
 */
public final class MergedChangeLog implements ChangeLog {
  /** A batch has the size of this many of the entries that every group takes. */
  private static final int ENTRIES_IN_BATCH = 4;

  /** The same for the largest record without pieces. */
  private static final long ENTRIES_IN_RECORD = 48;

  private static final Duration OTHER_NODE_TIMEOUT = Duration.ofSeconds(2);

  private final LocalReplicas groups;

  public MergedChangeLog(LocalReplicas groups) {
    this.groups = groups;
  }

  @Override
  public long storeId() {
    Group first = groups.first();
    LongSupplier known = () -> first.stateMachine().view().storeId();
    if (known.getAsLong() == Command.NO_STORE_ID
        && new StoreIdentity(known, first.commit()::submit, groups.environment().secureRandom())
                .createIfMissing()
            == null) {
      var _ = first.readGate().whenReadable(ReadConsistency.LINEARIZABLE).join();
    }
    return known.getAsLong();
  }

  @Override
  public long completedCopyIndex() {
    StandbyRole role = groups.cluster().role();
    return role.is(StandbyState.Role.COPYING) ? -1 : role.lastCopyIndex();
  }

  @Override
  public Map<Long, Long> revisions() {
    if (revision(0).join() == Long.MAX_VALUE) { // the map of shards may be outdated
      return ChangeLog.super.revisions();
    }
    Map<Long, CompletableFuture<Long>> asked = new TreeMap<>();
    groups.map().live().forEach(shard -> asked.put(shard.id(), revision(shard.id())));
    asked.put(0L, revision(0)); // again, since it may just have taken the keys of a shard
    Map<Long, Long> revisions = new TreeMap<>();
    asked.forEach((group, revision) -> revisions.put(group, revision.join()));
    return revisions;
  }

  private CompletableFuture<Long> revision(long group) {
    return ShardLocator.byId(group, groups)
        .read(
            new RequestContext(null, 0, new RequestTrace("backup", null, false)),
            new KvRequest.Scan(
                new PageQuery(List.of(), 0, false, 1, 0, ReadConsistency.LINEARIZABLE)))
        .thenApply(
            result ->
                result.reply() instanceof PageReply.Page page
                    ? page.currentRevision()
                    : Long.MAX_VALUE);
  }

  @Override
  public Reply read(long storeId, ChangePosition after) {
    ClusterState state = groups.cluster();
    if (state.view().storeId() != storeId) {
      return new Reply.Unavailable(
          "the store there is "
              + StoreIdentity.name(state.view().storeId()).orElse("new")
              + ", not "
              + StoreIdentity.name(storeId).orElse("new")
              + "; if it has replaced the primary, keep the standby's keys by kvcli standby promote --force, or save them (kvcli backup --stale) and replace them by kvcli standby follow --discard");
    }
    StandbyState role = state.role().state();
    long askedMillis =
        role != null && role.isStandby() ? role.completeMillis() : groups.cluster().reachedMillis();
    int rounds = after.hasShards() ? 2 : 1;
    long bytesMax = (long) ENTRIES_IN_BATCH * groups.commonEntryBytes() / after.cursors().size();
    ChangeMerge merge = new ChangeMerge(after);
    Map<Long, ChangeCursor> unread = new TreeMap<>(after.cursors());
    for (int round = 0; round < rounds; round++) {
      Reply failure = readRound(storeId, after, unread, Math.max(1, bytesMax), merge);
      if (failure != null) {
        return failure;
      }
    }
    ChangeBatch batch = merge.finish(storeId, askedMillis);
    return batch == null
        ? new Reply.Gap("keys have moved between shards while the backup was taken")
        : new Reply.Read(batch);
  }

  /**
   * Reads all groups at once, and leaves the cursors for the next round. Returns null if all have
   * responded.
   */
  private @Nullable Reply readRound(
      long storeId,
      ChangePosition after,
      Map<Long, ChangeCursor> unread,
      long bytesMax,
      ChangeMerge merge) {
    Map<Long, CompletableFuture<ShardResponse.Changed>> asked = new TreeMap<>();
    unread.forEach(
        (group, cursor) ->
            asked.put(
                group, ShardLocator.byId(group, groups).readChanges(request(cursor, bytesMax))));

    Reply gap = null; // a later group may still prove that the position is of another history
    for (Map.Entry<Long, CompletableFuture<ShardResponse.Changed>> one : asked.entrySet()) {
      long group = one.getKey();
      ShardResponse.Changed response = one.getValue().join();
      String name = group == 0 ? "the store" : "shard " + group;
      // The first group's barrier has come first, so a shard that the map lacks has been removed.
      if (response.refusal() != null && (group == 0 || groups.map().find(group) != null)) {
        return new Reply.Unavailable(
            name + " cannot be read: " + Problems.of(response.refusal()).message());
      }
      ChangeCursor cursor = Objects.requireNonNull(unread.remove(group));
      GroupChanges changes =
          response.changes() != null || gap != null
              ? response.changes()
              : readElsewhere(new ShardRequest(group, request(cursor, bytesMax)));
      if (changes == null) {
        gap =
            gap != null
                ? gap
                : new Reply.Gap("the history of " + name + " no longer has all changes");
        continue;
      }
      if (changes.to().contradicts(cursor)) {
        ChangePosition own = after.withCursors((id, asIs) -> id == group ? changes.to() : asIs);
        return new Reply.Read(
            new ChangeBatch(storeId, after, own, 0, ChangeBatch.End.PARTIAL, List.of()));
      }
      merge.add(group, changes);
      if (changes.end() != ChangeBatch.End.PARTIAL) {
        unread.put(group, changes.to());
      }
    }
    return gap;
  }

  private ShardRequest.ReadChanges request(ChangeCursor after, long bytesMax) {
    return new ShardRequest.ReadChanges(
        after, bytesMax, ENTRIES_IN_RECORD * groups.commonEntryBytes());
  }

  /**
   * Asks all other nodes. A gap is costly, and a replica that has just loaded a snapshot has less
   * than its peers.
   */
  private @Nullable GroupChanges readElsewhere(ShardRequest request) {
    for (Cluster.Member member : groups.members()) {
      if (member.responds()
          && !member.id().equals(groups.shardClient().nodeId())
          && groups.shardClient().sendToNode(member.address(), request, OTHER_NODE_TIMEOUT).join()
              instanceof ShardResponse.Changed(GroupChanges changes, _)
          && changes != null) {
        return changes;
      }
    }
    return null;
  }
}
