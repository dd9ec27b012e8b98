package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.GetQueueResponse;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.UnlockResponse;

/** The service {@code Lock} of {@code raftkv.v1}. Thread-safe. */
public final class LockService extends LockGrpc.LockImplBase {
  private static final int CONTENDERS_MAX = 1_000;

  private final LockMessages messages;

  public LockService(LockMessages messages) {
    this.messages = messages;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    messages.acquire(
        client,
        request.getName(),
        request.getLease(),
        request.hasWaitMillis() ? request.getWaitMillis() : null,
        request.getValue(),
        request.getKeepPlace(),
        response -> response);
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            messages
                .locks()
                .release(
                    messages.name(request.getName()),
                    LockMessages.lease(request.getLease()),
                    request.getToken()),
        reply -> UnlockResponse.newBuilder().setReleased(LockMessages.done(reply)).build());
  }

  @Override
  public void getQueue(GetQueueRequest request, StreamObserver<GetQueueResponse> client) {
    UnaryResponder.call(
        client,
        () -> messages.locks().show(messages.name(request.getName())),
        reply -> response(LockMessages.done(reply)));
  }

  private static GetQueueResponse response(Locks.Queue queue) {
    GetQueueResponse.Builder response =
        GetQueueResponse.newBuilder()
            .setRevision(queue.revision())
            .setTotal(queue.contenders().size());
    queue.contenders().stream()
        .limit(CONTENDERS_MAX)
        .forEach(contender -> response.addContenders(LockMessages.message(contender)));
    return response.build();
  }
}
