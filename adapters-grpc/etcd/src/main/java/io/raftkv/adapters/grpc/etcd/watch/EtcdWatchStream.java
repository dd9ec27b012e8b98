package io.raftkv.adapters.grpc.etcd.watch;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.budget.WatchBuffer;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One stream of etcd's Watch service, with its watches. The client's requests to create and cancel
 * watches are answered in their order. Thread-safe: requests, signals and the transport come on
 * different threads.
 */
final class EtcdWatchStream implements StreamObserver<WatchRequest> {
  /** The id in responses that belong to no watch. */
  static final long NO_WATCH = -1;

  /**
   * The number of requests without a response, or with one that the client has not read, at which
   * the stream reads no more of them.
   */
  private static final int OPEN_REQUESTS_MAX = 1024;

  /** The same for requests without a response alone. Other clients wait behind them for threads. */
  private static final int UNANSWERED_MAX = 32;

  /**
   * The number of watches from which a stream may send ahead of its client. One write fills the
   * transport of such a stream, and to resume a watch costs more than to send its event.
   */
  private static final int MANY_WATCHES = 32;

  /**
   * The events in a response that allow the same. A watch that catches up would otherwise pause
   * after each.
   */
  private static final int MANY_EVENTS = 32;

  /** The interval at which the store checks its watches. Faster notifications need a timer. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private final ServerCallStreamObserver<WatchResponse> client;
  private final WatchBuffer buffer;
  private final CallContext callContext;
  private final ResponseHeaders responseHeaders;
  private final ChangeEvents events;
  private final Duration progressInterval;
  private final AtomicInteger collectedBytes = new AtomicInteger();
  private volatile boolean maySendAhead; // written under the lock of this

  /**
   * The id of the watch that has sent a fragment, but not the last one. etcd's client joins the
   * fragments of a stream in one place, so all other responses wait. Written under the lock of
   * this.
   */
  private volatile @Nullable Long fragmenting;

  // Guarded by this.
  private final List<WatchResponse> afterFragments = new ArrayList<>();
  private final Map<Long, KeyWatch> watches = new HashMap<>();
  private final Queue<Reply> replies = new ArrayDeque<>();
  private final StreamProgress progress = new StreamProgress(watches.values(), this::send);
  private final SequencedSet<KeyWatch> waiting = new LinkedHashSet<>(); // for the client to read
  private @Nullable KeyWatch
      resumed; // the watch that was taken from the waiting ones, until it pauses
  private int unreadReplies;
  private boolean wantsRequest = true;
  private long nextId;
  private boolean halfClosed;
  private boolean ended;

  /** The slot of a request in the order of responses. */
  static final class Reply {
    private final List<WatchResponse> responses =
        new ArrayList<>(); // the first one responds to the request
    private @Nullable KeyWatch watch; // the one that the request has created
    private volatile boolean isSent;
  }

  EtcdWatchStream(
      ServerCallStreamObserver<WatchResponse> client,
      WatchBuffer buffer,
      CallContext callContext,
      ResponseHeaders responseHeaders,
      ChangeEvents events,
      Duration progressInterval) {
    this.progressInterval = progressInterval;
    this.client = client;
    this.buffer = buffer;
    this.callContext = callContext;
    this.responseHeaders = responseHeaders;
    this.events = events;
  }

  /** Begins to read requests. */
  synchronized void start() {
    client.disableAutoRequest();
    readRequest();
    if (progressInterval.compareTo(CHECK_INTERVAL) < 0) {
      notifyIdleWatches();
    }
  }

  private synchronized void notifyIdleWatches() {
    if (ended) {
      return;
    }
    if (client.isReady() && fragmenting == null) {
      List.copyOf(watches.values()).forEach(KeyWatch::notifyIfIdle);
    }
    Scheduler scheduler = callContext.scheduler();
    scheduler.delayed(progressInterval, scheduler.pool()).execute(this::notifyIdleWatches);
  }

  @Override
  public void onNext(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> requestProgress();
      case REQUESTUNION_NOT_SET -> handled(); // as in etcd
    }
  }

  /** Allows the next request. It may refer to the watch that this one has created. */
  private synchronized void handled() {
    wantsRequest = true;
    proceed();
  }

  /** Does what has waited for the client, for a response, or for a watch. */
  private void proceed() {
    if (ended) {
      return;
    }
    if (client.isReady() && fragmenting == null) {
      unreadReplies = 0;
      progress.begin();
    }
    // One at a time: all at once would find the client busy again, and cost their number squared.
    if (resumed == null && !waiting.isEmpty() && hasRoom()) {
      KeyWatch next = fragmenting == null ? waiting.getFirst() : watches.get(fragmenting);
      if (next != null && waiting.remove(next)) {
        resumed = next;
        next.ready();
      }
    }
    readRequest();
    if (halfClosed && !ended && watches.isEmpty() && replies.isEmpty()) {
      ended = true;
      client.onCompleted();
    }
  }

  private boolean hasRoom() {
    return maySendAhead || client.isReady();
  }

  private void readRequest() {
    if (wantsRequest
        && replies.size() < UNANSWERED_MAX
        && replies.size() + unreadReplies < OPEN_REQUESTS_MAX) {
      wantsRequest = false;
      client.request(1);
    }
  }

  private synchronized Reply nextReply() {
    Reply reply = new Reply();
    replies.add(reply);
    return reply;
  }

  private void create(WatchCreateRequest request) {
    Reply reply = nextReply();
    callContext.enter(
        caller -> {
          try {
            open(request, caller, reply);
          } catch (EtcdException error) {
            refuse(reply, responseHeaders.of(caller), reason(error.status()));
          }
          handled();
        },
        why -> {
          refuse(reply, responseHeaders, reason(why));
          handled();
        });
  }

  private void open(WatchCreateRequest request, Admission.Granted caller, Reply reply) {
    if (request.getStartRevision() < 0) {
      refuse(
          reply, responseHeaders.of(caller), String.valueOf(EtcdErrors.COMPACTED.getDescription()));
      return;
    }
    KeyRange range = KeyWatch.range(request);
    if (range == null) {
      refuse(reply, responseHeaders.of(caller), "mvcc: watcher range is empty");
      return;
    }
    KeyWatch watch = new KeyWatch(this, reply, request, caller, range, responseHeaders, events);
    long id = request.getWatchId();
    synchronized (this) {
      if (ended) {
        return;
      }
      if (id != 0 && watches.containsKey(id)) {
        refuse(
            reply,
            responseHeaders.of(caller),
            "mvcc: duplicate watch ID provided on the WatchStream");
        return;
      }
      while (id == 0 && watches.containsKey(nextId)) {
        nextId++;
      }
      watch.id(id == 0 ? nextId++ : id);
      watches.put(watch.id(), watch);
      reply.watch = watch;
      progress.add(watch);
    }
    watch.open(buffer, progressInterval);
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

  private void refuse(Reply reply, ResponseHeaders from, String reason) {
    respond(
        reply,
        WatchResponse.newBuilder()
            .setHeader(from.now())
            .setWatchId(NO_WATCH)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  /** Sends a response that belongs to a request, once all earlier requests are answered. */
  private synchronized void respond(Reply reply, WatchResponse response) {
    if (reply.isSent) {
      send(response);
      return;
    }
    reply.responses.add(response);
    while (!replies.isEmpty() && !replies.peek().responses.isEmpty()) {
      Reply first = replies.remove();
      first.responses.forEach(this::send);
      first.responses.clear();
      first.isSent = true;
      unreadReplies++;
      if (!first.equals(reply) && first.watch != null && isOpen(first.watch)) {
        waiting.add(first.watch); // it may have held back events
      }
    }
    proceed();
  }

  private boolean isOpen(KeyWatch watch) {
    return watch.equals(watches.get(watch.id()));
  }

  /**
   * Sends a response of a watch, unless the client has cancelled the watch.
   *
   * @param revision the revision after which the client would resume the watch; 0 if the response
   *     says nothing about that
   */
  synchronized void send(KeyWatch watch, WatchResponse response, long revision) {
    if (isOpen(watch)) {
      watch.sent(revision, response.getEventsCount() > 0);
      progress.sent(revision);
      respond(watch.reply(), response);
    }
  }

  private boolean awaitsFragments(long id) {
    Long other = fragmenting;
    return other != null && other != id;
  }

  private void send(WatchResponse response) {
    if (awaitsFragments(response.getWatchId())) {
      afterFragments.add(response);
    } else if (!ended) {
      fragmenting = response.getFragment() ? response.getWatchId() : null;
      progress.sent(ResponseHeaders.fromEtcd(response.getHeader().getRevision()));
      if (client.isReady()) {
        maySendAhead =
            response.getEventsCount() >= (watches.size() >= MANY_WATCHES ? 1 : MANY_EVENTS);
      } else if (maySendAhead) {
        maySendAhead = buffer.sentAhead(response.getSerializedSize());
      }
      client.onNext(response);
      if (fragmenting == null && !afterFragments.isEmpty()) {
        List<WatchResponse> due = List.copyOf(afterFragments);
        afterFragments.clear();
        due.forEach(this::send);
      }
    }
  }

  /** Returns whether the watch may send events. If not, it is notified when it may. */
  boolean isReady(KeyWatch watch) {
    return (watch.reply().isSent && hasRoom() && !awaitsFragments(watch.id())) || !holdBack(watch);
  }

  private synchronized boolean holdBack(KeyWatch watch) {
    if (watch.reply().isSent) {
      if (client.isReady() && !awaitsFragments(watch.id())) {
        return false;
      }
      if (isOpen(watch)) {
        waiting.add(watch);
      }
    }
    progress.resetRounds();
    return true;
  }

  /** Notes that a watch has sent what it could. */
  synchronized void paused(KeyWatch watch) {
    if (watch.equals(resumed)) {
      resumed = null;
      proceed();
    }
  }

  /**
   * Notes that a watch has collected events, or has sent them, which is a negative number of bytes.
   * Returns the size of the events that all watches have collected. The transport does not count
   * these events, so there must not be many.
   */
  int collect(int bytes) {
    return collectedBytes.addAndGet(bytes);
  }

  /** Cancels a watch. As in etcd, an unknown id gets no response. */
  private synchronized void cancel(long id) {
    KeyWatch watch = watches.get(id);
    if (watch != null) {
      WatchResponse.Builder response =
          WatchResponse.newBuilder().setHeader(watch.responseHeaders().now()).setWatchId(id);
      if (!watch.reply().isSent && watch.reply().responses.isEmpty()) {
        respond(watch.reply(), response.clone().setCreated(true).build());
      }
      respond(nextReply(), response.setCanceled(true).build());
      watch.cancel();
      remove(watch);
    }
    handled();
  }

  synchronized void remove(KeyWatch watch) {
    if (watches.remove(watch.id(), watch)) {
      waiting.remove(watch);
      if (watch.equals(resumed)) {
        resumed = null;
      }
      progress.remove(watch);
      proceed();
    }
  }

  private synchronized void requestProgress() {
    progress.request();
    handled();
  }

  /**
   * Takes the progress of a watch, which has sent all its events up to the revision.
   *
   * @param isPeriodic whether the watch also reports progress that nobody has asked for
   */
  synchronized void progressed(KeyWatch watch, long revision, boolean isPeriodic) {
    boolean isOwn = watch.takeOwnProgress();
    if (isOwn) {
      watch.sendProgress(revision);
    }
    if (!progress.report(watch, revision) && !isOwn && isPeriodic) {
      watch.sendProgress(revision);
    }
    proceed();
  }

  /** Goes on with what has waited for the client to read. */
  synchronized void ready() {
    proceed();
  }

  /** Ends all watches, since the client has gone. */
  synchronized void cancel() {
    ended = true;
    watches.values().forEach(KeyWatch::cancel);
    watches.clear();
    waiting.clear();
  }

  /** Ends the stream with an error, after which clients go on at another node. */
  synchronized void fail(Status why) {
    if (!ended) {
      cancel();
      client.onError(why.asRuntimeException());
    }
  }

  void lostLeader() {
    if (callContext.needsLeader()) {
      fail(EtcdErrors.NO_LEADER);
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
    proceed();
  }
}
