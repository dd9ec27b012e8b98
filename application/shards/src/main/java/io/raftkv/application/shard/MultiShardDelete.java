package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.txn.KvRequests;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A deletion of key ranges that runs in parts, one shard after the other.
 *
 * <p>Only the last part carries the request's id. So a group that remembers the id proves that the
 * whole deletion is complete, wherever the keys are by now. Each earlier part has an id of its own,
 * by which a retry of an unfinished deletion skips it. A {@link DeletionRecord} stops the parts of
 * other attempts that are still under way.
 */
final class MultiShardDelete {
  private final WriteRouter router;
  private final KvRequest.DeleteRange request;
  private final RangeDeletion deletion;
  private final @Nullable RequestId id;
  private final List<KeyEntry> previous = new ArrayList<>();
  private List<KeyRange> left;
  private boolean hasAllPrevious = true;
  private boolean isKnownAsUnfinished;
  private long deleted;
  private long revision;

  MultiShardDelete(WriteRouter router, KvRequest.DeleteRange request) {
    this.router = router;
    this.request = request;
    this.deletion = request.deletion();
    this.id = request.id();
    this.left = deletion.ranges();
  }

  /** Deletes the keys that are left. Each attempt that deletes some gets its full time anew. */
  CompletableFuture<RangeDeletionReply> run() {
    long before = deleted;
    return new RetryBudget(router.groups())
        .repeatWhileMoved(request, this::deleteNextPart)
        .thenCompose(
            reply -> {
              WriteReply why = request.failure(reply);
              if (why == null
                  ? !left.isEmpty()
                  : request.refusal(reply) == Refusal.MOVED && deleted > before) {
                return run();
              }
              return why == null
                  ? complete()
                  : CompletableFuture.completedFuture(new RangeDeletionReply.Stopped(deleted, why));
            });
  }

  private CompletableFuture<RangeDeletionReply> complete() {
    previous.sort(Comparator.comparing(KeyEntry::key));
    RangeDeletionReply.Done done =
        new RangeDeletionReply.Done(revision, deleted, List.copyOf(previous), hasAllPrevious);
    return id == null
        ? CompletableFuture.completedFuture(done)
        : new DeletionRecord(router, deletion.ranges(), id, done).recordEverywhere();
  }

  private CompletableFuture<RangeDeletionReply> deleteNextPart() {
    ShardMap map = router.groups().map();
    List<ShardSpan> parts = partsLeft(map);
    if (id != null && parts.size() > 1 && !isKnownAsUnfinished) {
      return lookupOutcome(id)
          .thenCompose(
              known -> {
                RangeDeletionReply reply = KvRequests.replyToRetry(partRequest(left, id), known);
                isKnownAsUnfinished = reply == null;
                return reply == null
                    ? deleteNextPart()
                    : CompletableFuture.completedFuture(recordReply(reply, List.of()));
              });
    }
    ShardSpan part = parts.getFirst();
    RequestId ofPart = id == null || parts.size() == 1 ? id : idOf(part, id, map);
    return router
        .attempt(partRequest(part.ranges(), ofPart))
        .thenApply(reply -> recordReply(reply, parts.subList(1, parts.size())));
  }

  /**
   * Returns the parts that are left. A shard that is filling goes with its source, so that the same
   * group comes last even if the split is given up.
   */
  private List<ShardSpan> partsLeft(ShardMap map) {
    ToLongFunction<ShardSpan> group =
        part -> {
          Shard shard = part.shard();
          return shard != null && shard.isMoving() ? shard.source() : part.group();
        };
    List<Long> order =
        ShardSpan.byShard(deletion.ranges(), map).stream().map(group::applyAsLong).toList();
    return ShardSpan.byShard(left, map).stream()
        .sorted(Comparator.comparingInt(part -> order.indexOf(group.applyAsLong(part))))
        .toList();
  }

  private KvRequest.DeleteRange partRequest(List<KeyRange> ranges, @Nullable RequestId partId) {
    long room = deletion.previousBytes();
    for (KeyEntry entry : previous) {
      room -= entry.versioned().value().size();
    }
    // Only the outcome of the whole request counts the keys of earlier parts.
    boolean isLast = id != null && id.equals(partId);
    RequestId partOf = isLast ? null : id;
    return new KvRequest.DeleteRange(
        new RangeDeletion(ranges, 0, Math.max(0, room), isLast ? deleted : 0, partOf), partId);
  }

  /** Notes what was deleted, and returns the reply. */
  private RangeDeletionReply recordReply(RangeDeletionReply reply, List<ShardSpan> rest) {
    switch (reply) {
      case RangeDeletionReply.Stopped(long keys, _) -> {
        add(keys, List.of());
        isKnownAsUnfinished = false; // another attempt may have completed the deletion
      }
      case RangeDeletionReply.Done done -> {
        add(done.keys(), done.previous());
        revision = done.revision();
        left = KeyRanges.of(rest.stream().flatMap(part -> part.ranges().stream()).toList()).parts();
      }
    }
    return reply;
  }

  private void add(long keys, List<KeyEntry> values) {
    deleted += keys;
    previous.addAll(values);
    hasAllPrevious &= deletion.previousBytes() == 0 || values.size() == keys;
  }

  /**
   * Asks whether an earlier attempt has completed the deletion. No holder can refuse a stale shard
   * map here, so the shard map catches up first.
   */
  private CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(RequestId requestId) {
    LocalReplicas groups = router.groups();
    return groups
        .cluster()
        .readGate()
        .whenCurrent(
            () ->
                WriteRoute.of(deletion.ranges(), groups)
                    .thenCompose(route -> lookupOutcome(route, requestId)),
            why -> new ShardResponse.StoredOutcome(null, why));
  }

  private CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(
      WriteRoute route, RequestId requestId) {
    if (route.refusal() != null) {
      return refused(route.refusal());
    }
    return route.lookupOutcomeEverywhere(router.groups(), router.context(), requestId);
  }

  private static CompletableFuture<ShardResponse.StoredOutcome> refused(Refusal why) {
    return CompletableFuture.completedFuture(new ShardResponse.StoredOutcome(null, why));
  }

  /**
   * Returns the id of a part that is not the last. It depends on the bounds of the part's shard, so
   * that a group never takes other keys for deleted. It does not depend on the request's own
   * ranges, because each new name takes the place of a client. The part of a request with a UUID
   * gets a UUID.
   */
  private RequestId idOf(ShardSpan part, RequestId requestId, ShardMap map) {
    Shard own = part.shard();
    Stream<Shard> bounding =
        own != null
            ? Stream.of(own)
            : deletion.ranges().stream().flatMap(range -> map.touching(range).stream()).distinct();
    String text =
        requestId.client()
            + (own == null ? " outside " : " inside ")
            + bounding.map(shard -> bounds(shard.range())).collect(Collectors.joining(" "));
    UUID name = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    long fingerprint = requestId.fingerprint();
    return DedupRules.isUuid(requestId.client(), requestId.sequence(), fingerprint)
        ? RequestId.of(name).withFingerprint(fingerprint)
        : new RequestId("part:" + name, requestId.sequence(), fingerprint);
  }

  private static String bounds(KeyRange range) {
    return hex(range.from()) + range.fromInclusive() + "-" + hex(range.to()) + range.toInclusive();
  }

  private static String hex(@Nullable Key key) {
    return key == null ? "" : HexFormat.of().formatHex(key.toByteArray());
  }
}
