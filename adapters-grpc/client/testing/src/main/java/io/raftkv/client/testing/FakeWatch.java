package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A watch of the fake store, which sends only what its client has room for. Requires the lock of
 * {@link FakeServices}.
 */
final class FakeWatch {
  private static final int INITIAL_PER_RESPONSE = 100;
  private static final long PROGRESS_MILLIS_DEFAULT = 10_000;

  private final FakeKeys keys;
  private final WatchRequest request;
  private final ServerCallStreamObserver<WatchResponse> client;
  private final long progressNanos;
  private long next;
  private List<ByteString> initial = List.of();
  private long initialRevision;
  private boolean initialSent = true;
  private long sentAt;
  private boolean ended;

  FakeWatch(FakeKeys keys, WatchRequest request, ServerCallStreamObserver<WatchResponse> client) {
    this.keys = keys;
    this.request = request;
    this.client = client;
    int progress = request.getProgressIntervalMillis();
    this.progressNanos =
        TimeUnit.MILLISECONDS.toNanos(progress == 0 ? PROGRESS_MILLIS_DEFAULT : progress);
  }

  /**
   * Opens the watch.
   *
   * @throws FakeRefusal if the request is invalid, or the history that it needs is gone
   */
  void open() {
    if (request.getStartRevision() > 0 && request.getInitial()) {
      throw FakeRefusal.invalid("invalid_request", "leave out start_revision");
    }
    FakeKeys.contains(request.getRange(), ByteString.EMPTY); // refuses a missing range
    next = request.getStartRevision() == 0 ? keys.revision() + 1 : request.getStartRevision();
    if (next <= keys.floor()) {
      throw FakeRefusal.watchCompacted(next, keys.floor() + 1);
    }
    send(WatchResponse.newBuilder().setOpened(opened()).build());
    if (request.getInitial()) {
      initialSent = false;
      initialRevision = keys.revision();
      initial = keys.keysIn(request.getRange(), false);
    }
    sendPending();
  }

  private WatchResponse.Opened opened() {
    return WatchResponse.Opened.newBuilder().setRevision(next - 1).build();
  }

  private void send(WatchResponse response) {
    sentAt = System.nanoTime();
    client.onNext(response);
  }

  /** Sends all pending changes that the client has room for. */
  void sendPending() {
    try {
      while (!ended && !initialSent && client.isReady()) {
        sendInitial();
      }
      while (!ended && initialSent && next <= keys.revision() && client.isReady()) {
        WatchResponse.Changes all = keys.changes(next);
        WatchResponse.Changes.Builder shown = all.toBuilder().clearEvents();
        for (WatchResponse.Event event : all.getEventsList()) {
          boolean wanted =
              request.getTypesCount() == 0 || request.getTypesList().contains(event.getType());
          if (wanted && FakeKeys.contains(request.getRange(), event.getKv().getKey())) {
            shown.addEvents(
                request.getPrevious() ? event : event.toBuilder().clearPrevious().build());
          }
        }
        next++;
        if (shown.getEventsCount() > 0) {
          send(WatchResponse.newBuilder().setChanges(shown).build());
        }
      }
    } catch (FakeRefusal failure) {
      end(failure.exception());
    }
  }

  private void sendInitial() {
    if (initialRevision < keys.floor()) {
      throw FakeRefusal.watchCompacted(0, keys.floor() + 1);
    }
    int count = Math.min(INITIAL_PER_RESPONSE, initial.size());
    WatchResponse.Initial.Builder part =
        WatchResponse.Initial.newBuilder()
            .setRevision(initialRevision)
            .setLast(count == initial.size());
    for (ByteString key : initial.subList(0, count)) {
      KeyValue kv = keys.read(key, initialRevision, true);
      if (kv != null) {
        part.addKvs(kv);
      }
    }
    initial = initial.subList(count, initial.size());
    initialSent = part.getLast();
    send(WatchResponse.newBuilder().setInitial(part).build());
  }

  /** Reports progress if nothing was sent for a whole interval. */
  void tick() {
    boolean quiet = System.nanoTime() - sentAt >= progressNanos;
    if (!ended && quiet && initialSent && next > keys.revision() && client.isReady()) {
      send(
          WatchResponse.newBuilder()
              .setProgress(WatchResponse.Progress.newBuilder().setRevision(keys.revision()))
              .build());
    }
  }

  void end(Throwable why) {
    if (!ended) {
      ended = true;
      client.onError(why);
    }
  }

  /** Ends the watch, because the client has gone. */
  void clientLeft() {
    ended = true;
  }

  boolean hasEnded() {
    return ended;
  }
}
