package io.raftkv.client.testing;

import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.v1.GetLeaseRequest;
import io.raftkv.protocol.v1.GetLeaseResponse;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.GrantLeaseResponse;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.ListLeasesRequest;
import io.raftkv.protocol.v1.ListLeasesResponse;
import io.raftkv.protocol.v1.RenewLeaseRequest;
import io.raftkv.protocol.v1.RenewLeaseResponse;
import io.raftkv.protocol.v1.RevokeLeaseRequest;
import io.raftkv.protocol.v1.RevokeLeaseResponse;

/**
 * The fake server's Lease service. It shares the injected faults of {@link FakeServices}.
 * Thread-safe.
 */
final class FakeLeaseService extends LeaseGrpc.LeaseImplBase {
  private final FakeServices services;

  FakeLeaseService(FakeServices services) {
    this.services = services;
  }

  @Override
  public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> client) {
    services.write(client, () -> services.leases().grant(request));
  }

  @Override
  public void renew(RenewLeaseRequest request, StreamObserver<RenewLeaseResponse> client) {
    services.write(client, () -> services.leases().renew(request));
  }

  @Override
  public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> client) {
    services.write(client, () -> services.leases().revoke(request));
  }

  @Override
  public void get(GetLeaseRequest request, StreamObserver<GetLeaseResponse> client) {
    services.read(client, () -> services.leases().get(request));
  }

  @Override
  public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> client) {
    services.read(client, () -> services.leases().list(request));
  }

  @Override
  public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> client) {
    return services.keepAlive(client);
  }
}
