package io.raftkv.adapters.grpc.legacy;

import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.server.GrpcRemedies;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.problem.ClusterProblems;
import io.raftkv.protocol.kvstore.Election;
import io.raftkv.protocol.kvstore.GetElectionHistoryResponse;
import io.raftkv.protocol.kvstore.GetLeaderResponse;
import io.raftkv.protocol.kvstore.GetLeadershipInfoResponse;
import io.raftkv.protocol.kvstore.GetStatsResponse;
import io.raftkv.protocol.kvstore.StepdownResponse;
import io.raftkv.protocol.kvstore.TransferLeadershipResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Responses about the leadership, for clients of the first RaftKV. */
final class LegacyLeaderMessages {
  /** An address with a port. Clients may also send a name alone, such as a certificate's. */
  private static final Pattern ADDRESS = Pattern.compile(".+:\\d+");

  /** The response of a node that does not lead, and so cannot step down. */
  static final StepdownResponse NOT_THE_LEADER =
      StepdownResponse.newBuilder()
          .setError("node is not the leader")
          .setMessage("nothing was changed; call Stepdown at the leader, which GetLeader names")
          .build();

  private LegacyLeaderMessages() {}

  private static String text(@Nullable String text) {
    return text == null ? "" : text;
  }

  static CompletableFuture<GetStatsResponse> stats(UseCases useCases) {
    StatusFilter filter = AuthInterceptor.ADMISSION.get().statusFilter();
    return filter
        .statistics(useCases.node(), useCases.shards())
        .thenApply(store -> stats(store, filter.of(useCases.cluster().leadership())));
  }

  private static GetStatsResponse stats(StoreStatistics store, Leadership leadership) {
    return GetStatsResponse.newBuilder()
        .setKeyCount(store.keyCount())
        .setGetCount(store.gets())
        .setPutCount(store.puts())
        .setDeleteCount(store.deletes())
        .setRaftState(leadership.role())
        .setRaftLeader(text(leadership.leaderAddress()))
        .setRaftTerm(leadership.term())
        .setRaftLastIndex(leadership.lastLogIndex())
        .build();
  }

  /**
   * Returns the leader, with the address to which the clients of this service send their writes.
   *
   * <p>A client that called another address than the node's own, such as a proxy's, may not reach
   * the leader's address. It gets the address that it called, since every node accepts writes.
   *
   * @param called the address that the client called; null if the client does not send it
   */
  static GetLeaderResponse leader(UseCases useCases, @Nullable String called) {
    Leadership leadership = useCases.cluster().leadership();
    String address = text(leadership.leaderGrpcAddress());
    if (!address.isEmpty()
        && called != null
        && ADDRESS.matcher(called).matches()
        && !called.equals(useCases.node().status().grpcAddress())) {
      address = called;
    }
    return GetLeaderResponse.newBuilder()
        .setLeaderId(text(leadership.leaderId()))
        .setLeaderAddress(address)
        .setIsLeader(leadership.isLeader())
        .build();
  }

  static GetLeadershipInfoResponse info(Leadership leadership) {
    return GetLeadershipInfoResponse.newBuilder()
        .setNodeId(leadership.nodeId())
        .setIsLeader(leadership.isLeader())
        .setState(leadership.role())
        .setLeaderId(text(leadership.leaderId()))
        .setLeaderAddress(text(leadership.leaderAddress()))
        .setTerm(leadership.term())
        .setLastContactMs(leadership.contactMillis())
        .setCommitIndex(leadership.commitIndex())
        .setAppliedIndex(leadership.appliedIndex())
        .setLastLogIndex(leadership.lastLogIndex())
        .setLastLogTerm(leadership.lastLogTerm())
        .setNumPeers(leadership.peers())
        .setLeadershipChanges(leadership.leaderChanges())
        .setLeaderStabilityMs(leadership.leaderMillis())
        .build();
  }

  static GetElectionHistoryResponse history(List<Cluster.Election> elections) {
    GetElectionHistoryResponse.Builder response =
        GetElectionHistoryResponse.newBuilder().setCount(elections.size());
    for (Cluster.Election election : elections) {
      response.addElections(
          Election.newBuilder()
              .setTimestampMs(election.atMillis())
              .setOldLeaderId(text(election.oldLeaderId()))
              .setNewLeaderId(election.newLeaderId())
              .setTerm(election.term())
              .setReason(reason(election.cause())));
    }
    return response.build();
  }

  private static String reason(Cluster.Cause cause) {
    return switch (cause) {
      case ELECTION -> "election";
      case TRANSFER -> "transfer";
      case STEP_DOWN -> "stepdown";
    };
  }

  static StepdownResponse steppedDown(ChangeReply reply) {
    return reply instanceof ChangeReply.Done(String leaderId)
        ? StepdownResponse.newBuilder().setSuccess(true).setMessage(leaderId + " leads now").build()
        : StepdownResponse.newBuilder().setError(refusal(reply)).build();
  }

  static TransferLeadershipResponse transferred(String target, ChangeReply reply) {
    return reply instanceof ChangeReply.Done(String leaderId)
        ? TransferLeadershipResponse.newBuilder()
            .setSuccess(true)
            .setTargetNodeId(leaderId)
            .setMessage("leadership transfer initiated")
            .build()
        : notTransferred(target, refusal(reply));
  }

  static TransferLeadershipResponse notTransferred(String target, String why) {
    return TransferLeadershipResponse.newBuilder().setTargetNodeId(target).setError(why).build();
  }

  /** Returns the reason why a change was not made. These clients expect no status for it. */
  private static String refusal(ChangeReply reply) {
    return GrpcRemedies.text(ClusterProblems.of(reply));
  }
}
