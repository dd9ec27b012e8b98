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
import java.util.concurrent.RejectedExecutionException;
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
  private final CompletableFuture<Long> opened = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
  private final Backoff backoff;
  private final CallObservation observation;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final WatchPosition position;
  private @Nullable WatchAttempt stream;
  private @Nullable AttemptFailure pendingFault; // of a stream that broke while the sink was busy
  private @Nullable Future<?> watchdog;
  private long heardAt = System.nanoTime();
  private boolean sinkBusy;
  private boolean streamOpened;
  private Metadata sentHeaders = new Metadata();
  private boolean tokenRejected; // since a stream was last opened
  private int failures; // since the last response, Opened aside
  private boolean ended;

  private WatchSession(ClientCore core, WatchQuery query, SignalSink sink) {
    this.core = core;
    this.query = query;
    this.sink = sink;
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
                (headers, fault) -> {
                  if (headers != null) {
                    connect(headers);
                  } else if (isTransient(fault)) {
                    connectAfter(nextPause());
                  } else {
                    String why = CredentialSource.failureText(fault);
                    end(clientFault(RaftKvException.CREDENTIALS_FAILED, why, null));
                  }
                });
  }

  private void connectAfter(Duration pause) {
    var unused = core.threads().after(pause, this::connect);
  }

  private void reconnect(AttemptFailure fault, Duration pause) {
    observation.retried(fault.code());
    connectAfter(pause);
  }

  /** Returns whether the login failed only because no server could respond. */
  private boolean isTransient(Throwable fault) {
    return core.isLogin() && !LoginSession.isRefusal(fault) && !core.isClosed();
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
      heardAt = System.nanoTime();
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
      heardAt = System.nanoTime();
      streamOpened = true;
      tokenRejected = false;
      if (!response.hasOpened()) {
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
      opened.complete(start.revision());
    }
    deliver(signal, () -> signalHandled(from));
  }

  private void deliver(WatchSignal signal, Runnable then) {
    try {
      sink.accept(
          signal,
          fault -> {
            if (fault == null) {
              then.run();
            } else {
              end(
                  clientFault(
                      RaftKvException.LISTENER_FAILED, "the listener threw " + fault, fault));
            }
          });
    } catch (RejectedExecutionException refused) {
      end(
          clientFault(
              RaftKvException.LISTENER_FAILED, "the executor takes no more tasks", refused));
    }
  }

  /** Continues when the sink has handled a signal. */
  private void signalHandled(WatchAttempt from) {
    AttemptFailure fault;
    lock.lock();
    try {
      sinkBusy = false;
      heardAt = System.nanoTime();
      fault = pendingFault;
      pendingFault = null;
      if (ended) {
        return;
      }
    } finally {
      lock.unlock();
    }
    if (fault == null) {
      from.requestNext();
    } else {
      resume(from, fault);
    }
  }

  /** Handles the end of a stream. */
  void streamEnded(WatchAttempt from, AttemptFailure fault) {
    lock.lock();
    try {
      if (ended || !from.equals(stream)) {
        return;
      }
      stream = null;
      if (sinkBusy) {
        pendingFault = fault;
        return;
      }
    } finally {
      lock.unlock();
    }
    resume(from, fault);
  }

  /** Cancels the stream if nothing has come from it for too long. */
  private void cancelIfSilent() {
    WatchAttempt silent;
    lock.lock();
    try {
      long silence = System.nanoTime() - heardAt;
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

  private void resume(WatchAttempt from, AttemptFailure fault) {
    boolean compacted = fault.fromServer() && fault.code().equals("compacted");
    boolean retriable;
    boolean lossToReport;
    Duration pause;
    lock.lock();
    try {
      boolean renewable = isRenewable(fault);
      lossToReport = compacted && !position.isInitial();
      sinkBusy = lossToReport;
      failures++;
      boolean othersLeft = failures < core.endpoints().all().size();
      retriable =
          renewable || fault.isRetriable(CallKind.READ) || (fault.isForeign() && othersLeft);
      pause =
          (othersLeft && fault.pause() == null) || renewable
              ? Duration.ZERO
              : backoff.next(fault.pause());
    } finally {
      lock.unlock();
    }
    if (lossToReport) {
      reportLoss(fault, pause);
    } else if (compacted) { // the initial keys are gone before all were read: start again
      reconnect(fault, pause);
    } else if (retriable) {
      core.endpoints().failed(from.endpoint());
      reconnect(fault, pause);
    } else {
      end(serverFault(fault));
    }
  }

  /** Returns whether the token was rejected and another token may help. Requires the lock. */
  private boolean isRenewable(AttemptFailure fault) {
    if (fault.status() != Status.Code.UNAUTHENTICATED) {
      return false;
    }
    boolean first = !tokenRejected;
    tokenRejected = true;
    return (core.dropToken(sentHeaders) && first) || streamOpened;
  }

  private void reportLoss(AttemptFailure fault, Duration pause) {
    long resume = position.next();
    deliver(
        new WatchSignal.Compacted(resume, fault.detail("oldest_revision")),
        () -> {
          lock.lock();
          try {
            sinkBusy = false;
            position.restart();
          } finally {
            lock.unlock();
          }
          if (query.isRestarting()) {
            reconnect(fault, pause);
          } else {
            end(serverFault(fault));
          }
        });
  }

  private static RaftKvException serverFault(AttemptFailure fault) {
    return Exceptions.exception(
        fault.code(),
        Exceptions.explanation(fault),
        CallKind.READ,
        false,
        new Exceptions.Report(1, List.of(fault), null),
        fault);
  }

  private static RaftKvException clientFault(String code, String why, @Nullable Throwable cause) {
    return new RaftKvException(code, Outcome.NOT_DONE, why, RaftKvException.Facts.NONE, cause);
  }

  private void end(@Nullable RaftKvException fault) {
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
    observation.ended(fault);
    if (fault == null) {
      opened.cancel(false);
      done.complete(null);
    } else {
      opened.completeExceptionally(fault);
      done.completeExceptionally(fault);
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
