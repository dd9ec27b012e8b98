package io.raftkv.adapters.raft.read;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards renewals of leases, and requests for their remaining time, to the leader. The leader
 * answers by a clock of its own, which uses this object to learn whether this node leads.
 * Thread-safe.
 */
public final class LeaseRenewalForwarder implements LeaseRenewer, LeaderTerm {

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final LeaderConfirmation confirmation;

  /** The deadline of a request. A leader that is silent for so long may have been replaced. */
  private final Duration leaderTimeout;

  private volatile LeaseRenewer own = LeaseRenewer.NONE;

  public LeaseRenewalForwarder(
      GroupContext context, LeaderConfirmation confirmation, Duration leaderTimeout) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
    this.confirmation = confirmation;
    this.leaderTimeout = leaderTimeout;
  }

  /** Sets what answers while this node leads, and returns this object. */
  public LeaseRenewer over(LeaseRenewer ownClock) {
    own = ownClock;
    return this;
  }

  @Override
  public long current() {
    ReplicaInfo info = current.info();
    return info != null && info.leaderReady() ? info.term() : LeaderTerm.NONE;
  }

  @Override
  public CompletableFuture<Long> confirmed() {
    long term = current(); // the node may lead a later term when the confirmation ends
    return confirmation
        .confirm()
        .thenApply(index -> index.isPresent() && current() == term ? term : LeaderTerm.NONE);
  }

  @Override
  public CompletableFuture<Response> send(Request request) {
    Refusal refusal = serving.refusal();
    if (refusal != null) {
      return CompletableFuture.completedFuture(new Response.Refused(refusal));
    }
    ReplicaInfo info = current.info();
    if (info != null && info.leads()) {
      return own.send(request);
    }
    UUID clusterId = identity.clusterId();
    String leaderId = info == null ? null : info.leaderId();
    String leader = info == null || leaderId == null ? null : info.members().address(leaderId);
    if (leaderId == null || leader == null || clusterId == null) {
      return CompletableFuture.completedFuture(new Response.Refused(Refusal.NO_LEADER));
    }
    return peers
        .call(leader, new PeerMessage.LeaseRequest(clusterId, request), leaderTimeout)
        .handle((response, _) -> response(request, response));
  }

  /** Returns the leader's response. A renewal may be repeated, so no error matters here. */
  private static Response response(Request request, @Nullable PeerMessage response) {
    int leases = request.renewed().size() + request.queried().size();
    return switch (response) {
      case PeerMessage.LeasesRemain(List<Long> numbers) when numbers.size() > leases ->
          new Response.Remaining(numbers.subList(0, leases), numbers.get(leases));
      case PeerMessage.AccessChanged _ -> new Response.AccessChanged();
      case PeerMessage.Refused(Refusal why) -> new Response.Refused(why);
      case null, default -> new Response.Refused(Refusal.NO_LEADER);
    };
  }

  /** Handles the request of another node. */
  public CompletableFuture<PeerMessage> handle(Request request) {
    return serving.refusal() != null
        ? CompletableFuture.completedFuture(new PeerMessage.NotLeader())
        : own.send(request)
            .thenApply(
                response ->
                    switch (response) {
                      case Response.Remaining(List<Long> millis, long revision) ->
                          new PeerMessage.LeasesRemain(
                              Stream.concat(millis.stream(), Stream.of(revision)).toList());
                      case Response.AccessChanged _ -> new PeerMessage.AccessChanged();
                      case Response.Refused(Refusal why) ->
                          why == Refusal.NOT_PRIMARY
                              ? new PeerMessage.Refused(why)
                              : new PeerMessage.NotLeader();
                    });
  }
}
