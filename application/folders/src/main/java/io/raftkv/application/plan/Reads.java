package io.raftkv.application.plan;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable reads of one request. A read that fails ends all later steps, and {@link #reply}
 * makes it a value again.
 *
 * @param worker runs the steps after each read, which may wait for values on disk
 */
public record Reads(KeyValueStore store, Executor worker) {
  /** The most keys of a page, and the most bytes of their values unless it has only one key. */
  public static final int KEYS_MAX = 500;

  public static final int BYTES_MAX = 256 << 10;

  /** The result of some reads. */
  public sealed interface Reply<T> {}

  public record Done<T>(T value) implements Reply<T> {}

  public record Failed<T>(ReadFailure why) implements Reply<T> {}

  private static final class Unread extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ReadFailure why;

    Unread(ReadFailure why) {
      super(null, null, false, false);
      this.why = why;
    }
  }

  /** Returns the result of steps that have used this class. */
  public static <T> CompletableFuture<Reply<T>> reply(CompletableFuture<T> steps) {
    return steps
        .<Reply<T>>thenApply(Done::new)
        .exceptionallyCompose(
            error ->
                error.getCause() instanceof Unread unread
                    ? CompletableFuture.completedFuture(new Failed<>(unread.why))
                    : CompletableFuture.failedFuture(error));
  }

  /** Reads, and returns the one kind of reply that is no failure. */
  public <R, T extends R> CompletableFuture<T> read(KvRequest.Read<R> request, Class<T> success) {
    return store
        .execute(request)
        .thenApplyAsync(
            reply -> {
              if (reply instanceof ReadFailure why) {
                throw new Unread(why);
              }
              return success.cast(reply);
            },
            worker);
  }

  /** Returns the query for the first present keys of ascending ranges. */
  public static PageQuery query(List<KeyRange> ranges, long revision) {
    return new PageQuery(
        ranges, revision, false, KEYS_MAX, BYTES_MAX, ReadConsistency.LINEARIZABLE);
  }

  public CompletableFuture<PageReply.Page> scan(PageQuery query) {
    return read(new KvRequest.Scan(query), PageReply.Page.class);
  }

  /**
   * Passes each key with its present version to the action; null if the key is absent. Reads page
   * by page, since the values may have any size.
   */
  public CompletableFuture<Void> forEach(
      NavigableSet<Key> keys, BiConsumer<Key, @Nullable VersionedValue> action) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return scan(query(keys.stream().map(KeyRange::of).toList(), 0))
        .thenCompose(
            page -> {
              Key last = page.hasMore() ? page.entries().getLast().key() : keys.last();
              Map<Key, VersionedValue> present = new HashMap<>();
              page.entries().forEach(entry -> present.put(entry.key(), entry.versioned()));
              keys.headSet(last, true).forEach(key -> action.accept(key, present.get(key)));
              return forEach(keys.tailSet(last, false), action);
            });
  }
}
