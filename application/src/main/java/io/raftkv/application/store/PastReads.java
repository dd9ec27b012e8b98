package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one group at earlier revisions. The key space serves recent ones at once. Older ones
 * come from the history, on a thread that may wait for the disk.
 *
 * @param retained whether the caller may read revisions that clients have compacted
 */
record PastReads(StateMachine state, Executor disk, boolean retained) {
  private static final ReadFailure MOVED = new ReadFailure.Refused(Refusal.MOVED);

  /** Returns the oldest revision at which the caller can read these keys. */
  long floor(PastKeys past, List<KeyRange> ranges) {
    return Math.max(past.floor(ranges), retained ? 0 : state.compacted());
  }

  CompletableFuture<ReadReply> get(KvRequest.Get get, long revision) {
    long published = state.view().revision();
    return read(
        get,
        List.of(KeyRange.of(get.key())),
        revision,
        published,
        keys -> {
          VersionedValue newest = keys.keySpace().newest(get.key());
          return ReplicatedStore.replyOf(newest == null ? null : newest.at(revision), published);
        },
        past -> ReplicatedStore.replyOf(past.get(get.key(), revision), published));
  }

  CompletableFuture<PageReply> scan(PageQuery query, long revision) {
    long published = state.view().revision();
    return read(
        new KvRequest.Scan(query),
        query.ranges(),
        revision,
        published,
        keys -> PageScan.read(keys, query, revision, published),
        past -> PageScan.read(past, query, revision, published));
  }

  private <R> CompletableFuture<R> read(
      KvRequest.Read<R> request,
      List<KeyRange> ranges,
      long revision,
      long published,
      Function<KeyCounter, R> recent,
      Function<PastKeys, R> older) {
    if (revision > published) {
      return CompletableFuture.completedFuture(
          request.failed(
              state.ownership().owns(ranges) ? new ReadFailure.NotYet(published) : MOVED));
    }
    KeyCounter keys = state.counter();
    R cached = keys.keySpace().floor() <= revision ? recent.apply(keys) : null;
    PastKeys past = state.past();
    ReadFailure refused = failure(past, ranges, revision);
    if (refused != null) {
      return CompletableFuture.completedFuture(request.failed(refused));
    }
    if (cached != null && keys.keySpace().floor() <= revision) {
      return CompletableFuture.completedFuture(cached);
    }
    return fromHistory(() -> older.apply(past), request::failed)
        .thenApply(
            reply -> {
              ReadFailure why = failure(past, ranges, revision);
              return why == null ? reply : request.failed(why);
            });
  }

  private @Nullable ReadFailure failure(PastKeys past, List<KeyRange> ranges, long revision) {
    long floor = floor(past, ranges);
    if (!state.ownership().owns(ranges)) {
      return MOVED;
    }
    return revision < floor ? new ReadFailure.Compacted(floor) : null;
  }

  /** Runs a read of the history on the disk's threads, and turns damage into a reply. */
  <R> CompletableFuture<R> fromHistory(Supplier<R> read, Function<ReadFailure, R> failed) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return read.get();
          } catch (DamagedHistoryException e) {
            return failed.apply(
                e.isPassing()
                    ? new ReadFailure.Refused(Refusal.OVERLOADED)
                    : new ReadFailure.Damaged(e.firstRevision(), e.lastRevision()));
          }
        },
        disk);
  }
}
