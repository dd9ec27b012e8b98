package io.raftkv.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of {@code KV/Multiplex}, in the client. Its life has three steps:
 *
 * <ol>
 *   <li>It sends an empty request. The response confirms that server and proxies serve the stream.
 *   <li>It takes calls for a few seconds. So a proxy, or a name with several addresses, still
 *       spreads the load, and no proxy ends the stream for being idle.
 *   <li>It is retired, and ends once its last call has ended.
 * </ol>
 *
 * <p>Attempts hear of their ends outside the lock. Thread-safe.
 */
final class CallStream extends ClientCall.Listener<MultiplexResponse> {
  static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The most bytes of calls under way: half of the server's window, so that none waits for it. */
  private static final int OPEN_BYTES_MAX = 8 << 10;

  /**
   * The calls under way from which a thread of the client sends, and joins those that have come.
   */
  private static final int BUSY_CALLS = 8;

  /** The least time between two looks at all deadlines. */
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final ClientCall<MultiplexRequest, MultiplexResponse> stream;
  private final String token;
  private final ClientThreads threads;
  private final Consumer<CallStream> onRetired;
  private final long retiresAt = System.nanoTime() + LIFE_NANOS;
  private volatile boolean isConfirmed;

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below, and sending
  private final Map<Long, CarriedAttempt<?, ?>> open = new HashMap<>();
  private final List<Long> cancelled = new ArrayList<>(); // unknown to the server as yet
  private int openBytes;
  private long lastId;
  private long lastSentId;
  private Future<?> timer = CompletableFuture.completedFuture(null); // one for all deadlines
  private long timerAt = retiresAt;
  private boolean isRetired;
  private boolean hasEnded;

  /** Creates a stream for the calls that have this token, which is empty without a login. */
  CallStream(
      Endpoint endpoint, String token, ClientThreads threads, Consumer<CallStream> onRetired) {
    this.token = token;
    this.threads = threads;
    this.onRetired = onRetired;
    Context caller = Context.ROOT.attach(); // one caller's context must not cancel others' calls
    try {
      stream = endpoint.channel().newCall(KVGrpc.getMultiplexMethod(), CallOptions.DEFAULT);
    } finally {
      Context.ROOT.detach(caller);
    }
  }

  void open(Metadata headers) {
    Metadata own = new Metadata(); // gRPC takes possession of it
    own.merge(headers);
    lock.lock();
    try {
      stream.start(this, own);
      stream.request(Integer.MAX_VALUE); // each result answers a call of this client
      stream.sendMessage(MultiplexRequest.getDefaultInstance());
      setTimer(retiresAt);
    } finally {
      lock.unlock();
    }
  }

  boolean isConfirmed() {
    return isConfirmed;
  }

  /** Sends a call that has this token, and returns what cancels it; null if it was not taken. */
  @Nullable Runnable add(CarriedAttempt<?, ?> call, String callToken) {
    lock.lock();
    try {
      if (!isConfirmed
          || isRetired
          || openBytes + call.bytes() > OPEN_BYTES_MAX
          || !token.equals(callToken)) {
        return null;
      }
      long id = ++lastId;
      open.put(id, call);
      openBytes += call.bytes();
      if (call.endsAt() - timerAt < 0) {
        setTimer(call.endsAt());
      }
      if (open.size() < BUSY_CALLS) {
        send();
      } else if (id == lastSentId + 1) {
        threads.execute(this::send);
      }
      return () -> cancel(id);
    } finally {
      lock.unlock();
    }
  }

  /** Sends the new calls and cancellations, and ends a retired stream that has no calls. */
  private void send() {
    lock.lock();
    try {
      if (hasEnded) {
        return;
      }
      MultiplexRequest.Builder request = MultiplexRequest.newBuilder().addAllCancelled(cancelled);
      cancelled.clear();
      long now = System.nanoTime();
      while (lastSentId < lastId) {
        CarriedAttempt<?, ?> call = open.get(++lastSentId);
        if (call != null) {
          request.addCalls(call.message(lastSentId, now));
        }
      }
      if (request.getCallsCount() + request.getCancelledCount() > 0) {
        stream.sendMessage(request.build());
      }
      endIfDone();
    } finally {
      lock.unlock();
    }
  }

  private void endIfDone() {
    if (isRetired && open.isEmpty() && !hasEnded) {
      hasEnded = true;
      timer.cancel(false);
      if (isConfirmed) {
        stream.halfClose();
      } else {
        stream.cancel("the stream was not confirmed in time", null);
      }
    }
  }

  private @Nullable CarriedAttempt<?, ?> remove(long id) {
    CarriedAttempt<?, ?> call = open.remove(id);
    if (call != null) {
      openBytes -= call.bytes();
    }
    return call;
  }

  private void cancel(long id) {
    lock.lock();
    try {
      if (remove(id) != null) {
        if (id <= lastSentId) {
          cancelled.add(id);
        }
        send();
      }
    } finally {
      lock.unlock();
    }
  }

  private void setTimer(long nanoTime) {
    timer.cancel(false);
    timerAt = nanoTime;
    timer = threads.after(Duration.ofNanos(nanoTime - System.nanoTime()), this::checkTimes);
  }

  /** Fails the calls whose time is over, and retires the stream after its own time. */
  private void checkTimes() {
    List<CarriedAttempt<?, ?>> late = new ArrayList<>();
    lock.lock();
    try {
      long now = System.nanoTime();
      if (now - retiresAt >= 0) {
        retire();
      }
      long nanosToNext = isRetired ? LIFE_NANOS : retiresAt - now;
      for (Map.Entry<Long, CarriedAttempt<?, ?>> call : Map.copyOf(open).entrySet()) {
        long nanosLeft = call.getValue().endsAt() - now;
        if (nanosLeft > 0) {
          nanosToNext = Math.min(nanosToNext, nanosLeft);
        } else {
          late.add(call.getValue());
          cancel(call.getKey());
        }
      }
      if (!isRetired || !open.isEmpty()) {
        setTimer(now + Math.max(nanosToNext, TICK_NANOS));
      }
    } finally {
      lock.unlock();
    }
    late.forEach(
        call -> call.fail(Status.DEADLINE_EXCEEDED.withDescription("no answer came in time")));
  }

  /** Takes no further call. A stream that was never confirmed stays, to delay the next attempt. */
  void retireIfConfirmed() {
    if (isConfirmed) {
      retire();
    }
  }

  private void retire() {
    lock.lock();
    try {
      isRetired = true;
      onRetired.accept(this);
      endIfDone();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onMessage(MultiplexResponse response) {
    isConfirmed = true;
    for (MultiplexResponse.Result result : response.getResultsList()) {
      CarriedAttempt<?, ?> call;
      lock.lock();
      try {
        call = remove(result.getId());
        endIfDone();
      } finally {
        lock.unlock();
      }
      if (call != null) {
        call.end(result, stream.getAttributes());
      }
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    List<CarriedAttempt<?, ?>> left;
    lock.lock();
    try {
      hasEnded = true;
      left = List.copyOf(open.values());
      open.clear();
      if (isConfirmed) {
        timer.cancel(false);
        retire();
      }
    } finally {
      lock.unlock();
    }
    if (status.isOk()) {
      left.forEach(CarriedAttempt::goAlone);
    } else { // the status is about the stream, and does not say what became of its calls
      Status lost =
          Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause());
      left.forEach(call -> call.fail(lost));
    }
  }
}
