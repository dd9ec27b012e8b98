package io.raftkv.adapters.grpc.call;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.protocol.v1.PutEachResponse.Failure;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that has arrived in the message of another call. It has the connection and the
 * headers of that call, and passes interceptors and handler as if it had come alone. Its owner ends
 * it by {@link #complete} or {@link #cancel}. Thread-safe.
 */
public final class CarriedCall<Q, R> extends ServerCall<Q, R> {
  private final Carrier carrier;
  private final MethodDescriptor<Q, R> method;
  private final @Nullable Deadline deadline;
  private final BiConsumer<CarriedCall<Q, R>, Result<R>> onResult;
  private volatile boolean isCancelled;
  // Guarded by this.
  private @Nullable Listener<Q> listener; // from the end of the start until its last event
  private @Nullable Metadata headers;
  private @Nullable R response;
  private boolean isClosed;
  private boolean hasEnded;

  /**
   * The handler's response or error.
   *
   * @param headers null if it has sent none
   * @param response null if the call has failed
   */
  public record Result<R>(
      @Nullable Metadata headers, @Nullable R response, Status status, Metadata trailers) {
    /** Returns the status and the trailers as a message. */
    public Failure failure() {
      Failure.Builder failure =
          Failure.newBuilder()
              .setCode(status.getCode().value())
              .setDescription(Objects.requireNonNullElse(status.getDescription(), ""));
      byte[] details = trailers.get(Statuses.DETAIL_BYTES);
      if (details != null) {
        failure.setDetails(ByteString.copyFrom(details));
      }
      String millis = trailers.get(Statuses.PUSHBACK);
      if (millis != null) {
        failure.setRetryAfterMillis(Long.parseLong(millis));
      }
      return failure.build();
    }
  }

  /** Creates a call that reports its result once, on any thread. */
  public CarriedCall(
      Carrier carrier,
      MethodDescriptor<Q, R> method,
      @Nullable Deadline deadline,
      BiConsumer<CarriedCall<Q, R>, Result<R>> onResult) {
    this.carrier = carrier;
    this.method = method;
    this.deadline = deadline;
    this.onResult = onResult;
  }

  /** Gives the request to the handler. */
  public void start(ServerCallHandler<Q, R> handler, Q request) {
    Listener<Q> started = new Listener<>() {};
    try {
      started = handler.startCall(this, carrier.headers());
      started.onMessage(request);
      started.onHalfClose();
    } catch (RuntimeException error) { // it must not end the other calls of the carrier
      close(InternalErrors.statusOf(error), new Metadata());
    }
    synchronized (this) {
      if (!hasEnded) {
        listener = started;
        return;
      }
    }
    finish(started);
  }

  /** Tells the handler that its result has left. Does nothing after the call's end. */
  public void complete() {
    end(false);
  }

  /** Tells the handler that the client has gone. Does nothing after the call's end. */
  public void cancel() {
    end(true);
  }

  private void end(boolean cancels) {
    Listener<Q> started;
    synchronized (this) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      isCancelled = cancels;
      started = listener;
      listener = null;
    }
    if (started != null) {
      finish(started);
    }
  }

  private void finish(Listener<Q> started) {
    if (isCancelled) {
      started.onCancel();
    } else {
      started.onComplete();
    }
  }

  @Override
  public synchronized void sendHeaders(Metadata sent) {
    headers = sent;
  }

  @Override
  public synchronized void sendMessage(R message) {
    response = message;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    Result<R> result;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      result = new Result<>(headers, status.isOk() ? response : null, status, trailers);
    }
    onResult.accept(this, result);
  }

  @Override
  public void request(int messages) {} // the start delivers the only one

  @Override
  public boolean isCancelled() {
    return isCancelled
        || carrier.call().isCancelled()
        || (deadline != null && deadline.isExpired());
  }

  @Override
  public Attributes getAttributes() {
    return carrier.call().getAttributes();
  }

  @Override
  public @Nullable String getAuthority() {
    return carrier.call().getAuthority();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
