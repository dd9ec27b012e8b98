package io.raftkv.application.store;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.state.StateMachine;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of keys that recent lists of the past have left for their next pages. Each page of
 * etcd's API counts all keys up to the end of its range, which would cost a long list the square of
 * its length. But the past never changes: if a page has 500 of 9,000 keys, the next one counts
 * 8,500. Thread-safe.
 */
final class PageTotals {
  private static final int LISTS_MAX = 64;
  private static final int BOUND_BYTES_MAX = 2 << 10;

  private final StateMachine state;
  private final SequencedMap<Rest, Long> totals = new LinkedHashMap<>(); // guarded by this
  private WeakReference<KeySpace> counted; // guarded by this; a snapshot's install replaces it

  /** The keys of a list at a revision, in a range that includes its lower bound. */
  private record Rest(long revision, KeyRange range) {
    static Rest of(long revision, KeyRange range) {
      Key from = range.from();
      if (from == null || range.fromInclusive()) {
        return new Rest(revision, range);
      }
      Key next = Key.wrap(Arrays.copyOf(from.toByteArray(), from.size() + 1));
      return new Rest(revision, new KeyRange(next, true, range.to(), range.toInclusive()));
    }
  }

  PageTotals(StateMachine state) {
    this.state = state;
    this.counted = new WeakReference<>(state.keySpace());
  }

  /** Reads a page at the query's revision, and lets it count only if its total is not known. */
  CompletableFuture<PageReply> read(
      PageQuery query, Function<PageQuery, CompletableFuture<PageReply>> reader) {
    if (!query.counts() || query.reverse() || query.ranges().size() != 1) {
      return reader.apply(query);
    }
    KeySpace keys = state.keySpace();
    KeyRange range = query.ranges().getFirst();
    Long known = take(keys, Rest.of(query.revision(), range));
    return reader
        .apply(known == null ? query : query.withoutCount())
        .thenApply(
            reply -> {
              if (!(reply instanceof PageReply.Page page)) {
                return reply;
              }
              long total = known == null ? page.total() : known;
              if (page.hasMore()) {
                KeyRange rest = range.from(page.entries().getLast().key(), false);
                keep(keys, Rest.of(query.revision(), rest), total - page.entries().size());
              }
              return new PageReply.Page(
                  page.entries(),
                  page.hasMore(),
                  page.storeRevision(),
                  total,
                  page.currentRevision());
            });
  }

  private synchronized @Nullable Long take(KeySpace keys, Rest rest) {
    if (!counted.refersTo(keys)) {
      counted = new WeakReference<>(keys);
      totals.clear();
    }
    return totals.remove(rest);
  }

  private synchronized void keep(KeySpace keys, Rest rest, long total) {
    if (counted.refersTo(keys) && rest.range().boundBytes() <= BOUND_BYTES_MAX) {
      totals.put(rest, total);
      if (totals.size() > LISTS_MAX) {
        totals.pollFirstEntry();
      }
    }
  }
}
