package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.lifecycle.JoinHandler;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.membership.MembershipChanger;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.network.PeerShardTransport;
import io.raftkv.adapters.raft.read.LeaderConfirmation;
import io.raftkv.adapters.raft.read.LeaseRenewalForwarder;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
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
  private final ProposalRouter log;
  private final LeaderConfirmation confirmation;
  private final LeaseRenewalForwarder leases;
  private final StatusGossip exchange;
  private final MembershipChanger membership;
  private final JoinHandler admission;
  private final SnapshotStore snapshots;
  private final VoteLimit limit;
  private final PeerShardTransport visits;
  private final RaftThreads threads;

  PeerRequestHandler(
      LocalIdentity identity,
      ServingState serving,
      CurrentReplica current,
      ProposalRouter log,
      LeaderConfirmation confirmation,
      LeaseRenewalForwarder leases,
      StatusGossip exchange,
      MembershipChanger membership,
      JoinHandler admission,
      SnapshotStore snapshots,
      VoteLimit limit,
      PeerShardTransport visits,
      RaftThreads threads) {
    this.identity = identity;
    this.serving = serving;
    this.current = current;
    this.log = log;
    this.confirmation = confirmation;
    this.leases = leases;
    this.exchange = exchange;
    this.membership = membership;
    this.admission = admission;
    this.snapshots = snapshots;
    this.limit = limit;
    this.visits = visits;
    this.threads = threads;
  }

  @Override
  public CompletableFuture<PeerMessage> answer(PeerMessage question) {
    return switch (question) {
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
              ? log.appendForwarded(batch.buffer(), traces)
              : completed(new PeerMessage.NotLeader());
      case PeerMessage.Report(var report) -> completed(exchange.answer(report));
      case PeerMessage.Prepare prepare ->
          inBackground(() -> new PeerMessage.Prepared(admission.prepare(prepare)));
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
          threads.work(exchange::askAll); // only the leader's report counts
        }
        yield completed(new PeerMessage.Ack());
      }
      case PeerMessage.LeaseRequest(UUID clusterId, var asked) ->
          isOurCluster(clusterId) ? leases.answer(asked) : completed(new PeerMessage.NotLeader());
      case PeerMessage.ShardCall(PeerMessage.Bytes visit) -> visits.answer(visit);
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

  private static CompletableFuture<PeerMessage> completed(PeerMessage answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private CompletableFuture<PeerMessage> inBackground(Supplier<PeerMessage> answer) {
    CompletableFuture<PeerMessage> future = new CompletableFuture<>();
    threads.work(
        () -> {
          try {
            future.complete(answer.get());
          } catch (RuntimeException fault) {
            future.completeExceptionally(fault);
          }
        });
    return future;
  }

  private boolean isOurCluster(UUID clusterId) {
    return clusterId.equals(identity.clusterId());
  }

  /**
   * Returns the term of this node, or -1. A node that was put back to an earlier state has an
   * earlier term, which proves nothing.
   */
  private long term(UUID clusterId) {
    Replica replica = current.get();
    return replica == null || !isOurCluster(clusterId) || limit.isUnknown() ? -1 : replica.term();
  }

  @Override
  public @Nullable String objectionToVote(LogPosition end) {
    return limit.objection(end);
  }

  @Override
  public InputStream snapshot(PeerMessage.FetchSnapshot question) throws IOException {
    AppliedState newest = snapshots.newest();
    if (!isOurCluster(question.clusterId())) {
      throw new IOException("this node belongs to another cluster");
    }
    if (newest == null || newest.appliedIndex() < question.leastIndex()) {
      throw new IOException("this node has no snapshot of entry " + question.leastIndex());
    }
    return snapshots.read();
  }
}
