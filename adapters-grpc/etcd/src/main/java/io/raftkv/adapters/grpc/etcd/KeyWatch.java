package io.raftkv.adapters.grpc.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Watch;
import io.raftkv.application.api.WatchQuery;
import io.raftkv.application.api.WatchSignal;
import io.raftkv.application.api.Watcher;
import io.raftkv.application.edge.Admission;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.ResponseHeader;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest.FilterType;
import io.raftkv.protocol.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a stream. It collects the changes that come in one go, and sends them in one
 * response: the history of a watch that begins in the past, or what several writers have done at
 * once.
 */
final class KeyWatch implements Watcher {
  /** The interval of reports to watches that ask for them. */
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private static final Duration NEVER = Duration.ofDays(10_000);

  /** The greatest number of requests for the progress that wait. */
  private static final int PROGRESS_MAX = 100;

  /** The size from which on a response is sent in parts, if the client knows parts. */
  private static final int WHOLE_BYTES_MAX = KvService.REQUEST_BYTES_MAX + (1 << 19);

  /** The size of events that a client which knows parts gets as the parts of one response. */
  private static final int JOINED_BYTES_MAX = 2 * WHOLE_BYTES_MAX;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final WatchStream stream;
  private final WatchCreateRequest request;
  private final Heads first;
  private final Admission.Granted caller;
  private final KeyRange range;
  private final ChangeEvents events;
  private final boolean inPast;
  private final boolean silent; // the client has filtered out all kinds of changes
  private final CompletableFuture<Watch> handle = new CompletableFuture<>();
  private final Queue<SharedProgress> progress = new ConcurrentLinkedQueue<>();
  private volatile Consumer<WatchResponse> client = _ -> {};
  private volatile Supplier<CompletableFuture<Void>> whenApplied =
      () -> CompletableFuture.completedFuture(null);
  private long id;
  // Only used by the thread of the signals.
  private final List<Event> collected = new ArrayList<>();
  private int collectedBytes;
  private long collectedTo; // the revision of the last collected event
  private boolean opened;
  private long withoutPrevious;

  KeyWatch(
      WatchStream stream,
      WatchCreateRequest request,
      Admission.Granted caller,
      KeyRange range,
      Heads first,
      ChangeEvents events) {
    this.stream = stream;
    this.request = request;
    this.caller = caller;
    this.range = range;
    this.first = first;
    this.events = events;
    this.inPast = request.getStartRevision() > 0;
    this.silent = kinds().isEmpty();
  }

  /** Returns the headers of the group that has the keys now. */
  Heads heads() {
    return first.of(caller, range);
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
    KeyRange range = Messages.range(start, request.getRangeEnd());
    return range.isEmpty() ? null : range;
  }

  /**
   * Opens the watch. Throws if the caller may not read the whole range.
   *
   * @param responses takes all responses, of which the first says that the watch was created
   */
  void open(Consumer<WatchResponse> responses) {
    KeyValueStore store = Visit.store(caller, Action.READ_KEYS, range);
    client = responses;
    whenApplied = () -> heads().ownWrites().whenApplied(store, range);
    WatchQuery query =
        new WatchQuery(
            range,
            kinds(),
            inPast ? Math.max(1, Heads.ours(request.getStartRevision())) : 0,
            0,
            false,
            request.getProgressNotify() ? PROGRESS_INTERVAL : NEVER);
    if (!inPast) {
      var _ = whenApplied.get().thenRun(() -> handle.complete(caller.watches().open(query, this)));
      return;
    }
    Key any = OwnWrites.anyKey(range);
    var _ =
        whenApplied
            .get()
            .thenCompose(
                _ -> first.current(caller, range, ReadConsistency.STALE)) // for the first header
            .thenCompose(_ -> store.getAt(any, query.startRevision() - 1, ReadConsistency.STALE))
            .thenAccept(
                before -> {
                  if (before instanceof ReadFailure.Compacted(long oldest)) { // as in etcd
                    if (request.getStartRevision() == RangeReads.EMPTY) {
                      next(new WatchSignal.Compacted(0, oldest));
                      return;
                    }
                    withoutPrevious = query.startRevision();
                  }
                  handle.complete(caller.watches().open(query, this));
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
   * Sends the progress to the client together with that of the other watches. A client that asks
   * much more often than the watch can answer gets fewer answers.
   */
  void report(SharedProgress shared) {
    if (progress.size() < PROGRESS_MAX) {
      progress.add(shared);
      then(
          watch -> {
            var _ = whenApplied.get().thenRun(watch::askProgress);
          });
    }
  }

  void ready() {
    then(Watch::ready);
  }

  void cancel() {
    then(Watch::cancel);
    leaveProgress();
  }

  private void leaveProgress() {
    for (SharedProgress shared = progress.poll(); shared != null; shared = progress.poll()) {
      shared.leave();
    }
  }

  private void then(Consumer<Watch> step) {
    var _ = handle.thenAccept(step);
  }

  @Override
  public boolean isReady() {
    return stream.isReady();
  }

  @Override
  public void next(WatchSignal signal) {
    switch (signal) {
      case WatchSignal.Opened(long revision) ->
          created(inPast ? heads().now() : heads().at(revision));
      case WatchSignal.Changed(Changes changes, var shown) -> {
        if (!silent) { // no kind at all stands for every kind in the query
          collect(changes.revision(), shown);
        }
      }
      case WatchSignal.Progress(long revision) -> progressed(revision);
      case WatchSignal.Initial _ -> throw new IllegalStateException("nobody asked for the keys");
      case WatchSignal.Ended why -> {
        pause();
        ended(why);
        leaveProgress();
        stream.remove(this);
      }
    }
  }

  private WatchResponse.Builder response(ResponseHeader header) {
    return WatchResponse.newBuilder().setHeader(header).setWatchId(id);
  }

  private void created(ResponseHeader header) {
    opened = true;
    client.accept(response(header).setCreated(true).build());
  }

  private void collect(long revision, List<KeyChange> shown) {
    int bytes = 0;
    for (KeyChange change : shown) {
      Event event = events.of(change, revision, request.getPrevKv() && revision != withoutPrevious);
      collected.add(event);
      bytes += event.getSerializedSize();
    }
    collectedBytes += bytes;
    collectedTo = revision;
    boolean isMuch = stream.collect(bytes);
    if (request.getFragment() ? collectedBytes >= JOINED_BYTES_MAX : isMuch) {
      pause();
    }
  }

  private void progressed(long revision) {
    pause();
    boolean isAsked = false;
    for (SharedProgress shared = progress.poll(); shared != null; shared = progress.poll()) {
      isAsked = true;
      shared.add(revision);
    }
    if (!isAsked && request.getProgressNotify()) {
      client.accept(response(heads().at(revision)).build());
    }
  }

  /** Sends the collected events, in parts if they are large and the client knows parts. */
  @Override
  public void pause() {
    if (collected.isEmpty()) {
      return;
    }
    ResponseHeader header = heads().at(collectedTo);
    int from = 0;
    long bytes = 0;
    for (int i = 0; request.getFragment() && i < collected.size(); i++) {
      int size = collected.get(i).getSerializedSize();
      if (i > from && bytes + size >= WHOLE_BYTES_MAX) {
        client.accept(
            response(header).addAllEvents(collected.subList(from, i)).setFragment(true).build());
        from = i;
        bytes = 0;
      }
      bytes += size;
    }
    client.accept(response(header).addAllEvents(collected.subList(from, collected.size())).build());
    collected.clear();
    stream.collect(-collectedBytes);
    collectedBytes = 0;
  }

  private void ended(WatchSignal.Ended why) {
    switch (why) {
      case WatchSignal.Compacted compacted -> {
        if (!opened) {
          created(heads().now());
        }
        client.accept(
            response(heads().bare())
                .setCanceled(true)
                .setCompactRevision(Heads.shown(compacted.oldestRevision()))
                .build());
      }
      case WatchSignal.Denied(Denial denial) -> refused(Faults.of(denial));
      // The client opens a new stream, with a new token.
      case WatchSignal.TokenExpired _ -> stream.fail(Faults.STOPPED);
      case WatchSignal.Refused(Refusal refusal) -> {
        Status status = Faults.of(refusal);
        if (status.getCode() == Status.Code.UNAVAILABLE) {
          stream.fail(status);
        } else {
          refused(status);
        }
      }
      case WatchSignal.Failed _ -> stream.fail(Faults.STOPPED);
    }
  }

  private void refused(Status why) {
    client.accept(
        WatchResponse.newBuilder()
            .setHeader(heads().now())
            .setWatchId(opened ? id : WatchStream.NO_WATCH)
            .setCreated(!opened)
            .setCanceled(true)
            .setCancelReason(WatchStream.reason(why))
            .build());
  }
}
