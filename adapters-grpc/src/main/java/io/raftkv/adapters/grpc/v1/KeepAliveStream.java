package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.adapters.grpc.server.InternalErrors;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A client's stream of lease renewals. Several requests are worked on at once, and answered in
 * their order. The caller's rights are checked again at each request, since the stream may last for
 * days. Thread-safe.
 */
final class KeepAliveStream implements StreamObserver<KeepAliveRequest> {
  /** The most leases of a request. */
  private static final int LEASES_MAX = 1_000;

  /** The most requests that are read before their responses are sent. */
  private static final int UNANSWERED_MAX = 16;

  private final ServerCallStreamObserver<KeepAliveResponse> client;

  // Guarded by this.
  private final Queue<CompletableFuture<KeepAliveResponse>> responses = new ArrayDeque<>();
  private Admission.Granted admission;
  private int answered; // since the stream last asked for requests
  private boolean complete; // whether the client sends no more requests
  private boolean ended;

  private KeepAliveStream(
      Admission.Granted admission, ServerCallStreamObserver<KeepAliveResponse> client) {
    this.admission = admission;
    this.client = client;
  }

  /** Opens the stream, which then asks for requests as fast as the client takes the responses. */
  static KeepAliveStream open(
      Admission.Granted admission, StreamObserver<KeepAliveResponse> observer) {
    ServerCallStreamObserver<KeepAliveResponse> client =
        (ServerCallStreamObserver<KeepAliveResponse>) observer;
    KeepAliveStream stream = new KeepAliveStream(admission, client);
    client.disableAutoRequest();
    client.setOnReadyHandler(stream::requestMore);
    client.setOnCancelHandler(stream::cancelled);
    client.request(UNANSWERED_MAX);
    return stream;
  }

  @Override
  public void onNext(KeepAliveRequest request) {
    CompletableFuture<KeepAliveResponse> response = response(request);
    synchronized (this) {
      responses.add(response);
    }
    var _ = response.whenComplete((_, _) -> sendResponses());
  }

  private CompletableFuture<KeepAliveResponse> response(KeepAliveRequest request) {
    if (request.getIdsCount() > LEASES_MAX) {
      return CompletableFuture.failedFuture(
          CallException.invalid(
              "invalid_request",
              "a request renews at most " + LEASES_MAX + " leases, not " + request.getIdsCount()));
    }
    Admission.Granted before;
    synchronized (this) {
      before = admission;
    }
    return renew(before.confirm(), request.getIdsList());
  }

  private CompletableFuture<KeepAliveResponse> renew(Admission confirmed, List<Long> ids) {
    return switch (confirmed) {
      case Admission.Granted now -> {
        synchronized (this) {
          admission = now;
        }
        yield renew(now.store().leases(), ids);
      }
      case Admission.Refused(Problem why) -> CompletableFuture.failedFuture(new CallException(why));
      case Admission.Later(var reply, var next) ->
          reply.thenCompose(decided -> renew(next.apply(decided), ids));
    };
  }

  private static CompletableFuture<KeepAliveResponse> renew(Leases leases, List<Long> ids) {
    List<CompletableFuture<LeaseReply<Leases.Held>>> renewals = new ArrayList<>(ids.size());
    for (long id : ids) {
      renewals.add(leases.renew(id));
    }
    return CompletableFuture.allOf(renewals.toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> {
              KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
              for (int i = 0; i < renewals.size(); i++) {
                switch (renewals.get(i).join()) {
                  case LeaseReply.Done<Leases.Held>(Leases.Held lease) ->
                      response.addRenewed(LeaseService.status(lease));
                  case LeaseReply.Failed<Leases.Held>(var why) when LeaseService.isGone(why) ->
                      response.addGone(ids.get(i));
                  case LeaseReply.Failed<Leases.Held>(var why) ->
                      throw new CallException(Problems.of(why));
                }
              }
              return response.build();
            });
  }

  private synchronized void sendResponses() {
    while (!ended && !responses.isEmpty() && responses.element().isDone()) {
      CompletableFuture<KeepAliveResponse> next = responses.remove();
      if (next.isCompletedExceptionally()) {
        end(next.exceptionNow());
      } else {
        client.onNext(next.join());
        answered++;
      }
    }
    completeIfAnswered();
    requestMore();
  }

  private synchronized void requestMore() {
    if (!ended && answered > 0 && client.isReady()) {
      client.request(answered);
      answered = 0;
    }
  }

  private void end(Throwable error) {
    ended = true;
    responses.clear();
    Throwable cause = InternalErrors.unwrap(error);
    client.onError(
        cause instanceof CallException refused
            ? UnaryResponder.error(refused.problem())
            : InternalErrors.statusOf(cause).asRuntimeException());
  }

  private void completeIfAnswered() {
    if (complete && !ended && responses.isEmpty()) {
      ended = true;
      client.onCompleted();
    }
  }

  @Override
  public synchronized void onCompleted() {
    complete = true;
    completeIfAnswered();
  }

  @Override
  public void onError(Throwable cancellation) {
    cancelled();
  }

  private synchronized void cancelled() {
    ended = true;
    responses.clear();
  }
}
