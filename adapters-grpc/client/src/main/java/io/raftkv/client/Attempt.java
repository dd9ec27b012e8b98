package io.raftkv.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A single attempt of a client's call, at one endpoint. It reports its end once, unless it is
 * cancelled before it begins.
 */
final class Attempt<Q, R> extends ClientCall.Listener<R> {
  private final Endpoint endpoint;
  private final Consumer<R> onResponse;
  private final Consumer<AttemptFailure> onFailure;
  private final ReentrantLock lock = new ReentrantLock(); // guards the call and its cancellation
  private @Nullable ClientCall<Q, R> call;
  private boolean cancelled;
  private volatile boolean sent;
  private volatile @Nullable ClientCall<Q, R>
      routed; // the call, if its response may name the leader
  private boolean responding; // used, like the response, only by the thread of the call's events
  private @Nullable R response;

  Attempt(Endpoint endpoint, Consumer<R> onResponse, Consumer<AttemptFailure> onFailure) {
    this.endpoint = endpoint;
    this.onResponse = onResponse;
    this.onFailure = onFailure;
  }

  /**
   * Returns a tracer that runs the action when a connection takes the request. No server can have
   * applied the request before.
   */
  static ClientStreamTracer.Factory onSent(Runnable action) {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void streamCreated(Attributes transport, Metadata sentHeaders) {
            action.run();
          }
        };
      }
    };
  }

  void begin(MethodDescriptor<Q, R> method, Q request, Metadata headers, long nanos) {
    lock.lock();
    try {
      if (cancelled) {
        return;
      }
      CallOptions options =
          CallOptions.DEFAULT
              .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
              .withStreamTracerFactory(onSent(() -> sent = true));
      ClientCall<Q, R> begun = endpoint.channel().newCall(method, options);
      call = begun;
      routed = LeaderRoute.isRouted(request) ? begun : null;
      begun.start(this, headers);
      begun.request(2); // a second response would be an error
      begun.sendMessage(request);
      begun.halfClose();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Notes that another call carries the request, and will report its end. Returns false if the
   * attempt is cancelled.
   */
  boolean beginShared() {
    lock.lock();
    try {
      sent |= !cancelled;
      return !cancelled;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the attempt with the failure of the call that has carried it. */
  void fail(AttemptFailure failure) {
    onFailure.accept(failure);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Returns whether the server may have received the request. */
  boolean isSent() {
    return sent;
  }

  /** Cancels the attempt, because nothing waits for its response any more. */
  void cancel() {
    lock.lock();
    try {
      cancelled = true;
      if (call != null) {
        call.cancel("the caller does not wait for the answer any more", null);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Cancels the attempt if no connection has taken the request yet, so that nothing was done. */
  void cancelUnsent() {
    lock.lock();
    try {
      if (call != null && !sent) {
        call.cancel("the endpoint accepted no request in time", null);
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onHeaders(Metadata headers) {
    responding = true;
    endpoint.recordTag(headers);
    ClientCall<Q, R> write = routed;
    if (write != null) {
      endpoint.recordLeader(LeaderHint.of(headers, write.getAttributes()));
    }
  }

  @Override
  public void onMessage(R message) {
    response = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    R message = response;
    if (status.isOk() && message != null) {
      onResponse.accept(message);
    } else {
      Status why = status.isOk() ? Status.INTERNAL.withDescription("no answer came") : status;
      onFailure.accept(AttemptFailure.of(endpoint.name(), why, trailers, sent, responding));
    }
  }
}
