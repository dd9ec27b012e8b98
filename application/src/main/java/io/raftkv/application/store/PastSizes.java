package io.raftkv.application.store;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.SizesReply.Gap;
import io.raftkv.application.api.kv.SizesReply.Past;
import io.raftkv.application.api.kv.SizesReply.Place;
import io.raftkv.application.api.kv.SizesReply.Size;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import java.util.ArrayList;
import java.util.List;

/**
 * The walk for one page of the sizes of a group's old versions. It may wait for the disk: it reads
 * the history's blocks, but not the large values that they name.
 */
final class PastSizes {
  private PastSizes() {}

  static Past page(PastReads reads, KvRequest.ListSizes request, Place from) {
    PastKeys past = reads.state().past();
    HistoryReader reader = past.reader();
    long floor = reads.floor(past, List.of());
    long last = from.last() == 0 ? reads.published() : from.last();
    if (last <= floor
        || request.ranges().stream().noneMatch(range -> hasHad(reads, range, floor))) {
      return Past.none(null);
    }
    long oldest =
        from.revision() > floor ? 0 : reader.before(mark -> mark.revision() > floor).position();
    long first =
        from.last() == 0
            ? reader.history().end().position() - from.changes()
            : positionOf(from, reader);
    Gap gap = from.last() == 0 && first > oldest ? Gap.LIMIT : null;
    HistoryCursor cursor = reader.cursorAt(Math.max(oldest, first));
    KeyRanges wanted = KeyRanges.of(request.ranges());
    List<Size> sizes = new ArrayList<>();
    long keyBytes = 0;
    int examined = 0;
    for (HistoryRecord piece = cursor.next();
        piece != null && piece.to().revision() <= last;
        piece = cursor.next()) {
      List<KeyChange> changes = piece.changes().changes();
      long offset = piece.to().offset() - changes.size();
      for (KeyChange change : changes) {
        if (examined >= request.limit() || keyBytes >= SizesReply.KEY_BYTES_MAX) {
          return new Past(
              sizes,
              new Place(from.changes(), from.group(), piece.to().revision(), offset, last),
              gap);
        }
        VersionedValue old = change.before();
        if (old != null
            && piece.hasKeys()
            && change.kind() != KeyChange.Kind.TTL
            && wanted.contains(change.key())) {
          sizes.add(new Size(change.key(), old.value().size(), piece.to().revision()));
          keyBytes += change.key().size();
        }
        examined++;
        offset++;
      }
      examined += changes.isEmpty() ? 1 : 0;
    }
    return new Past(sizes, null, gap);
  }

  /** Returns whether the group has served a part of the range since the revision. */
  private static boolean hasHad(PastReads reads, KeyRange range, long revision) {
    ShardOwnership ownership = reads.state().ownership();
    return !ownership.ownedRanges().intersect(range).isEmpty()
        || !ownership.journal().after(revision, range).isEmpty();
  }

  /** Returns this replica's position of a place, which another replica may have named. */
  private static long positionOf(Place place, HistoryReader reader) {
    HistoryRecord next =
        reader.first(
            mark ->
                mark.revision() > place.revision()
                    || (mark.revision() == place.revision() && mark.offset() > place.offset()));
    if (next == null) {
      return Long.MAX_VALUE;
    }
    return next.to().revision() == place.revision()
        ? next.to().position() - (next.to().offset() - place.offset())
        : next.from().position();
  }
}
