package io.raftkv.client.testing;

import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.v1.GetLeaderRequest;
import io.raftkv.protocol.v1.GetLeaderResponse;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.ProclaimRequest;
import io.raftkv.protocol.v1.ProclaimResponse;

/** The fake server's LeaderElection service. Thread-safe. */
final class FakeElectionService extends LeaderElectionGrpc.LeaderElectionImplBase {
  private final FakeServices services;

  FakeElectionService(FakeServices services) {
    this.services = services;
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    services.write(client, () -> services.locks().proclaim(request));
  }

  @Override
  public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> client) {
    FakeLocks locks = services.locks();
    services.await(
        client,
        request.getWaitMillis(),
        () -> {},
        () -> locks.changed(request),
        () -> locks.leader(request));
  }
}
