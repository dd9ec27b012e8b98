package io.raftkv.application.shard;

import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.KeyEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The deletion of ranges in steps, one shard after the other. */
final class PartedDeletion {
  private final Delivery delivery;
  private final RangeDeletion deletion;
  private final @Nullable RequestId id;
  private final List<KeyEntry> previous = new ArrayList<>();
  private List<KeyRange> left;
  private boolean hasAllPrevious = true;
  private long deleted;
  private long revision;

  PartedDeletion(Delivery delivery, RangeDeletion deletion, @Nullable RequestId id) {
    this.delivery = delivery;
    this.deletion = deletion;
    this.id = id;
    this.left = deletion.ranges();
  }

  /** Deletes the keys that are left. Each attempt that deletes some gets its full time anew. */
  CompletableFuture<RangeDeletionReply> run() {
    long before = deleted;
    return new Patience(delivery.groups())
        .untilFound(this::deleteNextPart)
        .thenCompose(
            reply -> {
              WriteReply why = reply.failure();
              if (why == null
                  ? !left.isEmpty()
                  : reply.refusal() == Refusal.MOVED && deleted > before) {
                return run();
              }
              return CompletableFuture.completedFuture(
                  why == null
                      ? new RangeDeletionReply.Done(
                          revision,
                          deleted,
                          previous.stream().sorted(Comparator.comparing(KeyEntry::key)).toList(),
                          hasAllPrevious)
                      : new RangeDeletionReply.Stopped(deleted, why));
            });
  }

  private CompletableFuture<VisitReply> deleteNextPart() {
    ShardMap map = delivery.groups().map();
    List<Part> parts = Part.byShard(left, map);
    long room = deletion.previousBytes();
    for (KeyEntry entry : previous) {
      room -= entry.versioned().value().size();
    }
    RangeDeletion here = new RangeDeletion(parts.getFirst().ranges(), 0, Math.max(0, room));
    return delivery
        .attempt(new StoreCall.DeleteRange(here, wasRegrouped(map) ? null : id))
        .thenApply(
            reply -> {
              switch (((VisitReply.RangeDeleted) reply).reply()) {
                case RangeDeletionReply.Stopped(long keys, _) -> add(keys, List.of());
                case RangeDeletionReply.Done done -> {
                  add(done.keys(), done.previous());
                  revision = done.revision();
                  left =
                      KeyRanges.of(
                              parts.stream()
                                  .skip(1)
                                  .flatMap(part -> part.ranges().stream())
                                  .toList())
                          .parts();
                }
              }
              return reply;
            });
  }

  private void add(long keys, List<KeyEntry> values) {
    deleted += keys;
    previous.addAll(values);
    hasAllPrevious &= deletion.previousBytes() == 0 || values.size() == keys;
  }

  /**
   * Returns whether some of the keys have moved lately, and others have not. A group may then
   * remember the request's id for other keys than it is asked about, and would leave these.
   */
  private boolean wasRegrouped(ShardMap map) {
    KeyRanges all = KeyRanges.of(deletion.ranges());
    return Stream.concat(
            Route.recent(map, delivery.groups()).stream().map(ShardEntry.Handover::range),
            map.live().stream().filter(Shard::isMoving).map(Shard::range))
        .anyMatch(moved -> !all.intersect(moved).isEmpty() && !all.without(moved).isEmpty());
  }
}
