package io.raftkv.application.shard;

import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.shard.Place.Outcomes;
import io.raftkv.application.visit.Sender;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.state.KeyEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The deletion of ranges that belong to several shards, one after the other. */
final class PartedDeletion {
  private static final Outcomes<RangeDeletionReply> OUTCOMES =
      new Outcomes<>() {
        @Override
        public RangeDeletionReply failed(WriteReply why) {
          return new RangeDeletionReply.Stopped(0, why);
        }

        @Override
        public @Nullable WriteReply failure(RangeDeletionReply reply) {
          return reply instanceof RangeDeletionReply.Stopped(long _, WriteReply why) ? why : null;
        }
      };

  private final ShardGroups groups;
  private final Sender sender;
  private final RangeDeletion deletion;
  private final @Nullable RequestId id;
  private final Duration patience;
  private final long endNanos;
  private final List<KeyEntry> previous = new ArrayList<>();
  private boolean hasAllPrevious = true;
  private long deleted;
  private long revision;

  PartedDeletion(
      ShardGroups groups,
      Sender sender,
      RangeDeletion deletion,
      @Nullable RequestId id,
      Duration patience) {
    this.groups = groups;
    this.sender = sender;
    this.deletion = deletion;
    this.id = id;
    this.patience = patience;
    this.endNanos = System.nanoTime() + patience.toNanos();
  }

  CompletableFuture<RangeDeletionReply> run() {
    return run(parts());
  }

  /** Returns one part for each group, which answers an idempotency key only once. */
  private List<Part> parts() {
    return Part.byShard(deletion.ranges(), Part.live(groups));
  }

  private CompletableFuture<RangeDeletionReply> run(List<Part> parts) {
    return parts.isEmpty()
        ? CompletableFuture.completedFuture(
            new RangeDeletionReply.Done(revision, deleted, previous, hasAllPrevious))
        : delete(parts.getFirst())
            .thenCompose(
                reply ->
                    switch (reply) {
                      case RangeDeletionReply.Done done -> {
                        add(done);
                        yield run(parts.subList(1, parts.size()));
                      }
                      case RangeDeletionReply.Stopped(long _, WriteReply why)
                          when Delivery.isElsewhere(why) && System.nanoTime() - endNanos < 0 ->
                          run(parts()); // the shards have changed
                      case RangeDeletionReply.Stopped(long keys, WriteReply why) ->
                          CompletableFuture.completedFuture(
                              new RangeDeletionReply.Stopped(deleted + keys, why));
                    });
  }

  private void add(RangeDeletionReply.Done done) {
    deleted += done.keys();
    revision = done.revision();
    previous.addAll(done.previous());
    hasAllPrevious &= done.hasAllPrevious();
  }

  private CompletableFuture<RangeDeletionReply> delete(Part part) {
    long room = deletion.previousBytes();
    for (KeyEntry entry : previous) {
      room -= entry.versioned().value().size();
    }
    RangeDeletion here = new RangeDeletion(part.ranges(), deletion.atOnceKeys(), Math.max(0, room));
    return new Search<RangeDeletionReply>(
            groups.waiting(),
            () -> part.places(groups),
            place ->
                place
                    .write(sender, List.of(), store -> store.deleteRange(here, id), OUTCOMES)
                    .thenApply(this::counted),
            reply ->
                reply instanceof RangeDeletionReply.Stopped(long _, WriteReply why)
                    && Delivery.isElsewhere(why),
            new RangeDeletionReply.Stopped(0, new WriteReply.Refused(Refusal.MOVED)),
            patience)
        .run();
  }

  /** Notes the keys that were deleted before the rest moved to another group. */
  private RangeDeletionReply counted(RangeDeletionReply reply) {
    if (reply instanceof RangeDeletionReply.Stopped(long keys, WriteReply why)
        && Delivery.isElsewhere(why)) {
      deleted += keys;
      return new RangeDeletionReply.Stopped(0, why);
    }
    return reply;
  }
}
