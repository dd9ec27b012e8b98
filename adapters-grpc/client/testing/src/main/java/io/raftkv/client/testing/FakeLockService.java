package io.raftkv.client.testing;

import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.v1.GetQueueRequest;
import io.raftkv.protocol.v1.GetQueueResponse;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.LockResponse;
import io.raftkv.protocol.v1.UnlockRequest;
import io.raftkv.protocol.v1.UnlockResponse;

/** The fake server's Lock service. Thread-safe. */
final class FakeLockService extends LockGrpc.LockImplBase {
  private final FakeServices services;

  FakeLockService(FakeServices services) {
    this.services = services;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    FakeLocks locks = services.locks();
    services.await(
        client,
        request.hasWaitMillis() ? request.getWaitMillis() : Long.MAX_VALUE / 1_000_000,
        () -> locks.join(request),
        () -> locks.acquired(request),
        () -> {
          throw locks.givenUp(request);
        });
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    services.write(client, () -> services.locks().unlock(request));
  }

  @Override
  public void getQueue(GetQueueRequest request, StreamObserver<GetQueueResponse> client) {
    services.read(client, () -> services.locks().queue(request));
  }
}
