package io.raftkv.client;

import io.raftkv.protocol.v1.AddMemberRequest;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.ListElectionsRequest;
import io.raftkv.protocol.v1.ListMembersRequest;
import io.raftkv.protocol.v1.PromoteMemberRequest;
import io.raftkv.protocol.v1.RemoveMemberRequest;
import io.raftkv.protocol.v1.StatusRequest;
import io.raftkv.protocol.v1.StatusResponse;
import io.raftkv.protocol.v1.TakeSnapshotRequest;
import io.raftkv.protocol.v1.TakeSnapshotResponse;
import io.raftkv.protocol.v1.TransferLeadershipRequest;
import io.raftkv.protocol.v1.TransferLeadershipResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations on the cluster, as futures: members, leadership and snapshots. Thread-safe. Reads
 * need the role {@code read}, changes need {@code admin}.
 *
 * <p>Changes carry no request id, so servers cannot recognise a change that is sent again. The
 * client therefore retries a change only if nothing was done. Otherwise the call fails with {@link
 * Outcome#UNKNOWN}: look at the members before you try again.
 */
public final class AsyncCluster {
  private final ClientCore core;
  private final Duration deadline;

  AsyncCluster(ClientCore core, Duration deadline) {
    this.core = core;
    this.deadline = deadline;
  }

  private static Optional<String> text(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** Returns the status of a single node, the one that the client currently asks. */
  public CompletableFuture<NodeStatus> status() {
    return RetriedCall.start(
        core,
        CallSpec.read(
            ClusterGrpc.getStatusMethod(),
            StatusRequest.getDefaultInstance(),
            AsyncCluster::status),
        deadline);
  }

  private static NodeStatus status(StatusResponse response) {
    return new NodeStatus(
        response.getNodeId(),
        response.getRole(),
        text(response.getLeaderId()),
        text(response.getLeaderHttpAddress()),
        response.getTerm(),
        response.getCommitIndex(),
        response.getAppliedIndex(),
        response.getLastLogIndex(),
        response.getSnapshotIndex(),
        response.getRevision(),
        response.getKeys(),
        response.getStateHash(),
        text(response.getNotReady()),
        text(response.getNotReadyMessage()));
  }

  /** Returns all members. The asked node requests the state of each member. */
  public CompletableFuture<List<Member>> members() {
    return RetriedCall.start(
        core,
        CallSpec.read(
            ClusterGrpc.getListMembersMethod(),
            ListMembersRequest.getDefaultInstance(),
            response -> response.getMembersList().stream().map(AsyncCluster::member).toList()),
        deadline);
  }

  private static Member member(io.raftkv.protocol.v1.Member member) {
    return new Member(
        member.getNodeId(),
        member.getAddress(),
        member.getVoter(),
        member.getState(),
        text(member.getHttpAddress()),
        text(member.getVersion()),
        member.getMatchIndex(),
        member.getAppliedIndex(),
        member.getLag(),
        text(member.getNotServing()));
  }

  /** Returns the changes of leader that the asked node has seen, oldest first. */
  public CompletableFuture<List<Election>> elections() {
    return RetriedCall.start(
        core,
        CallSpec.read(
            ClusterGrpc.getListElectionsMethod(),
            ListElectionsRequest.getDefaultInstance(),
            response ->
                response.getElectionsList().stream()
                    .map(
                        election ->
                            new Election(
                                Instant.ofEpochMilli(election.getAtMillis()),
                                text(election.getOldLeaderId()),
                                election.getNewLeaderId(),
                                election.getTerm()))
                    .toList()),
        deadline);
  }

  /**
   * Makes a node a voting member. Adding a member again changes nothing.
   *
   * @param address the address where the other nodes reach the new one, {@code host:port}
   */
  public CompletableFuture<@Nullable Void> addMember(String nodeId, String address) {
    return add(nodeId, address, false);
  }

  /** Makes a node a member that gets all data and serves clients, but has no vote. */
  public CompletableFuture<@Nullable Void> addLearner(String nodeId, String address) {
    return add(nodeId, address, true);
  }

  private CompletableFuture<@Nullable Void> add(String nodeId, String address, boolean learner) {
    AddMemberRequest request =
        AddMemberRequest.newBuilder()
            .setNodeId(nodeId)
            .setAddress(address)
            .setLearner(learner)
            .build();
    return RetriedCall.start(
        core, CallSpec.change(ClusterGrpc.getAddMemberMethod(), request, done -> null), deadline);
  }

  /** Gives a learner a vote. Fails with {@code learner_not_ready} until it has caught up. */
  public CompletableFuture<@Nullable Void> promoteMember(String nodeId) {
    PromoteMemberRequest request = PromoteMemberRequest.newBuilder().setNodeId(nodeId).build();
    return RetriedCall.start(
        core,
        CallSpec.change(ClusterGrpc.getPromoteMemberMethod(), request, done -> null),
        deadline);
  }

  /** Removes a member, even if it is the leader. */
  public CompletableFuture<@Nullable Void> removeMember(String nodeId) {
    RemoveMemberRequest request = RemoveMemberRequest.newBuilder().setNodeId(nodeId).build();
    return RetriedCall.start(
        core,
        CallSpec.change(ClusterGrpc.getRemoveMemberMethod(), request, done -> null),
        deadline);
  }

  /**
   * Transfers the leadership to the member that is best prepared.
   *
   * @return the id of the new leader
   */
  public CompletableFuture<String> transferLeadership() {
    return transferLeadership("");
  }

  /**
   * Transfers the leadership to the given member.
   *
   * @return the id of the new leader
   */
  public CompletableFuture<String> transferLeadership(String nodeId) {
    return RetriedCall.start(
        core,
        CallSpec.change(
            ClusterGrpc.getTransferLeadershipMethod(),
            TransferLeadershipRequest.newBuilder().setNodeId(nodeId).build(),
            TransferLeadershipResponse::getLeaderId),
        deadline);
  }

  /**
   * Takes a snapshot on the disk of the asked node.
   *
   * @return the name of the snapshot on that node
   */
  public CompletableFuture<String> takeSnapshot() {
    return RetriedCall.start(
        core,
        CallSpec.change(
            ClusterGrpc.getTakeSnapshotMethod(),
            TakeSnapshotRequest.getDefaultInstance(),
            TakeSnapshotResponse::getName),
        deadline);
  }
}
