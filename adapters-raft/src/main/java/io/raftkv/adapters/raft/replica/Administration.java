package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.support.Futures;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.impl.Followers;
import org.jspecify.annotations.Nullable;

/**
 * Changes a group's members and leader through Ratis's admin API, and can pause elections.
 * Thread-safe.
 */
final class Administration {
  private static final Logger LOG = LogManager.getLogger(Administration.class);

  private final RaftServer server;
  private final ClientId clientId;
  private final AtomicLong callIds;

  Administration(RaftServer server, ClientId clientId, AtomicLong callIds) {
    this.server = server;
    this.clientId = clientId;
    this.callIds = callIds;
  }

  /**
   * Changes the members, if this node leads and the members are still {@code from}. At most one
   * voter may come or go: a new leader leaves a joint configuration without committing it, which is
   * safe only if each old majority overlaps each new one.
   */
  CompletableFuture<AdminResult> change(RaftServer.Division replica, Members from, Members to) {
    long staying = from.names().stream().filter(to.addresses()::containsKey).count();
    if ((from.names().size() - staying) + (to.names().size() - staying) > 1) {
      return CompletableFuture.completedFuture(
          new AdminResult.Failed("only one voter can be added or removed at a time"));
    }
    return request(
        () ->
            Configurations.replace(
                replica,
                from.index(),
                new SetConfigurationRequest(
                    clientId,
                    server.getId(),
                    replica.getMemberId().getGroupId(),
                    callIds.incrementAndGet(),
                    SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(Members.peers(from.addresses()))
                        .setListenersInCurrentConf(Members.peers(from.learners()))
                        .setServersInNewConf(to.votingPeers(newPriority(replica)))
                        .setListenersInNewConf(Members.peers(to.learners()))
                        .build())));
  }

  /**
   * Returns a priority that no member has now. Ratis ignores a change of addresses alone, but makes
   * it together with a change of priorities. All members get the same priority, so no member is
   * preferred.
   */
  private static int newPriority(RaftServer.Division replica) {
    return replica.getRaftConf().getCurrentPeers().stream()
            .anyMatch(peer -> peer.getPriority() == 0)
        ? 1
        : 0;
  }

  /** Transfers the leadership to the member. Completes when that has succeeded or failed. */
  CompletableFuture<AdminResult> transfer(
      RaftServer.Division replica, String nodeId, Duration timeout) {
    CompletableFuture<AdminResult> result =
        request(
            () ->
                server.transferLeadershipAsync(
                    new TransferLeadershipRequest(
                        clientId,
                        server.getId(),
                        replica.getMemberId().getGroupId(),
                        callIds.incrementAndGet(),
                        RaftPeerId.valueOf(nodeId),
                        timeout.toMillis())));
    return result.whenComplete(
        (outcome, _) -> {
          if (outcome instanceof AdminResult.Failed) {
            Followers.endTransfer(replica);
          }
        });
  }

  /** Keeps the replica from standing for election as long as it is open. */
  void pauseElections(RaftGroupId groupId) {
    try {
      var _ =
          server.leaderElectionManagement(
              LeaderElectionManagementRequest.newPause(
                  clientId, server.getId(), groupId, callIds.incrementAndGet()));
    } catch (IOException e) {
      LOG.debug("elections cannot be paused yet", e);
    }
  }

  private interface AdminCall {
    CompletableFuture<RaftClientReply> make() throws IOException;
  }

  private static CompletableFuture<AdminResult> request(AdminCall call) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = call.make();
    } catch (IOException | RuntimeException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply.handle(Administration::toResult);
  }

  private static AdminResult toResult(
      @Nullable RaftClientReply response, @Nullable Throwable failure) {
    if (response != null && response.isSuccess()) {
      return new AdminResult.Done();
    }
    Throwable error = response == null ? failure : response.getException();
    Throwable why = error == null ? null : Futures.unwrap(error);
    if (why instanceof NotLeaderException || why instanceof LeaderNotReadyException) {
      return new AdminResult.NotLeader();
    }
    LOG.warn("a change of the members or of the leader failed", why);
    return new AdminResult.Failed(
        why == null ? "no reason given" : String.valueOf(why.getMessage()));
  }
}
