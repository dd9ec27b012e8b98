package io.raftkv.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.protocol.local.LocalEncoding;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.protocol.local.LocalTransport.Header;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request to a node in this process. The listener never runs on a thread of the
 * node. It runs on the client's thread, or on the caller's thread if a unary call has ended during
 * its start.
 */
final class LocalCall<Q, R> extends ClientCall<Q, R> implements LocalTransport.Listener {
  private final LocalTransport transport;
  private final MethodDescriptor<Q, R> method;
  private final CallOptions options;
  private final ClientThreads threads;
  private final int messageBytesMax;

  // Written before the request is sent.
  private Listener<R> listener = new Listener<>() {};
  private List<Header> requestHeaders = List.of();
  private byte[] request = new byte[0];

  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Queue<byte[]> messages = new ArrayDeque<>(1);
  private LocalTransport.@Nullable Call sent;
  private @Nullable Future<?> timer;
  private @Nullable List<Header> responseHeaders;
  private @Nullable Status status;
  private List<Header> trailers = List.of();
  private long demand;
  private boolean isDelivering; // whether a thread will look for further events
  private boolean isClosed; // whether the listener has got its last event

  LocalCall(
      LocalTransport transport,
      MethodDescriptor<Q, R> method,
      CallOptions options,
      ClientThreads threads,
      int messageBytesMax) {
    this.transport = transport;
    this.method = method;
    this.options = options;
    this.threads = threads;
    this.messageBytesMax = messageBytesMax;
  }

  @Override
  public void start(Listener<R> responses, Metadata headers) {
    listener = responses;
    for (ClientStreamTracer.Factory tracers : options.getStreamTracerFactories()) {
      tracers
          .newClientStreamTracer(ClientStreamTracer.StreamInfo.newBuilder().build(), headers)
          .streamCreated(Attributes.EMPTY, headers);
    }
    requestHeaders = LocalEncoding.headers(headers);
  }

  @Override
  public void sendMessage(Q message) {
    request = LocalEncoding.bytes(Objects.requireNonNull(message));
  }

  @Override
  public void halfClose() {
    lock.lock();
    try {
      if (status != null) {
        return;
      }
      isDelivering = true;
    } finally {
      lock.unlock();
    }
    Deadline deadline = options.getDeadline();
    long nanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    LocalTransport.Call call =
        transport.start(method.getFullMethodName(), requestHeaders, request, nanos, this);
    boolean hasEnded;
    boolean deliversHere;
    lock.lock();
    try {
      sent = call;
      hasEnded = status != null;
      if (!hasEnded && deadline != null) {
        timer = threads.after(Duration.ofNanos(nanos), () -> abort(Status.DEADLINE_EXCEEDED));
      }
      deliversHere = hasEnded && method.getType() == MethodDescriptor.MethodType.UNARY;
      isDelivering = deliversHere;
    } finally {
      lock.unlock();
    }
    if (hasEnded) {
      call.cancel(); // the end may be that of another thread
    }
    if (deliversHere) {
      deliver();
    } else {
      change(() -> {});
    }
  }

  @Override
  public void request(int more) {
    change(() -> demand += more);
  }

  @Override
  public void cancel(@Nullable String why, @Nullable Throwable cause) {
    abort(Status.CANCELLED.withDescription(why).withCause(cause));
  }

  /** Ends the call on this side, and drops the messages that the listener has not got. */
  private void abort(Status why) {
    LocalTransport.Call call;
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      messages.clear();
      status = why;
      trailers = List.of();
      call = sent;
    } finally {
      lock.unlock();
    }
    if (call != null) {
      call.cancel();
    }
    change(() -> {});
  }

  @Override
  public void onHeaders(List<Header> headers) {
    change(() -> responseHeaders = headers);
  }

  @Override
  public void onMessage(byte[] message) {
    change(
        () -> {
          if (status == null) {
            messages.add(message);
          }
        });
  }

  @Override
  public void onClose(int code, String description, List<Header> last) {
    change(
        () -> {
          if (status == null) {
            status =
                Status.fromCodeValue(code)
                    .withDescription(description.isEmpty() ? null : description);
            trailers = last;
          }
        });
  }

  /** Makes a change under the lock, and has its events delivered. */
  private void change(Runnable step) {
    boolean begins;
    lock.lock();
    try {
      step.run();
      begins = !isDelivering && hasEvent();
      isDelivering |= begins;
    } finally {
      lock.unlock();
    }
    if (begins) {
      threads.execute(this::deliver);
    }
  }

  /** The events of a single response wait for each other, to share one task. Requires the lock. */
  private boolean hasEvent() {
    if (isClosed || (status == null && method.getType().serverSendsOneMessage())) {
      return false;
    }
    return responseHeaders != null || (messages.isEmpty() ? status != null : demand > 0);
  }

  private void deliver() {
    for (Runnable event = nextEvent(); event != null; event = nextEvent()) {
      try {
        event.run();
      } catch (RuntimeException error) {
        abort(Status.CANCELLED.withDescription("Failed to read message.").withCause(error));
      }
    }
  }

  private @Nullable Runnable nextEvent() {
    lock.lock();
    try {
      isDelivering = hasEvent();
      if (!isDelivering) {
        return null;
      }
      List<Header> headers = responseHeaders;
      if (headers != null) {
        responseHeaders = null;
        return () -> listener.onHeaders(LocalEncoding.metadata(headers));
      }
      byte[] message = messages.poll();
      if (message != null) {
        demand--;
        LocalTransport.Call call = Objects.requireNonNull(sent);
        return () -> deliver(message, call);
      }
      isClosed = true;
      if (timer != null) {
        timer.cancel(false);
      }
      Status end = Objects.requireNonNull(status);
      List<Header> last = trailers;
      return () -> listener.onClose(end, LocalEncoding.metadata(last));
    } finally {
      lock.unlock();
    }
  }

  private void deliver(byte[] message, LocalTransport.Call call) {
    call.read(message.length);
    if (message.length > messageBytesMax) {
      abort(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "gRPC message exceeds maximum size " + messageBytesMax + ": " + message.length));
    } else {
      listener.onMessage(method.parseResponse(new ByteArrayInputStream(message)));
    }
  }
}
