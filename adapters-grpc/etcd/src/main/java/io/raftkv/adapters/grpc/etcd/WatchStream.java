package io.raftkv.adapters.grpc.etcd;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.application.edge.Admission;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream. The client's requests to create watches are answered in their order.
 * Thread-safe: requests, signals and the transport come on different threads.
 */
final class WatchStream implements StreamObserver<WatchRequest> {
  /** The id in responses that belong to no watch. */
  static final long NO_WATCH = -1;

  /** The size of events that all watches together may collect before they send them. */
  private static final int COLLECTED_BYTES_MAX = 32 << 10;

  private final ServerCallStreamObserver<WatchResponse> client;
  private final Visit visit;
  private final Heads heads;
  private final ChangeEvents events;
  private final AtomicInteger collectedBytes = new AtomicInteger();
  // Guarded by this.
  private final Map<Long, KeyWatch> watches = new HashMap<>();
  private final Queue<Creation> creations = new ArrayDeque<>();
  private long nextId;
  private boolean halfClosed;
  private boolean ended;

  /** A request to create a watch, until it is answered. */
  private static final class Creation {
    private @Nullable Heads heads; // null until the caller is known

    private final List<WatchResponse> responses = new ArrayList<>(); // the first is the answer
  }

  WatchStream(
      ServerCallStreamObserver<WatchResponse> client,
      Visit visit,
      Heads heads,
      ChangeEvents events) {
    this.client = client;
    this.visit = visit;
    this.heads = heads;
    this.events = events;
  }

  @Override
  public void onNext(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> reportProgress();
      case REQUESTUNION_NOT_SET -> {} // as in etcd
    }
  }

  private void create(WatchCreateRequest request) {
    Creation creation = new Creation();
    synchronized (this) {
      creations.add(creation);
    }
    visit.enter(
        caller -> {
          creation.heads = heads.of(caller);
          try {
            open(request, caller, creation);
          } catch (EtcdFault fault) {
            refuse(creation, reason(fault.status()));
          }
        },
        why -> refuse(creation, reason(why)));
  }

  private void open(WatchCreateRequest request, Admission.Granted caller, Creation creation) {
    KeyRange range = KeyWatch.range(request);
    if (range == null || request.getStartRevision() < 0) {
      refuse(
          creation,
          range == null ? "mvcc: watcher range is empty" : "mvcc: the start revision is negative");
      return;
    }
    KeyWatch watch = new KeyWatch(this, request, caller, range, heads, events);
    long id = request.getWatchId();
    synchronized (this) {
      if (id != 0 && watches.containsKey(id)) {
        refuse(creation, "mvcc: duplicate watch ID provided on the WatchStream");
        return;
      }
      while (id == 0 && watches.containsKey(nextId)) {
        nextId++;
      }
      watch.id(id == 0 ? nextId++ : id);
      watches.put(watch.id(), watch);
    }
    try {
      watch.open(response -> answer(creation, response));
    } catch (EtcdFault fault) {
      remove(watch);
      throw fault;
    }
  }

  /** Returns the text by which clients recognize an error in a response. */
  static String reason(Status status) {
    String code = status.getCode().name();
    StringBuilder words = new StringBuilder("rpc error: code = ");
    for (String word : code.split("_", -1)) {
      words.append(word.charAt(0)).append(word.substring(1).toLowerCase(java.util.Locale.ROOT));
    }
    return words.append(" desc = ").append(status.getDescription()).toString();
  }

  private void refuse(Creation creation, String reason) {
    answer(
        creation,
        WatchResponse.newBuilder()
            .setHeader(Objects.requireNonNullElse(creation.heads, heads).now())
            .setWatchId(NO_WATCH)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  /** Sends a response that belongs to a creation, once all earlier creations are answered. */
  private synchronized void answer(Creation creation, WatchResponse response) {
    if (!creations.contains(creation)) {
      send(response);
      return;
    }
    creation.responses.add(response);
    while (!creations.isEmpty() && !creations.peek().responses.isEmpty()) {
      creations.remove().responses.forEach(this::send);
    }
    endIfUnused();
  }

  synchronized void send(WatchResponse response) {
    if (!ended) {
      client.onNext(response);
    }
  }

  boolean isReady() {
    return client.isReady();
  }

  /**
   * Notes that a watch has collected events, or has sent them, which is a negative number of bytes.
   * Returns whether the watch should send its events now. The transport does not count collected
   * events, so there must not be many.
   */
  boolean collect(int bytes) {
    return collectedBytes.addAndGet(bytes) >= COLLECTED_BYTES_MAX;
  }

  private void cancel(long id) {
    KeyWatch watch;
    synchronized (this) {
      watch = watches.remove(id);
      if (watch != null) {
        watch.cancel();
        send(
            WatchResponse.newBuilder()
                .setHeader(watch.heads().now())
                .setWatchId(id)
                .setCanceled(true)
                .build());
      }
      endIfUnused();
    }
  }

  synchronized void remove(KeyWatch watch) {
    watches.remove(watch.id(), watch);
    endIfUnused();
  }

  /** Reports one revision for all watches; or one for each, if they are in different shards. */
  private synchronized void reportProgress() {
    List<KeyWatch> all = List.copyOf(watches.values());
    if (all.stream().map(KeyWatch::heads).distinct().count() == 1) {
      reportProgress(all, NO_WATCH);
    } else {
      all.forEach(watch -> reportProgress(List.of(watch), watch.id()));
    }
  }

  private void reportProgress(List<KeyWatch> together, long id) {
    SharedProgress progress =
        new SharedProgress(
            together.size(),
            revision ->
                send(
                    WatchResponse.newBuilder()
                        .setHeader(together.getFirst().heads().at(revision))
                        .setWatchId(id)
                        .build()));
    together.forEach(watch -> watch.report(progress));
  }

  /** Goes on with the watches that waited for the client to read. */
  void ready() {
    List<KeyWatch> all;
    synchronized (this) {
      all = List.copyOf(watches.values());
    }
    all.forEach(KeyWatch::ready);
  }

  /** Ends all watches, since the client has gone. */
  synchronized void cancel() {
    ended = true;
    watches.values().forEach(KeyWatch::cancel);
    watches.clear();
  }

  /** Ends the stream with an error, after which clients go on at another node. */
  synchronized void fail(Status why) {
    if (!ended) {
      cancel();
      client.onError(why.asRuntimeException());
    }
  }

  void lostLeader() {
    if (visit.needsLeader()) {
      fail(Faults.NO_LEADER);
    }
  }

  @Override
  public void onError(Throwable cancelled) {
    cancel();
  }

  /** Notes that the client sends nothing more. Its watches go on, as in etcd. */
  @Override
  public synchronized void onCompleted() {
    halfClosed = true;
    endIfUnused();
  }

  private void endIfUnused() {
    if (halfClosed && !ended && watches.isEmpty() && creations.isEmpty()) {
      ended = true;
      client.onCompleted();
    }
  }
}
