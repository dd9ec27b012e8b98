package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The walk along the changes of one key. It may wait for the disk. */
final class HistoryScan {
  private HistoryScan() {}

  static HistoryReply run(PastReads reads, KvRequest.History request) {
    StateMachine state = reads.state();
    // Checked before and after, since the versions of a key that is arriving are incomplete.
    boolean wasOwned = state.ownership().owns(request.key());
    long published = state.view().revision();
    List<KeyRange> key = List.of(KeyRange.of(request.key()));
    PastKeys past = state.past();
    long floor = reads.floor(past, key);
    long upTo = Math.min(published, request.before() - 1);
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
    if (!wasOwned || !state.ownership().owns(request.key())) {
      return request.refused(Refusal.MOVED);
    }
    floor = reads.floor(past, key);
    if (floor > published) {
      return request.refused(Refusal.TIMED_OUT); // compaction has passed this view
    }
    boolean hasMore = events.size() > request.limit();
    return new HistoryReply.Events(
        hasMore ? events.subList(0, request.limit()) : events, hasMore, floor, published);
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
        null);
  }
}
