package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.GetQueueResponse;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.UnlockResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
        () -> {
          Key name = messages.name(request.getName());
          long lease = LockMessages.lease(request.getLease());
          var release = messages.locks().release(name, lease, request.getToken());
          return release.thenCombine(
              request.getCheckLease()
                  ? hasOnly(lease, Locks.key(name, lease))
                  : CompletableFuture.completedFuture(false),
              Unlocked::new);
        },
        unlocked ->
            UnlockResponse.newBuilder()
                .setReleased(LockMessages.done(unlocked.release()))
                .setLeaseHasNoKeys(unlocked.leaseHasNoKeys())
                .build());
  }

  private record Unlocked(LockReply<Boolean> release, boolean leaseHasNoKeys) {}

  /** Returns whether the lease certainly has no key but this one. */
  private static CompletableFuture<Boolean> hasOnly(long lease, Key key) {
    return AuthInterceptor.ADMISSION
        .get()
        .store()
        .leases()
        .hasOnly(lease, KeyRanges.of(List.of(KeyRange.of(key))))
        .thenApply(reply -> reply instanceof LeaseReply.Done<Boolean>(Boolean only) && only);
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
