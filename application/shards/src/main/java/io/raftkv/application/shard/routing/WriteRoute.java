package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The route of a write: the groups that serve its keys, and those that may remember an earlier
 * attempt.
 *
 * @param holders the groups that serve its keys, with their part of them, in the order of the keys
 * @param former the groups that had some of the keys lately, with the epoch in which they gave them
 *     away
 * @param nextEpoch the first transfer epoch that the shard map did not know. If a holder has taken
 *     part in it, former groups may be missing
 * @param refusal the reason why the groups are unknown; null if they are known
 */
public record WriteRoute(
    Map<Long, List<KeyRange>> holders,
    Map<Long, Long> former,
    long nextEpoch,
    @Nullable Refusal refusal) {
  /** An epoch that no replica has reached, so that it has to catch up before it answers. */
  public static final long LATEST = Long.MAX_VALUE;

  private static final ShardResponse.StoredOutcome UNKNOWN =
      new ShardResponse.StoredOutcome(null, null);

  /** Finds the groups. While keys move, only their source knows whether it still serves them. */
  public static CompletableFuture<WriteRoute> of(List<KeyRange> ranges, LocalReplicas groups) {
    long nextEpoch = nextEpoch(groups);
    ShardMap map = groups.map();
    Map<Long, Long> former = new HashMap<>();
    for (ShardEntry.CompletedTransfer transfer : recent(map, groups)) {
      if (ranges.stream().anyMatch(range -> !range.and(transfer.range()).isEmpty())) {
        former.merge(transfer.source(), transfer.epoch(), Math::max);
      }
    }
    CompletableFuture<WriteRoute> route =
        CompletableFuture.completedFuture(
            new WriteRoute(new LinkedHashMap<>(), former, nextEpoch, null));
    for (ShardSpan span : ShardSpan.byShard(ranges, map)) {
      Shard shard = span.shard();
      route =
          shard != null && shard.isMoving()
              ? route.thenCombine(
                  ShardLocator.byId(shard.source(), groups).ownership(shard.range()),
                  (known, ownership) -> known.withMoving(shard, span, ownership))
              : route.thenApply(known -> known.with(span.group(), span));
    }
    return route;
  }

  /** Returns the first epoch that the shard map does not know. Read it before the shard map. */
  public static long nextEpoch(LocalReplicas groups) {
    return groups.cluster().ownership().nextEpoch();
  }

  /** Returns the transfers since which clients may still repeat their writes. */
  private static List<ShardEntry.CompletedTransfer> recent(ShardMap map, LocalReplicas groups) {
    long since = groups.cluster().reachedMillis() - RequestLimits.STANDARD.idleMillis();
    return map.completedTransfers().stream()
        .filter(
            transfer ->
                transfer.atMillis() > since
                    && (transfer.source() == 0 || map.find(transfer.source()) != null))
        .toList();
  }

  private WriteRoute with(long group, ShardSpan span) {
    holders.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(span.ranges());
    return this;
  }

  private WriteRoute withMoving(Shard shard, ShardSpan span, ShardResponse.Ownership source) {
    if (source.refusal() != null) {
      return new WriteRoute(holders, former, nextEpoch, source.refusal());
    }
    if (!source.all()) {
      former.put(shard.source(), LATEST);
    }
    return with(source.all() ? shard.source() : shard.target(), span);
  }

  /**
   * Asks whether a group has applied the request before. A sole holder is not asked, because it
   * looks for itself when it gets the request.
   */
  public CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(
      LocalReplicas groups, RequestContext context, @Nullable RequestId id) {
    if (id == null) {
      return CompletableFuture.completedFuture(UNKNOWN);
    }
    if (holders.size() != 1) {
      return lookupOutcomeEverywhere(groups, context, id);
    }
    Map<Long, Long> asked = new HashMap<>(former);
    asked.keySet().removeAll(holders.keySet());
    return lookupOutcomeIn(asked, groups, context, id)
        .thenCompose(
            known ->
                known.outcome() instanceof Outcome.RequestIdReused // the holder may have this one
                    ? lookupOutcomeEverywhere(groups, context, id)
                    : CompletableFuture.completedFuture(known));
  }

  /** Asks the former groups and all holders. */
  public CompletableFuture<ShardResponse.StoredOutcome> lookupOutcomeEverywhere(
      LocalReplicas groups, RequestContext context, RequestId id) {
    Map<Long, Long> asked = new HashMap<>(former);
    holders.keySet().forEach(group -> asked.put(group, LATEST));
    return lookupOutcomeIn(asked, groups, context, id);
  }

  /** Asks these groups, each of which has to know the epoch that is given for it. */
  private static CompletableFuture<ShardResponse.StoredOutcome> lookupOutcomeIn(
      Map<Long, Long> asked, LocalReplicas groups, RequestContext context, RequestId id) {
    CompletableFuture<ShardResponse.StoredOutcome> known =
        CompletableFuture.completedFuture(UNKNOWN);
    String client = DedupRules.clientOf(context.authContext(), id);
    for (Map.Entry<Long, Long> group : asked.entrySet()) {
      known =
          known.thenCombine(
              ShardLocator.byId(group.getKey(), groups)
                  .lookupOutcome(
                      new ShardRequest.LookupOutcome(
                          client, id.sequence(), group.getValue(), id.fingerprint())),
              (one, other) -> rank(one) >= rank(other) ? one : other);
    }
    return known;
  }

  /** Ranks responses: one group that knows the outcome of this request is enough. */
  private static int rank(ShardResponse.StoredOutcome response) {
    if (response.outcome() != null) {
      return response.outcome() instanceof Outcome.Remembered ? 3 : 1;
    }
    return response.refusal() == null ? 0 : 2;
  }
}
