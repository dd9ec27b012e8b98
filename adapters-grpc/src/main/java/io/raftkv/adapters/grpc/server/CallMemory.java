package io.raftkv.adapters.grpc.server;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Gives each call a {@link Reservation}, and ends it once the response has left the socket or the
 * client is gone. Responses that no method has reserved memory for are counted here. Thread-safe.
 */
public final class CallMemory implements ServerInterceptor {
  /** The memory for the response of the current call. */
  public static final Context.Key<Reservation> RESERVATION = Context.key("reservation");

  /** The names of methods that change nothing, so that their responses can be refused. */
  private static final Pattern READING =
      Pattern.compile("(Get|List).*|.*(Get|List)|Leader|LeaseLeases|LeaseTimeToLive");

  private final ResponseBudget budget;
  private final Consumer<Attributes> disconnect;
  private final Function<Problem, StatusRuntimeException> errors;

  /**
   * Creates the interceptor of one server.
   *
   * @param disconnect ends the connection of a call, and drops what was not sent
   * @param errors translates the problem of a refused call
   */
  CallMemory(
      ResponseBudget budget,
      Consumer<Attributes> disconnect,
      Function<Problem, StatusRuntimeException> errors) {
    this.budget = budget;
    this.disconnect = disconnect;
    this.errors = errors;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Attributes connection = call.getAttributes();
    CountedCall<Q, R> counted =
        new CountedCall<>(call, budget.open(() -> disconnect.accept(connection)));
    Context context = Context.current().withValue(RESERVATION, counted.reservation);
    return new SimpleForwardingServerCallListener<>(
        Contexts.interceptCall(context, counted, headers, next)) {
      @Override
      public void onComplete() {
        counted.reservation.close();
        super.onComplete();
      }

      @Override
      public void onCancel() {
        counted.cancel();
        super.onCancel();
      }
    };
  }

  private final class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Reservation reservation;
    private final boolean isUnary;
    private volatile boolean isAnswered;
    private volatile boolean isGone;
    private volatile boolean isRefused;

    CountedCall(ServerCall<Q, R> call, Reservation reservation) {
      super(call);
      this.reservation = reservation;
      this.isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    @Override
    public void sendMessage(R message) {
      if (isUnary && !reservation.isUsed() && message instanceof MessageLite response) {
        isRefused = !reserve(response.getSerializedSize());
      }
      if (!isRefused && !isGone) {
        super.sendMessage(message);
        reservation.startSending();
      }
    }

    private boolean reserve(long bytes) {
      if (bytes > ResponseBudget.SMALL_BYTES
          && READING.matcher(String.valueOf(getMethodDescriptor().getBareMethodName())).matches()) {
        return reservation.tryReserve(bytes);
      }
      reservation.force(bytes);
      return true;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      isAnswered = true;
      if (isGone) {
        reservation.close();
        super.close(
            Status.CANCELLED, trailers); // gRPC logs a success without a message as an error
      } else if (isRefused) {
        StatusRuntimeException error = errors.apply(Problems.noMemoryForResponse());
        super.close(error.getStatus(), Objects.requireNonNullElse(error.getTrailers(), trailers));
      } else {
        super.close(status, trailers);
      }
    }

    /** Ends the reservation, unless another thread may still be building the response. */
    void cancel() {
      reservation.cancel();
      isGone = true;
      if (isAnswered || !isUnary) {
        reservation.close();
      }
    }
  }
}
