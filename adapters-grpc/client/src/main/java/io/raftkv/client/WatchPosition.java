package io.raftkv.client;

import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The position of a watch in the history of the store. It decides what to request next, and which
 * responses are new. Not thread-safe.
 */
final class WatchPosition {
  private final WatchQuery query;
  private long next; // the first revision that was not reported; 0 while unknown
  private String token = ""; // the position instead, while the keys are in several shards
  private boolean initial; // whether the current keys come next
  private boolean initialBegun;
  private boolean opened;
  private List<WatchEvent> unfinished = new ArrayList<>(); // from the fragments of a revision

  WatchPosition(WatchQuery query) {
    this.query = query;
    this.next = query.startRevision();
    this.initial = query.isInitial();
  }

  long next() {
    return next;
  }

  boolean isInitial() {
    return initial;
  }

  /** Returns the request for the next stream. */
  WatchRequest request() {
    initialBegun = false; // initial keys from two nodes could show two revisions
    unfinished = new ArrayList<>();
    WatchRequest.Builder request =
        WatchRequest.newBuilder()
            .setRange(Messages.range(query.range()))
            .setInitial(initial)
            .setStartRevision(initial || !token.isEmpty() ? 0 : next)
            .setAcrossShards(true)
            .setFragment(true)
            .setResumeToken(token)
            .setPrevious(query.hasPrevious())
            .setProgressIntervalMillis(Math.toIntExact(query.progressInterval().toMillis()));
    query.types().forEach(type -> request.addTypes(type(type)));
    return request.build();
  }

  /** Starts again with the current keys. */
  void restart() {
    initial = true;
    next = 0;
    token = "";
  }

  /** Returns the signal for a response, or null if the response has nothing new. */
  @Nullable WatchSignal signal(WatchResponse response) {
    for (WatchResponse.Event event : response.getChanges().getEventsList()) {
      WatchEvent.Type type = type(event.getType());
      if (type != null) {
        unfinished.add(event(type, event));
      }
    }
    if (response.getChanges().getFragment()) {
      return null;
    }
    if (response.getUpdateCase() != WatchResponse.UpdateCase.UPDATE_NOT_SET) {
      if (!token.isEmpty() || !response.getResumeToken().isEmpty()) {
        next = 0; // the last revision may be that of another shard
      }
      token = response.getResumeToken();
    }
    return switch (response.getUpdateCase()) {
      case OPENED -> opened(response.getOpened().getRevision());
      case INITIAL -> initial(response.getInitial());
      case CHANGES -> changes(response.getChanges());
      case PROGRESS -> progress(response.getProgress().getRevision());
      case UPDATE_NOT_SET -> null; // from a server that is newer than this client
    };
  }

  private @Nullable WatchSignal opened(long revision) {
    if (next == 0 && !initial) {
      next = revision + 1;
    }
    if (opened) {
      return null;
    }
    opened = true;
    return new WatchSignal.Opened(revision);
  }

  private WatchSignal initial(WatchResponse.Initial part) {
    boolean first = !initialBegun;
    initialBegun = true;
    if (part.getLast()) {
      initial = false;
      next = part.getRevision() + 1;
    }
    return new WatchSignal.Initial(
        part.getRevision(), Messages.entries(part.getKvsList()), first, part.getLast());
  }

  private @Nullable WatchSignal changes(WatchResponse.Changes changes) {
    List<WatchEvent> events = unfinished;
    unfinished = new ArrayList<>();
    if (changes.getRevision() < next) {
      return null; // was reported before
    }
    next = changes.getRevision() + 1;
    return new WatchSignal.Changes(
        changes.getRevision(),
        events,
        changes.getIndex(),
        changes.getTerm(),
        Instant.ofEpochMilli(changes.getTimestampMillis()));
  }

  private static WatchEvent event(WatchEvent.Type type, WatchResponse.Event event) {
    return new WatchEvent(
        type,
        Messages.sequence(event.getKv().getKey()),
        event.getKv().getModRevision(),
        switch (type) {
          case PUT, TTL -> Optional.of(Messages.entry(event.getKv()));
          case DELETE, EXPIRE -> Optional.empty();
        },
        event.hasPrevious() ? Optional.of(Messages.entry(event.getPrevious())) : Optional.empty(),
        event.getPreviousValueOmitted());
  }

  private @Nullable WatchSignal progress(long revision) {
    if (revision < next - 1) {
      return null; // from a node that is behind the previous one
    }
    next = revision + 1;
    return new WatchSignal.Progress(revision);
  }

  private static EventType type(WatchEvent.Type type) {
    return switch (type) {
      case PUT -> EventType.EVENT_TYPE_PUT;
      case DELETE -> EventType.EVENT_TYPE_DELETE;
      case EXPIRE -> EventType.EVENT_TYPE_EXPIRE;
      case TTL -> EventType.EVENT_TYPE_TTL;
    };
  }

  private static WatchEvent.@Nullable Type type(EventType type) {
    return switch (type) {
      case EVENT_TYPE_PUT -> WatchEvent.Type.PUT;
      case EVENT_TYPE_DELETE -> WatchEvent.Type.DELETE;
      case EVENT_TYPE_EXPIRE -> WatchEvent.Type.EXPIRE;
      case EVENT_TYPE_TTL -> WatchEvent.Type.TTL;
      case EVENT_TYPE_UNSPECIFIED, UNRECOGNIZED ->
          null; // from a server that is newer than this client
    };
  }
}
