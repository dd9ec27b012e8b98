package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.lifecycle.EarlyElection;
import io.raftkv.adapters.raft.lifecycle.JoinHandler;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.membership.MembershipChanger;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerDebugTransport;
import io.raftkv.adapters.raft.network.PeerJoinTransport;
import io.raftkv.adapters.raft.network.PeerShardTransport;
import io.raftkv.adapters.raft.peer.SnapshotTransfers;
import io.raftkv.adapters.raft.read.LeaderConfirmation;
import io.raftkv.adapters.raft.read.LeaseRenewalForwarder;
import io.raftkv.adapters.raft.read.ValueExchange;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerLoss;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import io.raftkv.adapters.raft.swap.SwapCompletion;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles the {@link PeerMessage} requests that other nodes send to one group. */
final class PeerRequestHandler implements PeerHandler {
  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final ProposalRouter router;
  private final LeaderConfirmation confirmation;
  private final LeaseRenewalForwarder leases;
  private final ValueExchange values;
  private final PeerDebugTransport debug;
  private final PeerJoinTransport joins;
  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final JoinHandler joinHandler;
  private final SnapshotTransfers transfers;
  private final VoteLimit limit;
  private final PeerShardTransport shardTransport;
  private final RaftThreads threads;
  private final EarlyElection election;
  private final SwapCompletion swap;

  PeerRequestHandler(
      GroupContext context,
      ProposalRouter router,
      LeaderConfirmation confirmation,
      LeaseRenewalForwarder leases,
      ValueExchange values,
      PeerDebugTransport debug,
      PeerJoinTransport joins,
      StatusGossip gossip,
      MembershipChanger membership,
      JoinHandler joinHandler,
      SnapshotTransfers transfers,
      VoteLimit limit,
      PeerShardTransport shardTransport,
      EarlyElection election,
      SwapCompletion swap) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.router = router;
    this.confirmation = confirmation;
    this.leases = leases;
    this.values = values;
    this.debug = debug;
    this.joins = joins;
    this.gossip = gossip;
    this.membership = membership;
    this.joinHandler = joinHandler;
    this.transfers = transfers;
    this.limit = limit;
    this.shardTransport = shardTransport;
    this.threads = context.threads();
    this.election = election;
    this.swap = swap;
  }

  @Override
  public void peerLost(String address, PeerLoss sign) {
    election.peerLost(address, sign);
  }

  @Override
  public CompletableFuture<PeerMessage> handle(PeerMessage request) {
    return handle(request, Caller.UNKNOWN);
  }

  @Override
  public CompletableFuture<PeerMessage> handle(PeerMessage request, Caller caller) {
    return switch (request) {
      case PeerMessage.Report(PeerStatus report) -> completed(handleReport(report, caller));
      case PeerMessage.Swap status -> completed(swap.answer(status));
      case PeerMessage.Prepare join ->
          inBackground(() -> new PeerMessage.Prepared(joinHandler.prepare(join, caller)));
      case PeerMessage.Join(var newcomer, String token) ->
          joins.handle(newcomer, token).thenApply(PeerMessage.Changed::new);
      case PeerMessage.ShardCall _ when caller.isForeign() ->
          completed(PeerShardTransport.noReplica());
      default ->
          caller.isForeign() ? completed(new PeerMessage.NotLeader()) : handleOfMember(request);
    };
  }

  private PeerMessage handleReport(PeerStatus report, Caller caller) {
    if (report.lacksLog() && !caller.isForeign() && isOurCluster(report.clusterId())) {
      election.peerLost(report.address(), PeerLoss.ENDED);
    }
    return gossip.handleReport(report, caller);
  }

  private CompletableFuture<PeerMessage> handleOfMember(PeerMessage request) {
    return switch (request) {
      case PeerMessage.TermRequest(UUID clusterId) ->
          completed(new PeerMessage.Term(term(clusterId)));
      case PeerMessage.ReadIndex(UUID clusterId, String nodeId, long term, long appliedIndex) ->
          isOurCluster(clusterId) && serving.refusal() == null
              ? confirmation
                  .confirm(nodeId, term)
                  .thenApply(index -> readAt(index, nodeId, appliedIndex))
              : completed(new PeerMessage.NotLeader());
      case PeerMessage.Forward(UUID clusterId, var traces, PeerMessage.Bytes batch) ->
          isOurCluster(clusterId)
              ? router.appendForwarded(batch.buffer(), traces)
              : completed(new PeerMessage.NotLeader());
      case PeerMessage.Change(UUID clusterId, var kind, String nodeId, String address) ->
          isOurCluster(clusterId)
              ? inBackground(
                  () -> {
                    ChangeReply reply = membership.make(kind, nodeId, address);
                    return reply == null
                        ? new PeerMessage.NotLeader()
                        : new PeerMessage.Changed(reply);
                  })
              : completed(new PeerMessage.NotLeader());
      case PeerMessage.Leave(UUID clusterId, String nodeId) -> {
        if (isOurCluster(clusterId) && nodeId.equals(identity.nodeId())) {
          threads.work(gossip::pollAll); // only the leader's report counts
        }
        yield completed(new PeerMessage.Ack());
      }
      case PeerMessage.LeaseRequest(UUID clusterId, var leaseRequest) ->
          isOurCluster(clusterId)
              ? leases.handle(leaseRequest)
              : completed(new PeerMessage.NotLeader());
      case PeerMessage.FetchDebugFiles(UUID clusterId, int seconds) when isOurCluster(clusterId) ->
          debug.handle(seconds).thenApply(PeerMessage.DebugFiles::new);
      case PeerMessage.FetchValue fetch when isOurCluster(fetch.clusterId()) ->
          inBackground(() -> values.handle(fetch));
      case PeerMessage.ShardCall(PeerMessage.Bytes shardRequest) ->
          shardTransport.handle(shardRequest);
      default -> completed(new PeerMessage.Refused(Refusal.NO_LEADER)); // not a request
    };
  }

  /**
   * Returns the read index to a follower. If the follower lacks that entry, or does not know that
   * it is committed, the leader tells it at once.
   */
  private PeerMessage readAt(OptionalLong index, String nodeId, long appliedIndex) {
    if (index.isEmpty()) {
      return new PeerMessage.NotLeader();
    }
    Replica replica = current.get();
    if (index.getAsLong() > appliedIndex && replica != null) {
      replica.announceCommit(nodeId);
    }
    return new PeerMessage.ReadAt(index.getAsLong());
  }

  private static CompletableFuture<PeerMessage> completed(PeerMessage response) {
    return CompletableFuture.completedFuture(response);
  }

  private CompletableFuture<PeerMessage> inBackground(Supplier<PeerMessage> response) {
    CompletableFuture<PeerMessage> future = new CompletableFuture<>();
    threads.work(
        () -> {
          try {
            future.complete(response.get());
          } catch (RuntimeException error) {
            future.completeExceptionally(error);
          }
        });
    return future;
  }

  private boolean isOurCluster(@Nullable UUID clusterId) {
    return clusterId != null && clusterId.equals(identity.clusterId());
  }

  /**
   * The leader counts a term for the member whom it knows at the address, so no other may answer.
   */
  private long term(UUID clusterId) {
    Replica replica = current.get();
    return replica == null
            || !isOurCluster(clusterId)
            || replica.members().hasOtherAt(identity.address(), identity.nodeId())
        ? -1
        : replica.confirmingTerm();
  }

  @Override
  public @Nullable String objectionToVote(LogPosition end) {
    return limit.rejectionReason(end);
  }

  @Override
  public InputStream transfer(PeerMessage.TransferSnapshot request) throws IOException {
    if (!isOurCluster(request.fetch().clusterId())) {
      throw new IOException("this node belongs to another cluster");
    }
    return transfers.open(request);
  }
}
