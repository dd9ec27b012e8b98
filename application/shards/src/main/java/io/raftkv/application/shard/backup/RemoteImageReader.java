package io.raftkv.application.shard.backup;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.rpc.ImageRequest;
import io.raftkv.application.shard.rpc.ImageResponse;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the image of a shard that another node has pinned for a backup. It reads page by page, so
 * that this node needs no memory for the keys. Blocks while a page is on its way.
 */
final class RemoteImageReader implements OwnedKeys {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private final Holder holder;
  private final ImageResponse.Pinned pinned;
  private final Future<?> renewals;
  private boolean isVoid;

  /** The node that keeps an image. */
  private record Holder(LocalReplicas groups, Shard shard, String address, UUID image) {
    CompletableFuture<ShardResponse> send(ImageRequest request) {
      return groups.shardClient().sendToNode(address, shard, request, RESPONSE_TIMEOUT);
    }

    void sendAndForget(ImageRequest request) {
      var _ = send(request);
    }
  }

  private RemoteImageReader(Holder holder, ImageResponse.Pinned pinned) {
    this.holder = holder;
    this.pinned = pinned;
    long period = PinnedImages.TIME_TO_LIVE.toMillis() / 4;
    this.renewals =
        holder
            .groups()
            .waiting()
            .scheduleWithFixedDelay(
                () -> holder.sendAndForget(new ImageRequest.Renew(holder.image())),
                period,
                period,
                TimeUnit.MILLISECONDS);
  }

  /** Has the first node that can do so take an image; null if none can. */
  static CompletableFuture<@Nullable OwnedKeys> pin(
      LocalReplicas groups, Shard shard, ReadConsistency consistency) {
    CompletableFuture<@Nullable OwnedKeys> image = CompletableFuture.completedFuture(null);
    for (String address : groups.shardClient().addresses(shard)) {
      Holder holder = new Holder(groups, shard, address, groups.environment().newId());
      CompletableFuture<@Nullable OwnedKeys> before = image;
      image =
          before.<@Nullable OwnedKeys>thenCompose(
              found -> found == null ? pin(holder, consistency) : before);
    }
    return image;
  }

  private static CompletableFuture<@Nullable OwnedKeys> pin(
      Holder holder, ReadConsistency consistency) {
    return holder
        .send(new ImageRequest.Pin(holder.image(), consistency))
        .<@Nullable OwnedKeys>thenApply(
            reply ->
                reply instanceof ImageResponse.Pinned pinned
                    ? new RemoteImageReader(holder, pinned)
                    : null);
  }

  @Override
  public KeyRanges ownedRanges() {
    return pinned.ownedRanges();
  }

  @Override
  public long index() {
    return pinned.index();
  }

  @Override
  public long revision() {
    return pinned.revision();
  }

  @Override
  public int longestKeyBytes() {
    return pinned.longestKeyBytes();
  }

  @Override
  public boolean isVoid() {
    return isVoid;
  }

  @Override
  public void scan(KeyRange range, Predicate<KeyEntry> visitor) {
    KeyRange left = range;
    while (!isVoid) {
      if (!(holder.send(new ImageRequest.Read(holder.image(), left)).join()
          instanceof ImageResponse.Page page)) {
        isVoid = true;
        return;
      }
      if (!page.entries().stream().allMatch(visitor) || !page.hasMore()) {
        return;
      }
      left = left.from(page.entries().getLast().key(), false);
    }
  }

  @Override
  public void close() {
    renewals.cancel(false);
    holder.sendAndForget(new ImageRequest.Release(holder.image()));
  }
}
