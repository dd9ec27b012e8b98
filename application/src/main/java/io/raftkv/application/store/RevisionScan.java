package io.raftkv.application.store;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;

/** The walk for one part of a revision's changes. It may wait for the disk. */
final class RevisionScan {
  /** The most changes that one part looks at, also outside of its ranges. */
  private static final int EXAMINED_MAX = 50_000;

  private final KvRequest.ReadRevision request;
  private final KeyRanges wanted;
  private final List<KeyEntry> before = new ArrayList<>();
  private final List<KeyEntry> after = new ArrayList<>();
  private int keys;
  private long bytes;

  RevisionScan(KvRequest.ReadRevision request) {
    this.request = request;
    this.wanted = KeyRanges.of(request.ranges());
  }

  RevisionReply run(PastReads reads) {
    long published = reads.state().view().revision();
    if (request.revision() > published) {
      return new ReadFailure.NotYet(published);
    }
    PastKeys past = reads.state().past();
    long next = request.revision() > reads.floor(past, List.of()) ? collect(past.reader()) : 0;
    long floor = reads.floor(past, List.of());
    return request.revision() > floor
        ? new RevisionReply.Part(before, after, next)
        : new ReadFailure.Compacted(floor);
  }

  /** Returns the offset of the first change that was left out; 0 if there is none. */
  private long collect(HistoryReader reader) {
    long revision = request.revision();
    long from = request.offset();
    HistoryCursor cursor =
        reader.cursor(
            mark ->
                mark.revision() > revision
                    || (mark.revision() == revision && mark.offset() > from));
    HistoryRecord piece = cursor.next();
    while (piece != null && piece.hasKeys() && piece.to().revision() == revision) {
      List<KeyChange> changes = piece.changes().changes();
      long first = piece.to().offset() - changes.size();
      for (long at = Math.max(from, first); at < piece.to().offset(); at++) {
        if (at - from == EXAMINED_MAX || !add(changes.get((int) (at - first)))) {
          return at;
        }
      }
      piece = piece.to().left() == 0 ? null : cursor.next();
    }
    return 0;
  }

  /** Returns false if the part has no room for the change. */
  private boolean add(KeyChange change) {
    if (!wanted.contains(change.key())) {
      return true;
    }
    VersionedValue old = change.before();
    boolean isRemoved = change.now().isTombstone();
    bytes += change.key().size();
    bytes += old == null ? 0 : old.value().size();
    bytes += isRemoved ? 0 : change.now().value().size();
    if (keys == RevisionReply.KEYS_MAX || (keys > 0 && bytes > RevisionReply.BYTES_MAX)) {
      return false;
    }
    keys++;
    if (old != null) {
      before.add(new KeyEntry(change.key(), old));
    }
    if (!isRemoved) {
      after.add(new KeyEntry(change.key(), change.now()));
    }
    return true;
  }
}
