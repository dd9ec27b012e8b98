package io.raftkv.adapters.grpc.server;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftkv.application.batching.Adaptation;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A stream whose messages share writes to the socket. gRPC flushes after each message, but the
 * connection's thread joins the flushes that it requests itself. So a message that closely follows
 * another one waits in a queue, which that thread sends. Thread-safe.
 */
final class BatchedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  /** The time within which a message counts as part of a burst. */
  static final long BURST_NANOS = 200_000;

  /** The longest time that a message waits for further ones. */
  static final long DELAY_NANOS = 1_000_000;

  /** The size of the queue at which it is sent at once. */
  static final int QUEUED_BYTES_MAX = 32 << 10;

  private final ScheduledExecutorService loop;
  private final LongSupplier nanoTime;
  private volatile Runnable onReady = () -> {};

  // Written under the lock of this.
  private final Queue<R> queue = new ArrayDeque<>(0);
  private volatile long queuedBytes;
  private long sentNanos;

  /** Wraps a call whose connection has the loop as its thread. */
  BatchedCall(ServerCall<Q, R> call, ScheduledExecutorService loop, LongSupplier nanoTime) {
    super(new EndableCall<>(call));
    this.loop = loop;
    this.nanoTime = nanoTime;
    sentNanos = nanoTime.getAsLong() - BURST_NANOS;
  }

  /** Starts the call. Its listener also learns when the queue has room again. */
  ServerCall.Listener<Q> start(ServerCallHandler<Q, R> handler, Metadata headers) {
    ServerCall.Listener<Q> listener = handler.startCall(this, headers);
    onReady = Context.current().wrap(listener::onReady);
    return listener;
  }

  @Override
  public synchronized void sendMessage(R message) {
    boolean isFirst = queue.isEmpty();
    if (isFirst && nanoTime.getAsLong() - sentNanos >= BURST_NANOS) {
      super.sendMessage(message);
      sentNanos = nanoTime.getAsLong();
      return;
    }
    boolean wasFull = isFull();
    queue.add(message);
    Adaptation.DELAYED_MESSAGES.note();
    queuedBytes += ((MessageLite) message).getSerializedSize();
    if (isFirst || (isFull() && !wasFull)) {
      try {
        var _ = loop.schedule(this::drain, isFull() ? 0 : DELAY_NANOS, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException stopped) {
        queue.clear(); // the connection has ended with its thread
      }
    }
  }

  private boolean isFull() {
    return queuedBytes >= QUEUED_BYTES_MAX;
  }

  private void drain() {
    try {
      if (sendQueued() && isReady()) {
        onReady.run();
      }
    } catch (RuntimeException | Error error) { // the loop would hide it
      fail(error);
    }
  }

  private synchronized void fail(Throwable error) {
    queue.clear();
    super.close(InternalErrors.statusOf(error), new Metadata());
  }

  /** Sends the queue, and returns whether it was full. */
  private synchronized boolean sendQueued() {
    boolean wasFull = isFull();
    try {
      for (R message = queue.poll(); message != null; message = queue.poll()) {
        super.sendMessage(message);
      }
    } catch (RuntimeException | Error error) {
      fail(error); // no later message may follow a lost one
    }
    queuedBytes = 0;
    return wasFull;
  }

  @Override
  public boolean isReady() {
    return !isFull() && super.isReady();
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    var _ = sendQueued();
    super.close(status, trailers);
  }
}
