package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Converts watches of {@code raftkv.v1}. Reading messages throws {@link CallException}. */
final class WatchMessages {
  /** The shortest interval of progress messages. More messages would cost more than they help. */
  private static final long PROGRESS_MILLIS_LEAST = 500;

  /** The most bytes of the values before the changes, in one revision. */
  static final long PREVIOUS_BYTES_MAX = 3L << 20;

  private final KvMessages messages;

  WatchMessages(KvMessages messages) {
    this.messages = messages;
  }

  WatchQuery query(WatchRequest request) {
    long start = KvMessages.revision(request.getStartRevision());
    if (start > 0 && request.getInitial()) {
      throw CallException.invalid(
          "invalid_request", "initial shows the keys as they are now: leave out start_revision");
    }
    long progress = Integer.toUnsignedLong(request.getProgressIntervalMillis());
    return new WatchQuery(
            messages.range(request.getRange()),
            kinds(request.getTypesList()),
            start,
            0,
            request.getInitial(),
            progress == 0
                ? WatchQuery.PROGRESS_INTERVAL
                : Duration.ofMillis(Math.max(PROGRESS_MILLIS_LEAST, progress)),
            request.getResumeToken().isEmpty() ? null : token(request))
        .refusingFuture();
  }

  private ResumeToken token(WatchRequest request) {
    if (request.getStartRevision() != 0 || request.getInitial()) {
      throw CallException.invalid(
          "invalid_request", "resume_token is the start: leave out start_revision and initial");
    }
    ResumeToken token =
        ResumeTokens.parse(request.getResumeToken(), messages.range(request.getRange()));
    if (token == null) {
      throw CallException.invalid(
          "invalid_revision", "resume_token is not from a response to a watch of this range");
    }
    return token;
  }

  private static Set<KeyChange.Kind> kinds(List<EventType> types) {
    Set<KeyChange.Kind> kinds = EnumSet.noneOf(KeyChange.Kind.class);
    for (EventType type : types) {
      kinds.add(
          switch (type) {
            case EVENT_TYPE_PUT -> KeyChange.Kind.PUT;
            case EVENT_TYPE_DELETE -> KeyChange.Kind.DELETE;
            case EVENT_TYPE_EXPIRE -> KeyChange.Kind.EXPIRE;
            case EVENT_TYPE_TTL -> KeyChange.Kind.TTL;
            case EVENT_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                throw CallException.invalid(
                    "invalid_request",
                    "types has an unknown event type; leave types empty for all");
          });
    }
    return kinds;
  }

  /**
   * Returns the message for a signal.
   *
   * @param previous whether the client asked for the keys before the changes
   * @param previousRoom the bytes that the revision has left for their values
   */
  WatchResponse response(WatchSignal signal, boolean previous, long previousRoom) {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    switch (signal) {
      case WatchSignal.Opened(long revision) -> response.getOpenedBuilder().setRevision(revision);
      case WatchSignal.Progress(long revision) ->
          response.getProgressBuilder().setRevision(revision);
      case WatchSignal.Initial(long revision, List<KeyEntry> entries, boolean last) -> {
        WatchResponse.Initial.Builder initial =
            response.getInitialBuilder().setRevision(revision).setLast(last);
        entries.forEach(entry -> initial.addKvs(messages.message(entry)));
      }
      case WatchSignal.Changed(Changes of, List<KeyChange> shown, _, boolean hasMore) -> {
        WatchResponse.Changes.Builder changes =
            response
                .getChangesBuilder()
                .setRevision(of.revision())
                .setIndex(of.index())
                .setTerm(of.term())
                .setFragment(hasMore)
                .setTimestampMillis(of.atMillis());
        long room = previousRoom;
        for (KeyChange change : shown) {
          WatchResponse.Event.Builder event = event(change);
          if (previous && change.before() != null) {
            room -= addPrevious(event, change.key(), change.before(), room);
          }
          changes.addEvents(event);
        }
      }
      case WatchSignal.Ended _ -> throw new IllegalArgumentException("an end is no message");
    }
    return response.build();
  }

  /** Adds the key before the change, and returns the size of the value if there was room for it. */
  private int addPrevious(
      WatchResponse.Event.Builder event, Key key, VersionedValue before, long room) {
    int bytes = before.value().size();
    if (bytes > room) {
      event.setPrevious(messages.withoutValue(key, before)).setPreviousValueOmitted(true);
      return 0;
    }
    event.setPrevious(messages.message(key, before));
    return bytes;
  }

  private WatchResponse.Event.Builder event(KeyChange change) {
    KeyValue.Builder kv =
        change.now().isTombstone()
            ? KeyValue.newBuilder()
                .setKey(Fields.bytes(change.key()))
                .setModRevision(change.now().modRevision())
            : messages.message(change.key(), change.now());
    return WatchResponse.Event.newBuilder().setType(type(change.kind())).setKv(kv);
  }

  private static EventType type(KeyChange.Kind kind) {
    return switch (kind) {
      case PUT -> EventType.EVENT_TYPE_PUT;
      case DELETE -> EventType.EVENT_TYPE_DELETE;
      case EXPIRE -> EventType.EVENT_TYPE_EXPIRE;
      case TTL -> EventType.EVENT_TYPE_TTL;
    };
  }
}
