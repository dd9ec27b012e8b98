package io.raftkv.adapters.grpc.v1;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.ClusterCalls;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.protocol.v1.AddMemberRequest;
import io.raftkv.protocol.v1.AddMemberResponse;
import io.raftkv.protocol.v1.Alarm;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.Condition;
import io.raftkv.protocol.v1.Election;
import io.raftkv.protocol.v1.ListElectionsRequest;
import io.raftkv.protocol.v1.ListElectionsResponse;
import io.raftkv.protocol.v1.ListMembersRequest;
import io.raftkv.protocol.v1.ListMembersResponse;
import io.raftkv.protocol.v1.Member;
import io.raftkv.protocol.v1.PromoteMemberRequest;
import io.raftkv.protocol.v1.PromoteMemberResponse;
import io.raftkv.protocol.v1.RemoveMemberRequest;
import io.raftkv.protocol.v1.RemoveMemberResponse;
import io.raftkv.protocol.v1.StatusRequest;
import io.raftkv.protocol.v1.StatusResponse;
import io.raftkv.protocol.v1.TakeSnapshotRequest;
import io.raftkv.protocol.v1.TakeSnapshotResponse;
import io.raftkv.protocol.v1.TransferLeadershipRequest;
import io.raftkv.protocol.v1.TransferLeadershipResponse;
import org.jspecify.annotations.Nullable;

/** The service {@code Cluster} of {@code raftkv.v1}. Thread-safe. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private final UseCases useCases;

  public ClusterService(UseCases useCases) {
    this.useCases = useCases;
  }

  private static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
    Admission.Granted caller = AuthInterceptor.ADMISSION.get();
    UnaryResponder.call(
        client,
        () -> caller.statusFilter().statistics(useCases.node(), useCases.shards()),
        store -> status(caller, store));
  }

  private StatusResponse status(Admission.Granted caller, StoreStatistics store) {
    Leadership leadership = caller.statusFilter().of(useCases.cluster().leadership());
    NodeStatus.NotReady notReady = useCases.node().status().notReady();
    NodeCondition condition = caller.statusFilter().of(useCases.node().condition());
    boolean showsHash = caller.seesStateHash();
    StatusResponse.Builder status = StatusResponse.newBuilder();
    if (condition != null) {
      status.setCondition(condition(condition, showsHash));
    }
    return status
        .setNodeId(leadership.nodeId())
        .setRole(leadership.role())
        .setLeaderId(text(leadership.leaderId()))
        .setLeaderHttpAddress(text(leadership.leaderHttpAddress()))
        .setTerm(leadership.term())
        .setCommitIndex(leadership.commitIndex())
        .setAppliedIndex(leadership.appliedIndex())
        .setLastLogIndex(leadership.lastLogIndex())
        .setSnapshotIndex(leadership.snapshotIndex())
        .setRevision(Math.max(0, store.revision())) // an unknown revision is left out
        .setKeys(store.keyCount())
        .setStateHash(showsHash ? store.stateHash() : "")
        .setNotReady(notReady == null ? "" : notReady.code())
        .setNotReadyMessage(notReady == null ? "" : notReady.message())
        .build();
  }

  private static Condition condition(NodeCondition known, boolean showsHash) {
    Condition.Builder condition =
        Condition.newBuilder()
            .setTerm(known.term())
            .setUptimeSeconds(known.uptimeMillis() / 1_000)
            .setSizeBytes(known.sizeBytes())
            .setQuotaBytes(known.quotaBytes())
            .setLimitBytes(known.limitBytes())
            .setCommit(known.commit())
            .setStateHash(showsHash ? known.stateHash() : "")
            .setStateIndex(showsHash ? known.stateIndex() : 0);
    if (known.diskFreeBytes() >= 0) {
      condition.setDiskFreeBytes(known.diskFreeBytes());
    }
    if (known.lastBackupMillis() > 0) {
      condition.setLastBackupAtMillis(known.lastBackupMillis());
    }
    known
        .alarms()
        .forEach(
            alarm ->
                condition.addAlarms(
                    Alarm.newBuilder()
                        .setCode(alarm.code())
                        .setMessage(alarm.message())
                        .setSinceMillis(alarm.sinceMillis())));
    return condition.build();
  }

  @Override
  public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> client) {
    // Read here, because the reply comes on another thread, which has no context.
    boolean showsHash = AuthInterceptor.ADMISSION.get().seesStateHash();
    UnaryResponder.call(
        client,
        () ->
            useCases
                .cluster()
                .members()
                .thenApply(AuthInterceptor.ADMISSION.get().statusFilter()::of),
        members ->
            ListMembersResponse.newBuilder()
                .addAllMembers(members.stream().map(one -> member(one, showsHash)).toList())
                .build());
  }

  private static Member member(Cluster.Member member, boolean showsHash) {
    Member.Builder listed = Member.newBuilder();
    NodeCondition condition = member.condition();
    if (condition != null) {
      listed.setCondition(condition(condition, showsHash));
    }
    return listed
        .setNodeId(member.id())
        .setAddress(member.address())
        .setVoter(member.voter())
        .setState(member.state())
        .setHttpAddress(text(member.httpAddress()))
        .setMatchIndex(member.matchIndex())
        .setAppliedIndex(member.appliedIndex())
        .setLag(member.lag())
        .setNotServing(text(member.unavailableReason()))
        .setVersion(text(member.version()))
        .build();
  }

  @Override
  public void listElections(
      ListElectionsRequest request, StreamObserver<ListElectionsResponse> client) {
    ListElectionsResponse.Builder response = ListElectionsResponse.newBuilder();
    for (Cluster.Election election : useCases.cluster().elections()) {
      response.addElections(
          Election.newBuilder()
              .setAtMillis(election.atMillis())
              .setOldLeaderId(text(election.oldLeaderId()))
              .setNewLeaderId(election.newLeaderId())
              .setTerm(election.term()));
    }
    UnaryResponder.handle(client, responder -> responder.send(response.build()));
  }

  @Override
  public void addMember(AddMemberRequest request, StreamObserver<AddMemberResponse> client) {
    UnaryResponder.handle(
        client,
        responder -> {
          if (!PeerAddress.isValid(request.getAddress())) {
            throw CallException.invalid(
                "invalid_request",
                "address is the host:port at which the other nodes reach this one, such as"
                    + " node2:7000");
          }
          String nodeId = ClusterCalls.nodeId(request.getNodeId());
          responder.respond(
              useCases
                  .cluster()
                  .join(new JoinRequest(nodeId, request.getAddress(), request.getLearner())),
              reply -> {
                var _ = ClusterCalls.done(reply);
                return AddMemberResponse.getDefaultInstance();
              });
        });
  }

  @Override
  public void promoteMember(
      PromoteMemberRequest request, StreamObserver<PromoteMemberResponse> client) {
    UnaryResponder.acknowledge(
        client,
        () -> useCases.cluster().promote(ClusterCalls.nodeId(request.getNodeId())),
        ClusterCalls::done,
        PromoteMemberResponse.getDefaultInstance());
  }

  @Override
  public void removeMember(
      RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> client) {
    UnaryResponder.acknowledge(
        client,
        () -> useCases.cluster().remove(ClusterCalls.nodeId(request.getNodeId())),
        ClusterCalls::done,
        RemoveMemberResponse.getDefaultInstance());
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> client) {
    UnaryResponder.call(
        client,
        () ->
            request.getNodeId().isEmpty()
                ? useCases.cluster().stepDown()
                : useCases.cluster().transfer(ClusterCalls.nodeId(request.getNodeId())),
        reply ->
            TransferLeadershipResponse.newBuilder().setLeaderId(ClusterCalls.done(reply)).build());
  }

  @Override
  public void takeSnapshot(
      TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> client) {
    UnaryResponder.call(
        client,
        () -> useCases.snapshots().take(),
        reply ->
            switch (reply) {
              case SnapshotReply.Taken(var snapshot) ->
                  TakeSnapshotResponse.newBuilder().setName(snapshot.name()).build();
              case SnapshotReply.Refused(var why) -> throw new CallException(Problems.of(why));
              case SnapshotReply.Failed(String reason) ->
                  throw new CallException(Problems.snapshotFailed(reason));
            });
  }
}
