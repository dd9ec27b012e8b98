package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The walk along the changes of one key. It may wait for the disk. */
final class HistoryScan {
  private HistoryScan() {}

  static HistoryReply run(PastReads reads, KvRequest.History request) {
    List<KeyRange> key = List.of(KeyRange.of(request.key()));
    // Checked before and after, since the versions of a key that is arriving are incomplete.
    boolean wasOwned = reads.serves(key);
    long published = reads.published();
    PastKeys past = reads.state().past();
    long floor = reads.floor(past, key);
    long upTo = Math.min(Math.min(published, reads.last()), request.before() - 1);
    List<HistoryReply.Event> events = new ArrayList<>();
    past.reader()
        .visitBack(
            key,
            Math.max(floor - 1, past.reader().history().floor()),
            upTo,
            piece -> {
              Changes changes = piece.changes();
              KeyChange change = changes.changes().getFirst();
              events.add(event(change.now(), change.kind(), changes.atMillis(), changes.author()));
              return events.size() <= request.limit();
            });
    floor = reads.floor(past, key);
    VersionedValue oldest = events.size() > request.limit() ? null : past.get(request.key(), floor);
    if (oldest != null
        && oldest.modRevision() <= (events.isEmpty() ? upTo : events.getLast().revision() - 1)) {
      events.add(event(oldest, KeyChange.Kind.PUT, 0, null));
    }
    if (!wasOwned || !reads.serves(key)) {
      return request.refused(Refusal.MOVED);
    }
    floor = reads.floor(past, key);
    if (floor == PastReads.NOTHING) {
      return new ReadFailure.Compacted(floor);
    }
    if (floor > published) {
      return request.refused(Refusal.TIMED_OUT); // compaction has passed this view
    }
    boolean hasMore = events.size() > request.limit();
    return new HistoryReply.Events(
        hasMore ? events.subList(0, request.limit()) : events,
        hasMore,
        floor,
        published,
        reads.arrivalAt(floor, past, key));
  }

  private static HistoryReply.Event event(
      VersionedValue version, KeyChange.Kind kind, long atMillis, @Nullable UUID author) {
    Value value = version.isTombstone() ? null : version.value();
    int size = value == null ? 0 : value.size();
    boolean isShown = size <= HistoryReply.VALUE_BYTES_MAX && !(value instanceof StoredValue);
    return new HistoryReply.Event(
        version.modRevision(),
        atMillis,
        kind,
        version.version(),
        size,
        isShown ? value : null,
        author,
        null,
        null);
  }
}
