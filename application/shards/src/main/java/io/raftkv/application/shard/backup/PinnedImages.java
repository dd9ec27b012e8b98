package io.raftkv.application.shard.backup;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.rpc.ImageRequest;
import io.raftkv.application.shard.rpc.ImageResponse;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.snapshot.StateImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The images that this node keeps for the backups of other nodes. An image that is not renewed is
 * closed, since its reader may have failed. Thread-safe; does not block.
 */
public final class PinnedImages {
  /** The time for which a node keeps an image after its last renewal. */
  public static final Duration TIME_TO_LIVE = Duration.ofSeconds(30);

  private static final int PAGE_KEYS = 5_000;
  private static final long PAGE_BYTES = 1L << 20;
  private static final ShardResponse GONE = new ImageResponse.Gone();

  private final LocalReplicas groups;
  private final Duration timeToLive;
  private final Map<UUID, Pinned> images = new HashMap<>(); // guarded by this

  private record Pinned(StateImage image, Future<?> expiry) {}

  /** Creates an empty set of images, each of which is kept for this time after its last renewal. */
  public PinnedImages(LocalReplicas groups, Duration timeToLive) {
    this.groups = groups;
    this.timeToLive = timeToLive;
  }

  /** Takes an image of the keys that the group serves; null if the group cannot be read now. */
  static CompletableFuture<@Nullable StateImage> take(
      LocalReplicas groups, Group group, ReadConsistency consistency) {
    ReadGate gate = group.readGate();
    CompletableFuture<ReadBarrier.Reached> readable =
        consistency == ReadConsistency.STALE && gate.unavailableReason() == null
            ? gate.whenCommittedApplied()
            : gate.whenReadable(consistency);
    // The barrier may end on the apply thread, which must not wait for an image.
    return readable.<@Nullable StateImage>thenApplyAsync(
        reached -> reached.refusal() == null ? group.image().forOwnedKeys() : null,
        groups.waiting());
  }

  public CompletableFuture<ShardResponse> respond(Group group, ImageRequest request) {
    return switch (request) {
      case ImageRequest.Pin(UUID id, ReadConsistency consistency) ->
          take(groups, group, consistency)
              .thenApply(image -> image == null ? GONE : pin(id, image));
      case ImageRequest.Read(UUID id, KeyRange range) ->
          CompletableFuture.supplyAsync(() -> read(id, range), groups.waiting());
      case ImageRequest.Renew(UUID id) -> CompletableFuture.completedFuture(renew(id));
      case ImageRequest.Release(UUID id) -> {
        release(id);
        yield CompletableFuture.completedFuture(GONE);
      }
    };
  }

  private synchronized ShardResponse pin(UUID id, StateImage image) {
    release(id);
    Future<?> expiry =
        groups.waiting().schedule(() -> release(id), timeToLive.toMillis(), TimeUnit.MILLISECONDS);
    images.put(id, new Pinned(image, expiry));
    return new ImageResponse.Pinned(
        image.ownedRanges(), image.revision(), image.longestKeyBytes(), image.index());
  }

  private synchronized ShardResponse renew(UUID id) {
    Pinned pinned = images.remove(id);
    if (pinned == null) {
      return GONE;
    }
    pinned.expiry().cancel(false);
    return pin(id, pinned.image());
  }

  private synchronized void release(UUID id) {
    Pinned pinned = images.remove(id);
    if (pinned != null) {
      pinned.expiry().cancel(false);
      pinned.image().close();
    }
  }

  private synchronized ShardResponse read(UUID id, KeyRange range) {
    Pinned pinned = images.get(id);
    if (pinned == null) {
      return GONE;
    }
    List<KeyEntry> entries = new ArrayList<>();
    long[] bytes = new long[1];
    BooleanSupplier isFull = () -> entries.size() == PAGE_KEYS || bytes[0] >= PAGE_BYTES;
    pinned
        .image()
        .scan(
            range,
            entry -> {
              entries.add(entry);
              bytes[0] += entry.key().size() + entry.versioned().value().size();
              return !isFull.getAsBoolean();
            });
    return pinned.image().isVoid() ? GONE : new ImageResponse.Page(entries, isFull.getAsBoolean());
  }
}
