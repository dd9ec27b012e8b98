package io.raftkv.client;

import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A watch that outlives its streams: when one breaks, the session opens the next. While the sink
 * handles a signal, the session reads nothing and opens no other stream.
 */
final class WatchSession implements WatchHandle, ClientCore.Pending {
  /** The number of progress intervals after which a silent stream counts as dead. */
  private static final int SILENT_INTERVALS = 3;

  private final ClientCore core;
  private final WatchQuery query;
  private final SignalSink sink;
  private final ClientFuture<Long> opened;
  private final ClientFuture<@Nullable Void> done;
  private final Backoff backoff;
  private final CallObservation observation;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final WatchPosition position;
  private @Nullable WatchAttempt stream;
  private @Nullable AttemptFailure pendingFailure; // of a stream that broke while the sink was busy
  private @Nullable Future<?> watchdog;
  private long lastReceivedAt = System.nanoTime();
  private boolean sinkBusy;
  private boolean streamOpened;
  private Metadata sentHeaders = new Metadata();
  private boolean tokenRejected; // since a stream was last opened
  private int failures; // since the last response, Opened and fragments aside
  private boolean ended;

  private WatchSession(ClientCore core, WatchQuery query, SignalSink sink) {
    this.core = core;
    this.query = query;
    this.sink = sink;
    this.opened = ClientFuture.published(core.threads());
    this.done = ClientFuture.published(core.threads());
    this.backoff = new Backoff(core.settings().retry());
    this.observation = CallObservation.start(core.settings(), KVGrpc.getWatchMethod());
    this.position = new WatchPosition(query);
  }

  static WatchSession start(ClientCore core, WatchQuery query, SignalSink sink) {
    WatchSession session = new WatchSession(core, query, sink);
    if (core.register(session)) {
      Future<?> checks = core.threads().every(query.progressInterval(), session::cancelIfSilent);
      session.setWatchdog(checks);
      core.threads().execute(session::connect);
    } else {
      session.end(
          Exceptions.exception(
              RaftKvException.CLOSED,
              "the client was closed",
              CallKind.READ,
              false,
              Exceptions.Report.NONE,
              null));
    }
    return session;
  }

  private void setWatchdog(Future<?> checks) {
    lock.lock();
    try {
      watchdog = checks;
      if (ended) {
        checks.cancel(false);
      }
    } finally {
      lock.unlock();
    }
  }

  private void connect() {
    var unused =
        core.headers()
            .whenComplete(
                (headers, failure) -> {
                  if (headers != null) {
                    connect(headers);
                  } else if (isTransient(failure)) {
                    connectAfter(nextPause());
                  } else {
                    String why = CredentialSource.failureText(failure);
                    end(clientError(RaftKvException.CREDENTIALS_FAILED, why, null));
                  }
                });
  }

  private void connectAfter(Duration pause) {
    var unused = core.threads().after(pause, this::connect);
  }

  private void reconnect(AttemptFailure failure, Duration pause) {
    observation.retried(failure.code());
    connectAfter(pause);
  }

  /** Returns whether the login failed only because no server could respond. */
  private boolean isTransient(Throwable failure) {
    return core.isLogin() && !LoginSession.isRefusal(failure) && !core.isClosed();
  }

  private Duration nextPause() {
    lock.lock();
    try {
      return backoff.next(null);
    } finally {
      lock.unlock();
    }
  }

  private void connect(Metadata headers) {
    WatchAttempt next;
    WatchRequest request;
    lock.lock();
    try {
      Endpoint endpoint = core.endpoints().pick(Set.of());
      if (ended || endpoint == null) {
        return;
      }
      next = new WatchAttempt(this, endpoint);
      request = position.request();
      stream = next;
      streamOpened = false;
      lastReceivedAt = System.nanoTime();
      sentHeaders = headers;
      next.begin(request, headers); // under the lock, or it could be cancelled before it begins
    } finally {
      lock.unlock();
    }
  }

  /** Handles a response of the stream. */
  void received(WatchAttempt from, WatchResponse response) {
    WatchSignal signal;
    lock.lock();
    try {
      if (ended || !from.equals(stream)) {
        return;
      }
      lastReceivedAt = System.nanoTime();
      streamOpened = true;
      tokenRejected = false;
      if (!response.hasOpened() && !response.getChanges().getFragment()) {
        failures = 0;
        backoff.reset();
      }
      signal = position.signal(response);
      sinkBusy = signal != null;
    } finally {
      lock.unlock();
    }
    if (signal == null) {
      from.requestNext();
      return;
    }
    if (signal instanceof WatchSignal.Opened start) {
      opened.own().complete(start.revision());
    }
    deliver(signal, () -> signalHandled(from));
  }

  private void deliver(WatchSignal signal, Runnable then) {
    sink.accept(
        signal,
        failure -> {
          if (failure == null) {
            then.run();
          } else if (failure instanceof SignalSink.Rejected) {
            end(
                clientError(
                    RaftKvException.LISTENER_FAILED,
                    String.valueOf(failure.getMessage()),
                    failure.getCause()));
          } else if (query.isRestarting()) {
            restartAfter(failure);
          } else {
            end(
                clientError(
                    RaftKvException.LISTENER_FAILED, "the listener threw " + failure, failure));
          }
        });
  }

  /** Begins again with the current keys, since the listener may have missed a part of a signal. */
  private void restartAfter(Throwable thrown) {
    WatchAttempt last;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      last = stream;
      stream = null;
      pendingFailure = null;
      sinkBusy = false;
      position.restart();
    } finally {
      lock.unlock();
    }
    if (last != null) {
      last.cancel();
    }
    core.losses().note("a watch begins again, since its listener threw " + thrown, thrown);
    observation.retried(RaftKvException.LISTENER_FAILED);
    connectAfter(core.settings().retry().maxBackoff());
  }

  /** Continues when the sink has handled a signal. */
  private void signalHandled(WatchAttempt from) {
    AttemptFailure failure;
    lock.lock();
    try {
      sinkBusy = false;
      lastReceivedAt = System.nanoTime();
      failure = pendingFailure;
      pendingFailure = null;
      if (ended) {
        return;
      }
    } finally {
      lock.unlock();
    }
    if (failure == null) {
      from.requestNext();
    } else {
      resume(from, failure);
    }
  }

  /** Handles the end of a stream. */
  void streamEnded(WatchAttempt from, AttemptFailure failure) {
    lock.lock();
    try {
      if (ended || !from.equals(stream)) {
        return;
      }
      stream = null;
      if (sinkBusy) {
        pendingFailure = failure;
        return;
      }
    } finally {
      lock.unlock();
    }
    resume(from, failure);
  }

  /** Cancels the stream if nothing has come from it for too long. */
  private void cancelIfSilent() {
    WatchAttempt silent;
    lock.lock();
    try {
      long silence = System.nanoTime() - lastReceivedAt;
      silent = stream;
      if (ended
          || sinkBusy
          || silent == null
          || silence < query.progressInterval().multipliedBy(SILENT_INTERVALS).toNanos()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    core.threads()
        .execute(
            () -> {
              silent.cancel();
              streamEnded(
                  silent,
                  AttemptFailure.ofClient(
                      silent.endpoint().name(),
                      RaftKvException.CONNECTION_LOST,
                      "the server was silent for too long",
                      false));
            });
  }

  private void resume(WatchAttempt from, AttemptFailure failure) {
    boolean compacted = failure.fromServer() && failure.code().equals("compacted");
    boolean retriable;
    boolean lossToReport;
    Duration pause;
    lock.lock();
    try {
      boolean renewable = isRenewable(failure);
      lossToReport = compacted && !position.isInitial();
      sinkBusy = lossToReport;
      failures++;
      boolean othersLeft = failures < core.endpoints().all().size();
      retriable =
          renewable || failure.isRetriable(CallKind.READ) || (failure.isForeign() && othersLeft);
      pause =
          (othersLeft && failure.pause() == null) || renewable
              ? Duration.ZERO
              : backoff.next(failure.pause());
    } finally {
      lock.unlock();
    }
    if (lossToReport) {
      reportLoss(failure, pause);
    } else if (compacted) { // the initial keys are gone before all were read: start again
      reconnect(failure, pause);
    } else if (retriable) {
      core.endpoints().failed(from.endpoint());
      reconnect(failure, pause);
    } else {
      end(serverError(failure));
    }
  }

  /** Returns whether the token was rejected and another token may help. Requires the lock. */
  private boolean isRenewable(AttemptFailure failure) {
    if (failure.status() != Status.Code.UNAUTHENTICATED) {
      return false;
    }
    boolean first = !tokenRejected;
    tokenRejected = true;
    return (core.dropToken(sentHeaders) && first) || streamOpened;
  }

  private void reportLoss(AttemptFailure failure, Duration pause) {
    long resume = position.next();
    deliver(
        new WatchSignal.Compacted(resume, failure.detail("oldest_revision")),
        () -> {
          lock.lock();
          try {
            sinkBusy = false;
            position.restart();
          } finally {
            lock.unlock();
          }
          if (query.isRestarting()) {
            reconnect(failure, pause);
          } else {
            end(serverError(failure));
          }
        });
  }

  private static RaftKvException serverError(AttemptFailure failure) {
    return Exceptions.exception(
        failure.code(),
        Exceptions.explanation(failure),
        CallKind.READ,
        false,
        new Exceptions.Report(1, List.of(failure), null),
        failure);
  }

  private static RaftKvException clientError(String code, String why, @Nullable Throwable cause) {
    return new RaftKvException(code, Outcome.NOT_DONE, why, RaftKvException.Facts.NONE, cause);
  }

  private void end(@Nullable RaftKvException failure) {
    WatchAttempt last;
    Future<?> checks;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      ended = true;
      last = stream;
      stream = null;
      checks = watchdog;
    } finally {
      lock.unlock();
    }
    if (checks != null) {
      checks.cancel(false);
    }
    if (last != null) {
      last.cancel();
    }
    core.unregister(this);
    observation.ended(failure);
    if (failure == null) {
      opened.own().cancel(false);
      done.own().complete(null);
    } else {
      if (!core.isClosed()) {
        core.losses().add("a watch", failure);
      }
      opened.own().completeExceptionally(failure);
      done.own().completeExceptionally(failure);
    }
  }

  @Override
  public CompletableFuture<Long> opened() {
    return opened;
  }

  @Override
  public CompletableFuture<@Nullable Void> done() {
    return done;
  }

  @Override
  public void close() {
    end(null);
  }

  @Override
  public void clientClosed() {
    end(null);
  }
}
