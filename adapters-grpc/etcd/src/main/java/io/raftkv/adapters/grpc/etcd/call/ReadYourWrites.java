package io.raftkv.adapters.grpc.etcd.call;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Lets reads of the local state wait for the writes that this node has acknowledged. A follower may
 * acknowledge a write some milliseconds before it applies the write. A member of etcd never does,
 * so clients expect to find their last write in a serializable read, and not in a watch that they
 * open afterwards. Thread-safe.
 */
public final class ReadYourWrites {
  private static final CompletableFuture<Void> APPLIED = CompletableFuture.completedFuture(null);

  private static final Key FIRST = Key.wrap(new byte[1]);

  /** The longest wait. The read that follows finds out by itself whether the state is too old. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final LongSupplier applied;
  private final Scheduler scheduler;
  private final AtomicLong acknowledged = new AtomicLong();
  private volatile long appliedUpTo; // the last revision that needs no more waiting
  private volatile boolean isKnown; // whether the group has reported its revision since the start

  /**
   * Creates the tracker for one group.
   *
   * @param applied returns a revision that local reads of the group have surely reached
   */
  ReadYourWrites(LongSupplier applied, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.applied = applied;
  }

  /** Notes the store's revision in a response to a client. */
  void acknowledged(long revision) {
    if (revision > acknowledged.get()) {
      var _ = acknowledged.accumulateAndGet(revision, Math::max);
    }
  }

  /** Returns the greatest revision that was applied, or was in a response to a client. */
  public long last() {
    return Math.max(applied.getAsLong(), acknowledged.get());
  }

  /**
   * Returns a future that completes once this node has applied the acknowledged writes, or cannot
   * find out whether it has.
   *
   * @param range keys that the caller may read
   */
  public CompletableFuture<Void> whenApplied(KeyValueStore store, KeyRange range) {
    long awaited = acknowledged.get();
    if (appliedUpTo >= awaited) {
      return APPLIED;
    }
    if (applied.getAsLong() >= awaited) {
      appliedUpTo = awaited;
      return APPLIED;
    }
    return whenCurrent(store, range).thenRun(() -> appliedUpTo = awaited);
  }

  /** Requests the revision of the range's group. Without a response, the last revision stays. */
  CompletableFuture<Void> refresh(
      KeyValueStore store, KeyRange range, ReadConsistency consistency) {
    return awaitBriefly(store.get(anyKey(range), consistency).thenAccept(this::note));
  }

  /**
   * Requests the revision of the range's group; a stale one only if the group has reported none
   * since this node started. Fails without a response, since a header would have too low a
   * revision.
   */
  CompletableFuture<Void> whenKnown(
      KeyValueStore store, KeyRange range, ReadConsistency consistency) {
    return isKnown && consistency == ReadConsistency.STALE
        ? APPLIED
        : store
            .get(anyKey(range), consistency)
            .thenAccept(
                reply -> {
                  if (reply instanceof ReadFailure.Refused refused) {
                    throw new EtcdException(EtcdErrors.of(refused));
                  }
                  note(reply);
                });
  }

  private void note(ReadReply reply) {
    switch (reply) {
      case ReadReply.Found(_, long revision) -> acknowledged(revision);
      case ReadReply.NotFound(long revision) -> acknowledged(revision);
      case ReadFailure _ -> {
        return;
      }
    }
    isKnown = true;
  }

  private CompletableFuture<Void> whenCurrent(KeyValueStore store, KeyRange range) {
    return awaitBriefly(store.get(anyKey(range), ReadConsistency.LINEARIZABLE));
  }

  /** Completes when the read has ended in any way, or after the timeout. */
  private CompletableFuture<Void> awaitBriefly(CompletableFuture<?> read) {
    return scheduler
        .completeOnTimeout(read.handle((_, _) -> true), false, TIMEOUT)
        .thenRun(() -> {});
  }

  /** Returns a key at the start of the range, which need not exist. */
  public static Key anyKey(KeyRange range) {
    return range.from() == null ? FIRST : range.from();
  }
}
