package io.raftkv.adapters.grpc.call;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseSizes;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the response or the error of one unary gRPC call. For one thread at a time. A client that
 * has gone causes no error.
 */
public final class UnaryResponder<R> {
  private final ServerCallStreamObserver<R> client;

  private final Reservation reservation = CallMemory.RESERVATION.get();

  private UnaryResponder(StreamObserver<R> client) {
    this.client = (ServerCallStreamObserver<R>) client;
    this.client.setOnCancelHandler(() -> {}); // otherwise responses to cancelled calls throw
  }

  /** Handles a call, and responds with an error if the handler throws. */
  public static <R> void handle(StreamObserver<R> client, Consumer<UnaryResponder<R>> handler) {
    UnaryResponder<R> responder = new UnaryResponder<>(client);
    responder.guarded(() -> handler.accept(responder));
  }

  /** Handles a call that makes one request, and responds with what is made from the reply. */
  public static <T, R> void call(
      StreamObserver<R> client, Supplier<CompletableFuture<T>> request, Function<T, R> response) {
    handle(client, responder -> responder.respond(request.get(), response));
  }

  /** Works as {@link #call} for a fixed response, which is sent unless the check throws. */
  public static <T, R> void acknowledge(
      StreamObserver<R> client,
      Supplier<CompletableFuture<T>> request,
      Consumer<T> check,
      R response) {
    call(
        client,
        request,
        reply -> {
          check.accept(reply);
          return response;
        });
  }

  /** Waits for the reply, and sends the response that is made from it. */
  public <T> void respond(CompletableFuture<T> reply, Function<T, R> response) {
    await(reply, ended -> send(response.apply(ended)));
  }

  /** Reads a key, and sends the response once there is memory for it. */
  public void read(Supplier<CompletableFuture<ReadReply>> read, Function<ReadReply, R> response) {
    respondGranted(reservation.read(read, ResponseSizes::of, ResponseValues::of), response);
  }

  /** Returns the memory for the response. */
  public Reservation reservation() {
    return reservation;
  }

  /** Sends the response to a read or write that went through the {@link #reservation}. */
  public <T> void respondGranted(CompletableFuture<Optional<T>> reply, Function<T, R> response) {
    respond(
        reply,
        granted ->
            response.apply(
                granted.orElseThrow(() -> new CallException(Problems.noMemoryForResponse()))));
  }

  /** Waits for the reply, and makes the response on another thread because that may take long. */
  public <T> void respondOn(
      Executor executor, CompletableFuture<T> reply, Function<T, R> response) {
    var _ =
        reply.whenCompleteAsync(
            (ended, error) -> completed(ended, error, it -> send(response.apply(it))), executor);
  }

  /** Reads a page, and sends the response. */
  public void respond(KeyValueStore store, PageQuery query, Function<PageReply.Page, R> response) {
    boolean withValues = query.valueBytes() < Long.MAX_VALUE;
    respondGranted(
        reservation.read(
            () -> store.scan(query),
            reply ->
                reply instanceof PageReply.Page page
                    ? ResponseBudget.bytesOf(page.entries(), withValues)
                    : 0,
            reply -> ResponseValues.of(reply, withValues)),
        reply -> response.apply(found(reply)));
  }

  private static PageReply.Page found(PageReply reply) {
    return switch (reply) {
      case PageReply.Page page -> page;
      case ReadFailure failure -> throw new CallException(Problems.of(failure));
    };
  }

  /** Starts a stream that sends its own messages. Responds with an error if the request is bad. */
  public static <R> void openStream(StreamObserver<R> client, Runnable start) {
    try {
      start.run();
    } catch (CallException error) {
      client.onError(error(error.problem()));
    }
  }

  private <T> void await(CompletableFuture<T> reply, Consumer<T> then) {
    var _ = reply.whenComplete((ended, error) -> completed(ended, error, then));
  }

  private <T> void completed(T ended, @Nullable Throwable error, Consumer<T> then) {
    if (error == null) {
      guarded(() -> then.accept(ended));
    } else {
      failInternally(error);
    }
  }

  private void guarded(Runnable handler) {
    try {
      handler.run();
    } catch (CallException error) {
      fail(error.problem());
    } catch (RuntimeException | Error error) { // nothing else would respond on this thread
      failInternally(error);
    }
  }

  public void send(R response) {
    client.onNext(response);
    client.onCompleted();
  }

  private void fail(Problem problem) {
    client.onError(error(problem));
  }

  public static StatusRuntimeException error(Problem problem) {
    return Statuses.of(problem).asRuntimeException(Statuses.trailers(problem));
  }

  private void failInternally(Throwable error) {
    client.onError(InternalErrors.statusOf(error).asRuntimeException());
  }
}
