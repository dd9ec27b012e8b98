package io.raftkv.adapters.grpc.etcd.call;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.problem.Problems;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs a unary call of etcd's API: admits the caller, and sends the response or the error. */
public final class EtcdResponder {
  private EtcdResponder() {}

  /** Makes the response for a caller who was admitted. May throw an {@link EtcdException}. */
  public interface Work<R> extends Function<Admission.Granted, CompletableFuture<R>> {}

  /** Admits the caller of the current call, and responds with the result of the work. */
  public static <R> void of(StreamObserver<R> observer, Work<R> work) {
    ServerCallStreamObserver<R> client = (ServerCallStreamObserver<R>) observer;
    client.setOnCancelHandler(() -> {}); // otherwise responses to cancelled calls throw
    CallContext.CURRENT
        .get()
        .enter(
            granted -> send(client, begun(() -> work.apply(granted))),
            why -> client.onError(why.asRuntimeException()));
  }

  /** Waits for the reply of a request, which is cancelled together with its call. */
  public static <T> CompletableFuture<LockReply<T>> untilCancelled(
      Context call, Locks.Pending<T> pending) {
    Context.CancellationListener listener = _ -> pending.cancel();
    call.addListener(listener, Runnable::run);
    return pending.reply().whenComplete((_, _) -> call.removeListener(listener));
  }

  /** Starts work. An error that the work throws becomes the result. */
  public static <R> CompletableFuture<R> begun(
      java.util.function.Supplier<CompletableFuture<R>> work) {
    try {
      return work.get();
    } catch (RuntimeException | Error error) {
      return CompletableFuture.failedFuture(error);
    }
  }

  /** Returns the reply of a read or write that went through a reservation, or throws its error. */
  public static <T> T granted(Optional<T> reply) {
    return reply.orElseThrow(
        () -> new EtcdException(EtcdErrors.of(Problems.noMemoryForResponse())));
  }

  public static <R> void send(StreamObserver<R> client, CompletableFuture<R> response) {
    var _ =
        response.whenComplete(
            (made, error) -> {
              if (error == null) {
                client.onNext(made);
                client.onCompleted();
              } else {
                client.onError(statusOf(error).asRuntimeException());
              }
            });
  }

  /** Returns the status for an error; logs it unless it is meant for the client. */
  public static Status statusOf(Throwable error) {
    return InternalErrors.unwrap(error) instanceof EtcdException known
        ? known.status()
        : InternalErrors.statusOf(error);
  }
}
