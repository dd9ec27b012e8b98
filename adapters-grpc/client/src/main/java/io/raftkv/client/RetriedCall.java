package io.raftkv.client;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.protocol.v1.RequestId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A call with its retries, and the future of its result. Thread-safe. No thread blocks while the
 * call is under way.
 *
 * <p>Once an attempt may have been applied, the outcome of the call is unknown, until a server
 * responds to a later attempt. That server recognises the write by its request id and returns the
 * first outcome.
 */
final class RetriedCall<Q extends MessageLite, R, T extends @Nullable Object>
    extends ClientFuture<T> implements ClientCore.Pending {
  /** The time for which both sites may refuse writes in a planned promotion. */
  private static final Duration PROMOTION = Duration.ofSeconds(2);

  /** The time after its deadline by which a call has ended, unless one of its tasks was lost. */
  private static final Duration OVERDUE = Duration.ofSeconds(5);

  private final ClientCore core;
  private final ChangeHeaders change;
  private final CallSpec<Q, R, T> spec;
  private final Duration deadline;
  private final long endsAt;
  private final Backoff backoff;
  private final Executor callerContext;
  private final CallObservation observation;
  private final WriteWindow.@Nullable Slot slot;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Set<Endpoint> tried = new HashSet<>(); // since the last wait
  private final FailureHistory failures = new FailureHistory();
  private @Nullable Q request;
  private @Nullable Attempt<Q, R> attempt;
  private @Nullable Future<?> timer;
  private @Nullable String requestId;
  private Metadata sentHeaders = new Metadata();
  private boolean credentialsRejected; // once; a second rejection is final
  private boolean retryMayHelp; // whether a retry may help at an endpoint that was tried
  private @Nullable Endpoint leader; // if the first attempt went straight to it
  private long requiredRevision; // of a stale read; see OwnWrites
  private int attempts;
  private boolean isLinearized;
  private boolean maybeDone;
  private boolean ended;

  private RetriedCall(
      ClientCore core, CallSpec<Q, R, T> spec, Duration deadline, ChangeHeaders change) {
    super(core.threads());
    this.change = change;
    this.core = core;
    this.spec = spec;
    this.deadline = deadline;
    this.endsAt = System.nanoTime() + deadline.toNanos();
    this.backoff = new Backoff(core.settings().retry());
    this.callerContext = Interceptors.callerContext(core.settings());
    this.observation = CallObservation.start(core.settings(), spec.method());
    this.slot =
        spec.kind() == CallKind.WRITE ? core.window().slot(spec.weight(), this::admitted) : null;
  }

  static <Q extends MessageLite, R, T extends @Nullable Object> RetriedCall<Q, R, T> start(
      ClientCore core, CallSpec<Q, R, T> spec, Duration deadline) {
    return start(core, spec, deadline, ChangeHeaders.NONE);
  }

  /** Starts a write that belongs to a change. */
  static <Q extends MessageLite, R, T extends @Nullable Object> RetriedCall<Q, R, T> start(
      ClientCore core, CallSpec<Q, R, T> spec, Duration deadline, ChangeHeaders change) {
    RetriedCall<Q, R, T> call = new RetriedCall<>(core, spec, deadline, change);
    if (core.register(call)) {
      call.begin();
    } else {
      call.clientClosed();
    }
    call.publish();
    return call;
  }

  private void begin() {
    WriteWindow.Slot own = slot;
    if (own == null) {
      sendNext();
      return;
    }
    switch (core.window().enter(own)) {
      case NOW -> sendNext();
      case LATER -> schedule(Duration.ofNanos(endsAt - System.nanoTime()), this::turnTimedOut);
      case REFUSED ->
          abandon(
              RaftKvException.TOO_MANY_WRITES,
              "too many writes wait for their turn; await some before you begin more");
    }
  }

  private void admitted() {
    cancelTimer();
    core.threads().execute(this::sendNext);
  }

  private void cancelTimer() {
    Future<?> waiting;
    lock.lock();
    try {
      waiting = timer;
      timer = null;
    } finally {
      lock.unlock();
    }
    if (waiting != null) {
      waiting.cancel(false);
    }
  }

  private void turnTimedOut() {
    if (slot != null && slot.number() == 0) {
      abandon(
          RaftKvException.DEADLINE_EXCEEDED,
          "the write waited its whole deadline of " + text(deadline) + " for other writes to end");
    }
  }

  private void sendNext() {
    Q message = message();
    core.nearest().refresh();
    Endpoint ofShard = core.router().pick(message);
    Endpoint leading = ofShard == null ? core.leader().pick(message) : null;
    Endpoint direct = ofShard == null ? leading : ofShard;
    Endpoint endpoint = null;
    Attempt<Q, R> next = null;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      endpoint = attempts == 0 && direct != null ? direct : core.endpoints().pick(tried);
      if (endpoint == null) {
        tried.clear();
        endpoint = core.endpoints().pick(tried);
      }
      if (endpoint == null) {
        throw new IllegalStateException("the client has no endpoints");
      }
      tried.add(endpoint);
      if (attempts++ == 0) {
        leader = leading;
        requiredRevision = core.ownWrites().requiredFor(message);
      }
      Endpoint target = endpoint;
      next =
          new Attempt<>(
              target,
              response -> onResponse(target, message, response),
              failure -> failed(target, failure));
      attempt = next;
    } finally {
      lock.unlock();
    }

    sendWithHeaders(next, message);
  }

  private void sendWithHeaders(Attempt<Q, R> next, Q message) {
    if (message.getSerializedSize() > core.settings().maxMessageBytes()) {
      abandon(
          RaftKvException.REQUEST_TOO_LARGE,
          "the request has "
              + message.getSerializedSize()
              + " bytes, and this client sends at most "
              + core.settings().maxMessageBytes());
      return;
    }

    CompletableFuture<Metadata> pendingHeaders =
        spec.anonymous() ? CompletableFuture.completedFuture(new Metadata()) : core.headers();
    if (!pendingHeaders.isDone()) {
      schedule(Duration.ofNanos(endsAt - System.nanoTime()), this::headersTimedOut);
    }
    var unused =
        pendingHeaders.whenComplete(
            (headers, failure) -> {
              if (headers != null) {
                cancelTimer();
                change.addTo(headers);
                send(next, message, headers);
              } else {
                abandon(RaftKvException.CREDENTIALS_FAILED, CredentialSource.failureText(failure));
              }
            });
  }

  private void headersTimedOut() {
    abandon(
        RaftKvException.DEADLINE_EXCEEDED,
        "no token was available within the deadline of " + text(deadline));
  }

  private void send(Attempt<Q, R> next, Q message, Metadata headers) {
    long left = endsAt - System.nanoTime();
    RetryPolicy policy = core.settings().retry();
    int others;
    boolean isFirst;
    boolean isAtLeader;
    lock.lock();
    try {
      sentHeaders = headers;
      isFirst = attempts == 1;
      isAtLeader = next.endpoint().equals(leader);
      others = attempts < policy.maxAttempts() ? core.endpoints().untried(tried) : 0;
    } finally {
      lock.unlock();
    }
    boolean last = policy.maxAttempts() == 1 || spec.kind() == CallKind.CHANGE;
    long usable = isAtLeader ? LeaderRoute.nanosFor(message, left) : left;
    long nanos = last ? left : Math.min(usable, policy.attemptTimeout().toNanos());
    if (isFirst && carry(next, message, headers, nanos)) {
      return;
    }
    callerContext.execute(() -> next.begin(spec.method(), message, headers, nanos));
    if (others > 0 && !next.isSent()) {
      // A stopped server accepts connections, but never a request. Leave time for the others.
      long share = Math.min(left / (others + 1), policy.attemptTimeout().toNanos());
      var unused = core.threads().after(Duration.ofNanos(share), next::cancelUnsent);
    }
  }

  /** Leaves the attempt to a stream of calls. Returns whether that is possible. */
  private boolean carry(Attempt<Q, R> next, Q message, Metadata headers, long nanos) {
    return change.equals(ChangeHeaders.NONE)
        && CallStreams.mayCarry(core.settings(), next.endpoint(), message)
        && next.beginCarried(
            new CarriedAttempt<>(next, spec.method(), message, headers, System.nanoTime() + nanos),
            core.threads());
  }

  private Q message() {
    lock.lock();
    try {
      Q made = request;
      if (made == null) {
        RequestId id = RequestId.getDefaultInstance();
        if (slot != null) {
          id = core.requestId(slot.number());
          requestId = id.getClient() + "/" + id.getSequence();
        }
        made = spec.request().apply(id);
        request = made;
      }
      return made;
    } finally {
      lock.unlock();
    }
  }

  private void onResponse(Endpoint endpoint, Q message, R response) {
    boolean isFromLeader;
    long required;
    lock.lock();
    try {
      isFromLeader = endpoint.equals(leader);
      required = requiredRevision;
    } finally {
      lock.unlock();
    }
    if (LeaderRoute.isRouted(message)) {
      core.leader().answered(endpoint);
    }
    if (isFromLeader) {
      core.ownWrites().acknowledgedByLeader(response);
    } else if (required > 0) {
      if (OwnWrites.revisionOf(response) < required && repeatAsLinearizable()) {
        return;
      }
      core.ownWrites().seen(required);
    }
    convert(response);
  }

  /** Repeats a stale read that has missed the client's writes. Returns false for any other call. */
  @SuppressWarnings("unchecked") // the request keeps its type
  private boolean repeatAsLinearizable() {
    lock.lock();
    try {
      Q stale = request;
      if (requiredRevision == 0 || stale == null || isLinearized) {
        return false;
      }
      isLinearized = true;
      request = (Q) OwnWrites.linearizable(stale);
      tried.clear();
    } finally {
      lock.unlock();
    }
    sendNext();
    return true;
  }

  private void convert(R response) {
    T value;
    try {
      value = spec.toResult().apply(response);
    } catch (RaftKvException unusable) {
      abandon(unusable.code(), unusable.getMessage());
      return;
    } catch (RuntimeException unreadable) {
      lock.lock();
      try {
        maybeDone = true;
      } finally {
        lock.unlock();
      }
      abandon("internal", "the server's answer cannot be read: " + unreadable);
      return;
    }
    succeed(value);
  }

  private void succeed(T value) {
    if (end()) {
      observation.ended(null);
      own().complete(value);
      core.unregister(this);
    }
  }

  private void failed(Endpoint endpoint, AttemptFailure failure) {
    @Nullable T expected = spec.expected().apply(failure);
    if (expected != null) {
      succeed(expected);
      return;
    }
    if (failure.status() == Status.Code.OUT_OF_RANGE && repeatAsLinearizable()) {
      return; // the revision may be that of an own write
    }
    Duration wait;
    AttemptFailure reason;
    lock.lock();
    try {
      if (ended) {
        return;
      }
      attempt = null;
      maybeDone |= failure.maybeDone();
      reason = failures.add(failure);
      wait = waitAfter(failure);
      if (wait != null && !wait.isZero()) {
        tried.clear();
        retryMayHelp = false;
      }
    } finally {
      lock.unlock();
    }
    if (failure.isRetriable(spec.kind()) || failure.isForeign()) {
      core.endpoints().failed(endpoint);
      if (!failure.isClusterWide()) {
        endpoint.streams().retire();
      }
      core.router().failed(endpoint, failure);
      core.leader().failed(endpoint, failure);
    } else if (failure.status() == Status.Code.UNAUTHENTICATED) {
      core.leader().failed(endpoint, failure);
    }
    if (wait == null) {
      fail(reason);
      return;
    }
    observation.retried(failure.code());
    if (wait.isZero()) {
      sendNext();
    } else {
      schedule(wait, this::sendNext);
    }
  }

  /** Returns the wait before the next attempt, or null if there is none. Requires the lock. */
  private @Nullable Duration waitAfter(AttemptFailure failure) {
    if (failure.status() == Status.Code.UNAUTHENTICATED && attempts == 1 && leader != null) {
      return Duration.ZERO; // the leader may sign tokens with another secret than the endpoint
    }
    if (failure.status() == Status.Code.UNAUTHENTICATED
        && !credentialsRejected
        && !spec.anonymous()) {
      credentialsRejected = true;
      if (core.dropToken(sentHeaders)) {
        return Duration.ZERO;
      }
    }
    boolean othersLeft = core.endpoints().pick(tried) != null;
    boolean staysStandby =
        failure.code().equals("standby")
            && System.nanoTime() - (endsAt - deadline.toNanos()) > PROMOTION.toNanos();
    boolean retriable = failure.isRetriable(spec.kind()) && !staysStandby;
    retryMayHelp |= retriable;
    boolean again =
        retriable || ((failure.isForeign() || staysStandby) && (othersLeft || retryMayHelp));
    if (!again || attempts >= core.settings().retry().maxAttempts()) {
      return null;
    }
    Duration wait =
        failure.isClusterWide() || !othersLeft ? backoff.next(failure.pause()) : Duration.ZERO;
    return System.nanoTime() + wait.toNanos() - endsAt >= 0 ? null : wait;
  }

  private void schedule(Duration wait, Runnable task) {
    Future<?> scheduled = core.threads().after(wait, task);
    lock.lock();
    try {
      if (ended) {
        scheduled.cancel(false);
      } else {
        timer = scheduled;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends the call. Returns false if the call had already ended. */
  private boolean end() {
    Attempt<Q, R> underWay;
    Future<?> scheduled;
    lock.lock();
    try {
      if (ended) {
        return false;
      }
      ended = true;
      underWay = attempt;
      scheduled = timer;
      maybeDone |= underWay != null && underWay.isSent();
    } finally {
      lock.unlock();
    }
    if (underWay != null) {
      underWay.cancel(); // does nothing if the attempt has ended
    }
    if (scheduled != null) {
      scheduled.cancel(false);
    }
    if (slot != null) {
      slot.leave();
    }
    return true;
  }

  /** Returns whether there were several attempts. A server may still apply an earlier one. */
  boolean wasRepeated() {
    lock.lock();
    try {
      return attempts > 1;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = super.cancel(mayInterruptIfRunning);
    if (cancelled && end()) {
      observation.cancelled();
      core.unregister(this);
    }
    return cancelled;
  }

  @Override
  public void clientClosed() {
    abandon(RaftKvException.CLOSED, "the client was closed");
  }

  /** Fails the call for a reason on the client's side. */
  void abandon(String code, String why) {
    fail(code, why, null);
  }

  private void fail(AttemptFailure failure) {
    if (failure.status() == Status.Code.DEADLINE_EXCEEDED && System.nanoTime() - endsAt >= 0) {
      fail(RaftKvException.DEADLINE_EXCEEDED, "no answer came within " + text(deadline), failure);
    } else {
      fail(failure.code(), Exceptions.explanation(failure, spec.method()), failure);
    }
  }

  private void fail(String code, String why, @Nullable AttemptFailure last) {
    if (!end()) {
      return;
    }
    RaftKvException exception;
    lock.lock();
    try {
      Exceptions.Report report = new Exceptions.Report(attempts, failures.all(), requestId);
      exception =
          Exceptions.exception(
              code, core.explained(code, why), spec.kind(), maybeDone, report, last);
    } finally {
      lock.unlock();
    }
    observation.ended(exception);
    own().completeExceptionally(exception);
    core.unregister(this);
  }

  @Override
  public void endIfOverdue(long nowNanos) {
    if (nowNanos - endsAt > OVERDUE.toNanos()) {
      core.threads().execute(this::endOverdue);
    }
  }

  /** Repeats each step of the end, since an error may have cut an earlier end short. */
  private void endOverdue() {
    String why = "the call was lost in the client, probably when the heap was full";
    abandon(RaftKvException.DEADLINE_EXCEEDED, why);
    if (slot != null) {
      slot.leave();
    }
    Exceptions.Report unknown = new Exceptions.Report(0, List.of(), null);
    own()
        .completeExceptionally(
            Exceptions.exception(
                RaftKvException.DEADLINE_EXCEEDED, why, spec.kind(), true, unknown, null));
    core.unregister(this);
  }

  private static String text(Duration time) {
    return time.toMillis() + " ms";
  }
}
