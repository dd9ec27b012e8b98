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
import java.util.List;

/** The walk for one part of a revision's changes. It may wait for the disk. */
final class RevisionScan {
  /** The most changes that one part looks at, also outside of its ranges. */
  private static final int EXAMINED_MAX = 50_000;

  private final KvRequest.ReadRevision request;
  private final KeyRanges wanted;
  private final PartBuilder part = new PartBuilder();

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
    return request.revision() > floor ? part.take(next) : new ReadFailure.Compacted(floor);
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
        KeyChange change = changes.get((int) (at - first));
        if (at - from == EXAMINED_MAX || (wanted.contains(change.key()) && !part.add(change))) {
          return at;
        }
      }
      piece = piece.to().left() == 0 ? null : cursor.next();
    }
    return 0;
  }
}
