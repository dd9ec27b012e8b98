package io.raftkv.adapters.grpc.call;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that has arrived in the message of another call. It has the connection and the
 * headers of that call, and passes interceptors and handler as if it had come alone. Thread-safe.
 */
public final class CarriedCall<Q, R> extends ServerCall<Q, R> {
  private final ServerCall<?, ?> carrier;
  private final MethodDescriptor<Q, R> method;
  private final Consumer<End<R>> onEnd;

  // Guarded by this.
  private @Nullable Listener<Q> listener; // from the end of the start until its last event
  private @Nullable R response;
  private boolean isClosed;

  /**
   * The end of a call.
   *
   * @param response null if the call has failed
   */
  public record End<R>(@Nullable R response, Status status, Metadata trailers) {}

  /** Creates a call that reports its end once, on any thread. */
  public CarriedCall(
      ServerCall<?, ?> carrier, MethodDescriptor<Q, R> method, Consumer<End<R>> onEnd) {
    this.carrier = carrier;
    this.method = method;
    this.onEnd = onEnd;
  }

  /** Gives the request to the handler. */
  public void start(ServerCallHandler<Q, R> handler, Metadata headers, Q request) {
    Listener<Q> started = handler.startCall(this, headers);
    started.onMessage(request);
    started.onHalfClose();
    synchronized (this) {
      if (!isClosed) {
        listener = started;
        return;
      }
    }
    started.onComplete();
  }

  /** Tells the handler that the client has gone. Does nothing after the call's end. */
  public void cancel() {
    Listener<Q> open = takeListener();
    if (open != null) {
      open.onCancel();
    }
  }

  private synchronized @Nullable Listener<Q> takeListener() {
    Listener<Q> open = listener;
    listener = null;
    return open;
  }

  @Override
  public synchronized void sendMessage(R message) {
    response = message;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    End<R> end;
    Listener<Q> open;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      end = new End<>(status.isOk() ? response : null, status, trailers);
      open = takeListener();
    }
    onEnd.accept(end);
    if (open != null) {
      open.onComplete();
    }
  }

  @Override
  public void request(int messages) {} // the start delivers the only one

  @Override
  public void sendHeaders(Metadata headers) {} // the carrier sends its own

  @Override
  public boolean isCancelled() {
    return carrier.isCancelled();
  }

  @Override
  public Attributes getAttributes() {
    return carrier.getAttributes();
  }

  @Override
  public @Nullable String getAuthority() {
    return carrier.getAuthority();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
