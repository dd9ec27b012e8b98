package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.protocol.v1.CampaignRequest;
import io.raftkv.protocol.v1.CampaignResponse;
import io.raftkv.protocol.v1.GetLeaderRequest;
import io.raftkv.protocol.v1.GetLeaderResponse;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.ObserveRequest;
import io.raftkv.protocol.v1.ObserveResponse;
import io.raftkv.protocol.v1.ProclaimRequest;
import io.raftkv.protocol.v1.ProclaimResponse;
import io.raftkv.protocol.v1.ResignRequest;
import io.raftkv.protocol.v1.ResignResponse;

/** The service {@code LeaderElection} of {@code raftkv.v1}. Thread-safe. */
public final class ElectionService extends LeaderElectionGrpc.LeaderElectionImplBase {
  private final LockMessages messages;

  public ElectionService(LockMessages messages) {
    this.messages = messages;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
    messages.acquire(
        client,
        request.getName(),
        request.getLease(),
        request.hasWaitMillis() ? request.getWaitMillis() : null,
        request.getValue(),
        request.getKeepPlace(),
        won -> CampaignResponse.newBuilder().setLeader(won.getHolder()).build());
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            messages
                .locks()
                .proclaim(
                    messages.name(request.getName()),
                    LockMessages.lease(request.getLease()),
                    request.getToken(),
                    messages.value(request.getValue())),
        reply ->
            ProclaimResponse.newBuilder()
                .setLeader(LockMessages.message(LockMessages.done(reply)))
                .build());
  }

  @Override
  public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> client) {
    LockMessages.respond(
        client,
        () ->
            messages.change(request.getName(), request.getSeenRevision(), request.getWaitMillis()),
        queue -> {
          GetLeaderResponse.Builder response = GetLeaderResponse.newBuilder();
          Locks.Contender first = queue.first();
          return first == null
              ? response.build()
              : response.setLeader(LockMessages.message(first)).build();
        });
  }

  @Override
  public void observe(ObserveRequest request, StreamObserver<ObserveResponse> client) {
    UnaryResponder.openStream(
        client,
        () -> LeaderStream.open(messages.locks(), messages.name(request.getName()), client));
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            messages
                .locks()
                .release(
                    messages.name(request.getName()),
                    LockMessages.lease(request.getLease()),
                    request.getToken()),
        reply -> ResignResponse.newBuilder().setResigned(LockMessages.done(reply)).build());
  }
}
