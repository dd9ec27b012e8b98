package io.raftkv.adapters.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer.Request;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaseRenewalForwarderTest {
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final Request RENEWAL = new Request(Long.MAX_VALUE, List.of(7L), List.of());

  @Test
  void aSilentLeaderCountsAsNoLeader() {
    assertEquals(
        new Response.Refused(Refusal.NO_LEADER),
        node(CompletableFuture.failedFuture(new IOException("timed out"))).send(RENEWAL).join());
  }

  @Test
  void theLeadersRevisionFollowsTheTimes() {
    Response response = new Response.Remaining(List.of(1_000L), 42);
    LeaseRenewalForwarder leader = node(new CompletableFuture<>());
    var _ = leader.over(_ -> CompletableFuture.completedFuture(response));
    assertEquals(new PeerMessage.LeasesRemain(List.of(1_000L, 42L)), leader.handle(RENEWAL).join());
    assertEquals(response, node(leader.handle(RENEWAL)).send(RENEWAL).join());
  }

  /** A follower repeats a request that finds no leader, until its timeout. */
  @ParameterizedTest
  @CsvSource({"NOT_PRIMARY, NOT_PRIMARY", "NO_LEADER, NO_LEADER", "SHUTTING_DOWN, NO_LEADER"})
  void aFollowerLearnsThatItsClusterIsNoPrimary(Refusal atLeader, Refusal atFollower) {
    LeaseRenewalForwarder leader = node(new CompletableFuture<>());
    var _ = leader.over(_ -> CompletableFuture.completedFuture(new Response.Refused(atLeader)));
    assertEquals(
        new Response.Refused(atFollower), node(leader.handle(RENEWAL)).send(RENEWAL).join());
  }

  @Test
  void aConfirmationSaysNothingOfALaterTerm() {
    CurrentReplica current = mock();
    LeaderConfirmation confirmation = mock();
    CompletableFuture<OptionalLong> round = new CompletableFuture<>();
    when(confirmation.confirm()).thenReturn(round);
    LeaderTerm leader =
        new LeaseRenewalForwarder(GroupContexts.of(current), confirmation, Duration.ZERO);
    when(current.info()).thenReturn(leading(1));
    CompletableFuture<Long> confirmed = leader.confirmed();
    when(current.info()).thenReturn(leading(3));
    round.complete(OptionalLong.of(1));
    assertEquals(LeaderTerm.NONE, confirmed.join());
    assertEquals(3, leader.confirmed().join());
  }

  private static ReplicaInfo leading(long term) {
    return new ReplicaInfo(true, true, "leader", "n1", term, 1, 1, term, 0, Members.NONE);
  }

  /** Returns a node whose leader gives this response. */
  private static LeaseRenewalForwarder node(CompletableFuture<PeerMessage> response) {
    LocalIdentity identity = mock();
    when(identity.clusterId()).thenReturn(CLUSTER);

    CurrentReplica current = mock();
    Members members = new Members(Map.of("n1", "a1", "n2", "a2"), Map.of(), 0);
    when(current.info())
        .thenReturn(new ReplicaInfo(false, false, "follower", "n2", 1, 1, 1, 1, 0, members));
    PeerCalls peers = mock();
    when(peers.call(eq("a2"), any(), any())).thenReturn(response);
    return new LeaseRenewalForwarder(
        GroupContexts.of(identity, new ServingState(""), current, peers),
        mock(),
        Duration.ofSeconds(1));
  }
}
