package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.Arrival;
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
import io.raftkv.domain.ownership.TransferJournal;
import io.raftkv.domain.state.StateMachine;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one group at earlier revisions. The key space serves recent ones at once. Older ones
 * come from the history, on a thread that may wait for the disk.
 *
 * @param retained whether the caller may read revisions that clients have compacted
 * @param release the transfer by which the keys have left this group; null if it serves them
 * @param last the last revision at which the group served the keys
 */
record PastReads(
    StateMachine state, Executor disk, boolean retained, @Nullable Arrival release, long last) {
  private static final ReadFailure MOVED = new ReadFailure.Refused(Refusal.MOVED);

  /** The floor of released keys of which nothing can be read. */
  static final long NOTHING = Long.MAX_VALUE;

  PastReads(StateMachine state, Executor disk, boolean retained) {
    this(state, disk, retained, null, Long.MAX_VALUE);
  }

  /** Returns the reads of the keys before a transfer; null unless this group has released them. */
  static @Nullable PastReads before(Arrival arrival, StateMachine state, Executor disk) {
    TransferJournal.Entry left = state.ownership().journal().find(arrival.transfer(), false);
    return left == null || left.revision() > state.view().revision()
        ? null
        : new PastReads(state, disk, arrival.retained(), arrival, left.revision() - 1);
  }

  boolean serves(List<KeyRange> ranges) {
    return release != null || state.ownership().owns(ranges);
  }

  /** Returns the revision of the group that serves the keys now. */
  long published() {
    return release == null ? state.view().revision() : release.storeRevision();
  }

  /**
   * Returns the oldest revision at which the caller can read these keys. For released keys, this
   * may wait for the disk.
   */
  long floor(PastKeys past, List<KeyRange> ranges) {
    long kept = groupFloor(past);
    TransferJournal.Entry came = lastTransfer(kept, ranges);
    long floor = came == null ? kept : came.revision();
    return floor > last ? NOTHING : floor;
  }

  private long groupFloor(PastKeys past) {
    long floor = Math.max(past.floor(List.of()), retained ? 0 : state.compacted());
    if (release == null) {
      return floor;
    }
    long byTime = release.oldestMillis() == 0 ? 0 : past.revisionAt(release.oldestMillis());
    return Math.max(floor, Math.max(release.oldestRevision(), byTime));
  }

  private TransferJournal.@Nullable Entry lastTransfer(long after, List<KeyRange> ranges) {
    return ranges.stream()
        .flatMap(range -> state.ownership().journal().after(after, range).stream())
        .filter(entry -> entry.revision() <= last)
        .max(Comparator.comparingLong(TransferJournal.Entry::revision))
        .orElse(null);
  }

  /**
   * Returns the transfer that is the only reason for this floor, or null. May wait for the disk.
   */
  @Nullable Arrival arrivalAt(long floor, PastKeys past, List<KeyRange> ranges) {
    long kept = groupFloor(past);
    TransferJournal.Entry came = lastTransfer(kept, ranges);
    if (came == null || !came.incoming() || came.revision() != floor) {
      return null;
    }
    // A new shard goes on with the revisions of its source.
    boolean isMerge = came.transfer().back();
    long millis = isMerge && kept > 0 ? past.reachedMillis(kept) : 0;
    return new Arrival(
        came.transfer(),
        came.range(),
        retained,
        isMerge ? 0 : kept,
        Math.max(millis, release == null ? 0 : release.oldestMillis()),
        published());
  }

  /** Reads released keys. They have not changed between their release and their arrival. */
  <R> CompletableFuture<R> readReleased(KvRequest.Read<R> request) {
    return fromHistory(() -> readReleased(request, state.past()), request::failed)
        .thenCompose(reply -> withOldestTime(request, reply));
  }

  private <R> R readReleased(KvRequest.Read<R> request, PastKeys past) {
    LongUnaryOperator own =
        named ->
            Math.min(last, request.atMillis() == 0 ? named : past.revisionAt(request.atMillis()));
    return switch (request) {
      case KvRequest.History history -> request.replyOf(history, HistoryScan.run(this, history));
      case KvRequest.ListChanges _, KvRequest.ReadRevision _, KvRequest.ListSizes _ ->
          request.failed(MOVED); // each group lists only its own
      case KvRequest.Get get -> {
        long revision = own.applyAsLong(get.revision());
        yield request.replyOf(
            get,
            checked(
                get,
                past,
                List.of(KeyRange.of(get.key())),
                revision,
                _ -> ReplicatedStore.replyOf(past.get(get.key(), revision), published())));
      }
      case KvRequest.Scan scan -> {
        long revision = own.applyAsLong(scan.query().revision());
        yield request.replyOf(
            scan,
            checked(
                scan,
                past,
                scan.query().ranges(),
                revision,
                _ -> PageScan.read(past, scan.query(), revision, published())));
      }
    };
  }

  /** Tells a read at a time that is no longer kept which time it can read. */
  <R> CompletableFuture<R> withOldestTime(KvRequest.Read<R> request, R reply) {
    return request.atMillis() != 0
            && reply instanceof ReadFailure.Compacted(long oldest, var arrival)
        ? fromHistory(
            () ->
                request.failed(
                    new ReadFailure.TimeCompacted(
                        state.past().reachedMillis(oldest), oldest, arrival)),
            request::failed)
        : CompletableFuture.completedFuture(reply);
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
        past -> PageScan.read(past.expecting(query.limit()), query, revision, published));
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
    boolean mayHaveArrived =
        refused instanceof ReadFailure.Compacted(long oldest, _) && oldest > groupFloor(past);
    if (refused != null && !mayHaveArrived) {
      return CompletableFuture.completedFuture(request.failed(refused));
    }
    if (refused == null && cached != null && keys.keySpace().floor() <= revision) {
      return CompletableFuture.completedFuture(cached);
    }
    return fromHistory(() -> checked(request, past, ranges, revision, older), request::failed);
  }

  /** Reads the history, which must have the revision both before and afterwards. */
  private <R> R checked(
      KvRequest.Read<R> request,
      PastKeys past,
      List<KeyRange> ranges,
      long revision,
      Function<PastKeys, R> read) {
    ReadFailure why = failure(past, ranges, revision);
    if (why == null) {
      R reply = read.apply(past);
      why = failure(past, ranges, revision);
      if (why == null) {
        return reply;
      }
    }
    return request.failed(
        why instanceof ReadFailure.Compacted(long oldest, _)
            ? new ReadFailure.Compacted(oldest, arrivalAt(oldest, past, ranges))
            : why);
  }

  private @Nullable ReadFailure failure(PastKeys past, List<KeyRange> ranges, long revision) {
    long floor = floor(past, ranges);
    if (!serves(ranges)) {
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
