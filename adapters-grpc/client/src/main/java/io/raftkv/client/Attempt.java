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
 * cancelled before it begins, or while a stream carries it.
 */
final class Attempt<Q, R> extends ClientCall.Listener<R> {
  private final Endpoint endpoint;
  private final Consumer<R> onResponse;
  private final Consumer<AttemptFailure> onFailure;
  private final ReentrantLock lock = new ReentrantLock(); // guards the call and its cancellation
  private @Nullable ClientCall<Q, R> call;
  private @Nullable Runnable streamCancellation; // while a stream carries the request
  private boolean cancelled;
  private volatile boolean isUpload;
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
      sent = false; // a stream may have given the request back
      isUpload = CallStreams.isUpload(request);
      if (isUpload) {
        endpoint.streams().countUploads(1);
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

  /** Sends the request in a stream. Returns false if none has taken it. */
  boolean beginCarried(CarriedAttempt<?, R> carried, ClientThreads threads) {
    lock.lock();
    try {
      if (!cancelled) {
        sent = true; // the result may come at once, on another thread
        streamCancellation = endpoint.streams().carry(carried, threads);
        if (streamCancellation == null) {
          sent = false;
        }
      }
      return streamCancellation != null;
    } finally {
      lock.unlock();
    }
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
      } else if (streamCancellation != null) {
        streamCancellation.run();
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
      endpoint.recordLeader(LeaderHint.of(headers.get(LeaderHint.HEADER), write.getAttributes()));
    }
  }

  @Override
  public void onMessage(R message) {
    response = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (isUpload) {
      endpoint.streams().countUploads(-1);
    }
    R message = response;
    if (status.isOk() && message != null) {
      onResponse.accept(message);
    } else {
      Status why = status.isOk() ? Status.INTERNAL.withDescription("no answer came") : status;
      onFailure.accept(AttemptFailure.of(endpoint.name(), why, trailers, sent, responding));
    }
  }
}
