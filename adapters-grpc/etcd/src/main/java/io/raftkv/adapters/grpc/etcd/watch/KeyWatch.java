package io.raftkv.adapters.grpc.etcd.watch;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ReadYourWrites;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.kv.RangeReads;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.adapters.grpc.server.JoinedEvents;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.budget.WatchBuffer;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.ResponseHeader;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest.FilterType;
import io.raftkv.protocol.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watch on a stream of etcd's Watch service. It collects the changes that arrive together, and
 * sends them in one response: the history of a watch that begins in the past, or concurrent writes.
 */
final class KeyWatch implements Watcher {

  private static final Duration NEVER = Duration.ofDays(10_000);

  /** The size of events that all watches of a stream may collect before they send them. */
  private static final int COLLECTED_BYTES_MAX = 32 << 10;

  /** The size from which a response is fragmented, if the client accepts fragments. */
  private static final int WHOLE_BYTES_MAX = EtcdOptions.REQUEST_BYTES_MAX + (1 << 19);

  /**
   * The size of events that a client which accepts fragments gets as the fragments of one response.
   */
  private static final int JOINED_BYTES_MAX = 2 * WHOLE_BYTES_MAX;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final EtcdWatchStream stream;
  private final EtcdWatchStream.Reply reply;
  private final WatchCreateRequest request;
  private final KeyValueStore store;
  private final ResponseHeaders first;
  private final Admission.Granted caller;
  private final KeyRange range;
  private final ChangeEvents events;
  private final boolean inPast;
  private final boolean silent; // the client has filtered out all kinds of changes
  private final CompletableFuture<Watch> handle = new CompletableFuture<>();
  private long id;
  // Guarded by the stream.
  private long sent; // the revision after which the client would resume
  private boolean wantsOwnProgress;
  private boolean hasSentEvents;
  // Only used by the thread of the signals.
  private final List<Event> collected = new ArrayList<>();
  private int collectedBytes;
  private long collectedTo; // the revision of the last collected event
  private boolean isWithinRevision; // whether more events of that revision follow
  private @Nullable JoinedEvents<Event> joined;
  private boolean opened;
  private long withoutPrevious;

  /** Creates a watch that is not open yet. Throws if the caller may not read the whole range. */
  KeyWatch(
      EtcdWatchStream stream,
      EtcdWatchStream.Reply reply,
      WatchCreateRequest request,
      Admission.Granted caller,
      KeyRange range,
      ResponseHeaders first,
      ChangeEvents events) {
    this.stream = stream;
    this.reply = reply;
    this.request = request;
    this.store = CallContext.store(caller, Action.READ_KEYS, range);
    this.caller = caller;
    this.range = range;
    this.first = first;
    this.events = events;
    this.inPast = request.getStartRevision() > 0;
    this.silent = kinds().isEmpty();
  }

  /** Returns the headers of the group that has the keys now. */
  ResponseHeaders responseHeaders() {
    return first.of(caller, range);
  }

  /** Returns the group that has the keys now, as {@link CallerShards#groupOf} does. */
  long group() {
    return caller.callerShards().groupOf(range);
  }

  EtcdWatchStream.Reply reply() {
    return reply;
  }

  long sent() {
    return sent;
  }

  void sent(long revision, boolean hasEvents) {
    sent = Math.max(sent, revision);
    hasSentEvents |= hasEvents;
  }

  /** Requests a notification if the client wants them, and got no event since the last call. */
  void notifyIfIdle() {
    if (request.getProgressNotify() && !hasSentEvents && handle.isDone()) {
      requestProgress(false);
    }
    hasSentEvents = false;
  }

  /** Sets the id, before the watch opens. */
  void id(long chosen) {
    id = chosen;
  }

  long id() {
    return id;
  }

  /** Returns the range of a request; null if it is empty. No key at all stands for the first. */
  static @Nullable KeyRange range(WatchCreateRequest request) {
    ByteString start = request.getKey().isEmpty() ? ZERO : request.getKey();
    KeyRange range = EtcdMessages.range(start, request.getRangeEnd());
    return range.isEmpty() ? null : range;
  }

  private CompletableFuture<Void> whenApplied() {
    return responseHeaders().readYourWrites().whenApplied(store, range);
  }

  /** Opens the watch. Its first response says that it was created. */
  void open(WatchBuffer buffer, Duration progressInterval) {
    WatchQuery query =
        new WatchQuery(
            range,
            kinds(),
            inPast ? Math.max(1, ResponseHeaders.fromEtcd(request.getStartRevision())) : 0,
            0,
            false,
            request.getProgressNotify() ? progressInterval : NEVER,
            null,
            caller.callerShards().map().live().isEmpty(),
            false);
    var _ =
        whenApplied()
            .thenCompose(_ -> inPast ? checkStart(query) : CompletableFuture.completedFuture(true))
            .thenAccept(
                mayOpen -> {
                  if (mayOpen) {
                    handle.complete(
                        buffer
                            .usedBy(caller.caller())
                            .open(caller.watches(), query, request.getPrevKv(), this));
                  }
                })
            .exceptionally(
                error -> { // all later requests of the stream would wait for the response
                  stream.fail(InternalErrors.statusOf(error));
                  return null;
                });
  }

  /** Returns whether the watch can begin at its start revision. If not, it has ended. */
  private CompletableFuture<Boolean> checkStart(WatchQuery query) {
    // The first header needs the current revision.
    return first
        .tryCatchUp()
        .thenCompose(
            _ -> first.current(caller, range, ReadConsistency.STALE)) // even without a quorum
        .thenCompose(_ -> first.current(caller, range, ReadConsistency.LINEARIZABLE))
        .thenCompose(_ -> checkRevisionBefore(query));
  }

  private CompletableFuture<Boolean> checkRevisionBefore(WatchQuery query) {
    if (!request.getPrevKv() && request.getStartRevision() != RangeReads.EMPTY) {
      return CompletableFuture.completedFuture(true); // a read of the past may need the disk
    }
    return store
        .getAt(ReadYourWrites.anyKey(range), query.startRevision() - 1, ReadConsistency.STALE)
        .thenApply(
            before -> {
              if (before instanceof ReadFailure.Compacted(long oldest, _)) { // as in etcd
                if (request.getStartRevision() == RangeReads.EMPTY) {
                  next(new WatchSignal.Compacted(0, oldest));
                  return false;
                }
                withoutPrevious = query.startRevision();
              }
              return true;
            });
  }

  private Set<KeyChange.Kind> kinds() {
    Set<KeyChange.Kind> kinds = EnumSet.allOf(KeyChange.Kind.class);
    if (request.getFiltersList().contains(FilterType.NOPUT)) {
      kinds.remove(KeyChange.Kind.PUT);
      kinds.remove(KeyChange.Kind.TTL);
    }
    if (request.getFiltersList().contains(FilterType.NODELETE)) {
      kinds.remove(KeyChange.Kind.DELETE);
      kinds.remove(KeyChange.Kind.EXPIRE);
    }
    return kinds;
  }

  /**
   * Requests a progress report.
   *
   * @param awaitsWrites whether to wait first for the writes that this node has acknowledged
   */
  void requestProgress(boolean awaitsWrites) {
    if (awaitsWrites) {
      var _ = whenApplied().thenRun(() -> then(Watch::requestProgress));
    } else {
      then(Watch::requestProgress);
    }
  }

  /** Notes that the next progress is to be sent with the id of this watch. */
  void wantOwnProgress() {
    wantsOwnProgress = true;
  }

  /** Returns whether {@link #wantOwnProgress} was called since the last call of this method. */
  boolean takeOwnProgress() {
    boolean wants = wantsOwnProgress;
    wantsOwnProgress = false;
    return wants;
  }

  void sendProgress(long revision) {
    stream.send(this, response(responseHeaders().at(revision)).build(), revision);
  }

  void ready() {
    then(Watch::ready);
  }

  void cancel() {
    then(Watch::cancel);
  }

  private void then(Consumer<Watch> step) {
    var _ = handle.thenAccept(step);
  }

  @Override
  public boolean isReady() {
    return stream.isReady(this);
  }

  @Override
  public void next(WatchSignal signal) {
    switch (signal) {
      case WatchSignal.Opened(long revision) ->
          created(inPast ? responseHeaders().now() : responseHeaders().at(revision), revision);
      case WatchSignal.Changed(Changes changes, var shown, _, boolean hasMore) -> {
        if (!silent) { // no kind at all stands for every kind in the query
          take(changes.revision(), shown, hasMore);
        }
      }
      case WatchSignal.Progress(long revision) -> {
        flush();
        stream.progressed(this, revision, request.getProgressNotify());
      }
      case WatchSignal.Initial _ -> throw new IllegalStateException("nobody asked for the keys");
      case WatchSignal.Ended why -> {
        flush();
        joined = null;
        ended(why);
        stream.remove(this);
      }
    }
  }

  private WatchResponse.Builder response(ResponseHeader header) {
    return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
  }

  private void created(ResponseHeader header, long revision) {
    opened = true;
    stream.send(this, response(header).setCreated(true).build(), revision);
  }

  @Override
  public boolean joinsParts() {
    return !request.getFragment();
  }

  @Override
  public long joinedBytes() {
    return joined == null ? 0 : joined.bytes();
  }

  private void take(long revision, List<KeyChange> shown, boolean hasMore) {
    if (!hasMore && !isWithinRevision) {
      collect(revision, shown);
      return;
    }
    flush(); // whole revisions arrive even if the watch ends within this one
    isWithinRevision = hasMore;
    if (request.getFragment()) {
      collect(revision, shown);
      flush();
      return;
    }
    JoinedEvents<Event> all = joined == null ? new JoinedEvents<>() : joined;
    shown.forEach(change -> all.add(event(change, revision)));
    joined = hasMore ? all : null;
    if (!hasMore) {
      WatchResponse.Builder whole =
          response(responseHeaders().at(revision))
              .addAllEvents(all.first())
              .setUnknownFields(all.rest(WatchResponse.EVENTS_FIELD_NUMBER));
      stream.send(this, whole.build(), revision);
    }
  }

  private Event event(KeyChange change, long revision) {
    return events.of(change, revision, request.getPrevKv() && revision != withoutPrevious);
  }

  private void collect(long revision, List<KeyChange> shown) {
    int bytes = 0;
    for (KeyChange change : shown) {
      Event event = event(change, revision);
      collected.add(event);
      bytes += event.getSerializedSize();
    }
    collectedBytes += bytes;
    collectedTo = revision;
    if (stream.collect(bytes) >= (request.getFragment() ? JOINED_BYTES_MAX : COLLECTED_BYTES_MAX)) {
      flush();
    }
  }

  @Override
  public void pause() {
    flush();
    stream.paused(this);
  }

  /**
   * Sends the collected events, in fragments if they are large and the client accepts fragments.
   */
  private void flush() {
    if (collected.isEmpty()) {
      return;
    }
    int from = 0;
    long bytes = 0;
    for (int i = 0; request.getFragment() && i < collected.size(); i++) {
      int size = collected.get(i).getSerializedSize();
      if (i > from && bytes + size >= WHOLE_BYTES_MAX) {
        sendEvents(from, i);
        from = i;
        bytes = 0;
      }
      bytes += size;
    }
    sendEvents(from, collected.size());
    collected.clear();
    stream.collect(-collectedBytes);
    collectedBytes = 0;
  }

  /**
   * Sends events under the revision of the last collected one, even if the store is further.
   * Clients, etcd's grpc-proxy among them, take the header for the position of the watch.
   */
  private void sendEvents(int from, int to) {
    WatchResponse.Builder response =
        response(responseHeaders().at(collectedTo))
            .setFragment(to < collected.size() || isWithinRevision)
            .addAllEvents(collected.subList(from, to));
    stream.send(this, response.build(), collectedTo);
  }

  private void sendEnd(WatchResponse response) {
    stream.send(this, response, 0);
  }

  private void ended(WatchSignal.Ended why) {
    switch (why) {
      case WatchSignal.Compacted compacted -> {
        if (!opened) {
          created(responseHeaders().now(), 0);
        }
        sendEnd(
            response(responseHeaders().bare())
                .setCanceled(true)
                .setCompactRevision(ResponseHeaders.toEtcd(compacted.oldestRevision()))
                .build());
      }
      case WatchSignal.Damaged(long from, long to) ->
          refused(EtcdErrors.of(new ReadFailure.Damaged(from, to)));
      case WatchSignal.Denied(Denial denial) -> refused(EtcdErrors.of(denial));
      // The client opens a new stream, with a new token.
      case WatchSignal.TokenExpired _ -> stream.fail(EtcdErrors.STOPPED);
      case WatchSignal.Refused(Refusal refusal) -> {
        Status status = EtcdErrors.of(refusal);
        if (status.getCode() == Status.Code.UNAVAILABLE) {
          stream.fail(status);
        } else {
          refused(status);
        }
      }
      case WatchSignal.Failed _ -> stream.fail(EtcdErrors.STOPPED);
    }
  }

  private void refused(Status why) {
    sendEnd(
        WatchResponse.newBuilder()
            .setHeader(responseHeaders().now())
            .setWatchId(opened ? id : EtcdWatchStream.NO_WATCH)
            .setCreated(!opened)
            .setCanceled(true)
            .setCancelReason(EtcdWatchStream.reason(why))
            .build());
  }
}
