package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The walk along the versions of one key. It needs no lock, and reads nothing from disk. */
final class HistoryScan {
  private HistoryScan() {}

  static HistoryReply run(StateMachine state, KvRequest.History request) {
    // Checked before and after, since the versions of a key that is arriving are incomplete.
    boolean wasOwned = state.ownership().owns(request.key());
    long published = state.view().revision();
    KeySpace keys = state.keySpace();
    long floor = keys.floor();
    List<HistoryReply.Event> events = new ArrayList<>();
    VersionedValue version = keys.newest(request.key());
    while (version != null && events.size() <= request.limit()) {
      long revision = version.modRevision();
      HistoryReply.Event event =
          revision <= published && revision < request.before()
              ? event(version, state.history().at(revision), floor)
              : null;
      if (event != null) {
        events.add(event);
      }
      version = revision > floor ? version.at(revision - 1) : null;
    }
    if (!wasOwned || !state.ownership().owns(request.key())) {
      return request.refused(Refusal.MOVED);
    }
    if (keys.floor() > published) {
      return request.refused(Refusal.TIMED_OUT); // compaction has passed this view
    }
    boolean hasMore = events.size() > request.limit();
    return new HistoryReply.Events(
        hasMore ? events.subList(0, request.limit()) : events, hasMore, keys.floor(), published);
  }

  /** Returns null for a tombstone from before the history, which a transfer may have left. */
  private static HistoryReply.@Nullable Event event(
      VersionedValue version, @Nullable Changes changes, long floor) {
    if (changes != null) {
      for (KeyChange change : changes.changes()) {
        // The revision alone proves nothing: another group may have written the version.
        if (change.now() == version) {
          return event(version, change.kind(), changes.atMillis(), changes.author());
        }
      }
    }
    if (version.isTombstone()) {
      return version.modRevision() > floor ? event(version, KeyChange.Kind.DELETE, 0, null) : null;
    }
    return event(version, KeyChange.Kind.PUT, 0, null);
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
