package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.protocol.local.LocalEncoding;
import io.raftkv.protocol.local.LocalTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of a call from the same process. The handler gets its events one at a time:
 * during the start on the starting thread, and later on the loop. Thread-safe.
 */
final class LocalServerCall<Q, R> extends ServerCall<Q, R> implements LocalTransport.Call {
  static final Attributes.Key<LocalServerCall<?, ?>> ITSELF = Attributes.Key.create("local call");

  /** The unread bytes from which a stream pauses, as in gRPC's own transports. */
  static final int UNREAD_BYTES_MAX = 32 << 10;

  /** The caller counts as a client on this machine. No socket has the port 0. */
  private static final InetSocketAddress CALLER =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final MethodDescriptor<Q, R> method;
  private final @Nullable Deadline deadline;
  private final LocalTransport.Listener caller;
  private final Executor loop;
  private final Consumer<LocalServerCall<?, ?>> onEnd;
  private final Attributes attributes;
  private final AtomicLong unreadBytes = new AtomicLong();
  private volatile boolean isCancelled;

  // Guarded by this.
  private @Nullable Listener<Q> handler; // from the end of the start until its last event
  private boolean hasEnded;

  /**
   * Creates a call that has not started.
   *
   * @param onEnd runs once, after the handler's last event
   */
  LocalServerCall(
      MethodDescriptor<Q, R> method,
      @Nullable Deadline deadline,
      LocalTransport.Listener caller,
      Executor loop,
      Consumer<LocalServerCall<?, ?>> onEnd) {
    this.method = method;
    this.deadline = deadline;
    this.caller = caller;
    this.loop = loop;
    this.onEnd = onEnd;
    attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, CALLER)
            .set(ITSELF, this)
            .build();
  }

  /** Gives the request to the handler. */
  void start(ServerCallHandler<Q, R> next, Metadata headers, Q request) {
    Listener<Q> started = new Listener<>() {};
    try {
      started = next.startCall(this, headers);
      if (!method.getType().serverSendsOneMessage()) {
        started.onReady();
      }
      started.onMessage(request);
      started.onHalfClose();
    } catch (RuntimeException error) {
      close(InternalErrors.statusOf(error), new Metadata());
    } finally {
      keepOrFinish(started);
    }
  }

  private void keepOrFinish(Listener<Q> started) {
    synchronized (this) {
      if (!hasEnded) {
        handler = started;
        return;
      }
    }
    finish(started);
  }

  private void finish(Listener<Q> started) {
    try {
      if (isCancelled) {
        started.onCancel();
      } else {
        started.onComplete();
      }
    } finally {
      onEnd.accept(this);
    }
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!hasEnded) {
      caller.onHeaders(LocalEncoding.headers(headers));
    }
  }

  @Override
  public void sendMessage(R message) {
    byte[] bytes = LocalEncoding.bytes(Objects.requireNonNull(message));
    synchronized (this) {
      if (!hasEnded) {
        unreadBytes.addAndGet(bytes.length);
        caller.onMessage(bytes);
      }
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    end(status, trailers, false);
  }

  @Override
  public void cancel() {
    end(Status.CANCELLED, new Metadata(), true);
  }

  /** Ends the call as a broken connection would. */
  void disconnect() {
    end(Status.UNAVAILABLE.withDescription("the node has ended the call"), new Metadata(), true);
  }

  private void end(Status status, Metadata trailers, boolean cancels) {
    Listener<Q> started;
    synchronized (this) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      isCancelled = cancels;
      started = handler;
      handler = null;
      caller.onClose(
          status.getCode().value(),
          Objects.requireNonNullElse(status.getDescription(), ""),
          LocalEncoding.headers(trailers));
    }
    if (started != null) {
      EventLoops.run(loop, () -> finish(started));
    }
  }

  @Override
  public void read(int bytes) {
    long left = unreadBytes.addAndGet(-bytes);
    if (left < UNREAD_BYTES_MAX && left + bytes >= UNREAD_BYTES_MAX) {
      EventLoops.run(loop, this::resume);
    }
  }

  private void resume() {
    Listener<Q> started;
    synchronized (this) {
      started = handler;
    }
    if (started != null) {
      started.onReady();
    }
  }

  @Override
  public boolean isReady() {
    return !isCancelled && unreadBytes.get() < UNREAD_BYTES_MAX;
  }

  @Override
  public void request(int messages) {} // the start delivers the only one

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }

  @Nullable Deadline deadline() {
    return deadline;
  }
}
