package io.raftkv.adapters.grpc.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.Cause;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.Election;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.protocol.kvstore.GetElectionHistoryRequest;
import io.raftkv.protocol.kvstore.GetElectionHistoryResponse;
import io.raftkv.protocol.kvstore.GetLeaderRequest;
import io.raftkv.protocol.kvstore.GetLeaderResponse;
import io.raftkv.protocol.kvstore.GetLeadershipInfoRequest;
import io.raftkv.protocol.kvstore.GetLeadershipInfoResponse;
import io.raftkv.protocol.kvstore.GetRequest;
import io.raftkv.protocol.kvstore.GetStatsRequest;
import io.raftkv.protocol.kvstore.GetStatsResponse;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.PutRequest;
import io.raftkv.protocol.kvstore.StepdownRequest;
import io.raftkv.protocol.kvstore.StepdownResponse;
import io.raftkv.protocol.kvstore.TransferLeadershipRequest;
import io.raftkv.protocol.kvstore.TransferLeadershipResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the leadership methods for clients of the first RaftKV. */
final class LeadershipCallsTest {
  private static final Leadership FOLLOWS =
      new Leadership(
          "n1",
          "follower",
          "n2",
          "h2:7000",
          "h2:8080",
          "h2:9090",
          5,
          10,
          9,
          11,
          4,
          3,
          2,
          1,
          2000,
          15);

  private ServedCalls served;
  private KVStoreGrpc.KVStoreBlockingStub client;

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
    client = KVStoreGrpc.newBlockingStub(served.channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  @Test
  void leaderAddressIsReachableByTheClient() {
    served.cluster.leadership = FOLLOWS;
    String called = served.channel.authority();
    GetLeaderRequest who = GetLeaderRequest.getDefaultInstance();
    assertEquals(
        called,
        client.getLeader(who).getLeaderAddress(),
        "a client behind a proxy may not reach the leader");
    served.status = new NodeStatus("cluster", "follower", "h2:8080", called, null, null);
    assertEquals(
        GetLeaderResponse.newBuilder().setLeaderId("n2").setLeaderAddress("h2:9090").build(),
        client.getLeader(who));
  }

  @Test
  void infoAndStatsShowAFollower() {
    served.cluster.leadership = FOLLOWS;
    assertEquals(
        GetLeadershipInfoResponse.newBuilder()
            .setNodeId("n1")
            .setState("follower")
            .setLeaderId("n2")
            .setLeaderAddress("h2:7000")
            .setTerm(5)
            .setLastContactMs(15)
            .setCommitIndex(10)
            .setAppliedIndex(9)
            .setLastLogIndex(11)
            .setLastLogTerm(4)
            .setNumPeers(2)
            .setLeadershipChanges(1)
            .setLeaderStabilityMs(2000)
            .build(),
        client.getLeadershipInfo(GetLeadershipInfoRequest.getDefaultInstance()));
    var _ = client.put(PutRequest.newBuilder().setKey("a").build());
    var _ = client.get(GetRequest.newBuilder().setKey("a").build());
    assertEquals(
        GetStatsResponse.newBuilder()
            .setKeyCount(1)
            .setPutCount(1)
            .setGetCount(1)
            .setRaftState("follower")
            .setRaftLeader("h2:7000")
            .setRaftTerm(5)
            .setRaftLastIndex(11)
            .build(),
        client.getStats(GetStatsRequest.getDefaultInstance()));
  }

  @Test
  void leadershipCanBeTransferred() {
    assertTrue(client.stepdown(StepdownRequest.getDefaultInstance()).getSuccess());
    assertEquals(
        "n2",
        client
            .transferLeadership(
                TransferLeadershipRequest.newBuilder().setTargetNodeId("n2").build())
            .getTargetNodeId());
    assertEquals(List.of("stepdown", "transfer n2"), List.copyOf(served.cluster.requests));
  }

  @Test
  void followerDoesNotStepDown() {
    served.cluster.leadership = FOLLOWS;
    StepdownResponse refused = client.stepdown(StepdownRequest.getDefaultInstance());
    assertFalse(refused.getSuccess());
    assertEquals("node is not the leader", refused.getError());
    assertEquals(List.of(), List.copyOf(served.cluster.requests), "the leader keeps its place");
  }

  @Test
  void refusedChangesAreAnsweredWithTheirReason() {
    assertRefused("is 1 to 64 letters", "");
    served.cluster.reply =
        CompletableFuture.completedFuture(new ChangeReply.NotMember("n7", List.of("n1", "n2")));
    assertRefused("n7 is not a member of this cluster; its members are n1, n2", "n7");
    for (ChangeReply refusal :
        List.of(
            new ChangeReply.Refused("standalone", "no cluster"),
            new ChangeReply.Unavailable(Refusal.NO_LEADER),
            new ChangeReply.Unknown("no answer"))) {
      served.cluster.reply = CompletableFuture.completedFuture(refusal);
      assertRefused("", "n2");
      StepdownResponse stepdown = client.stepdown(StepdownRequest.getDefaultInstance());
      assertFalse(stepdown.getSuccess());
      assertFalse(stepdown.getError().isEmpty());
    }
  }

  private void assertRefused(String reason, String target) {
    TransferLeadershipResponse response =
        client.transferLeadership(
            TransferLeadershipRequest.newBuilder().setTargetNodeId(target).build());
    assertFalse(response.getSuccess());
    assertFalse(response.getError().isEmpty());
    assertTrue(response.getError().contains(reason), response.getError());
    assertEquals(target, response.getTargetNodeId());
  }

  @Test
  void historyNamesTheReasonsOfElections() {
    served.cluster.elections =
        List.of(
            new Election(1, null, "n1", 1, Cause.ELECTION),
            new Election(2, "n1", "n2", 2, Cause.TRANSFER),
            new Election(3, "n2", "n1", 3, Cause.STEP_DOWN));
    GetElectionHistoryResponse history =
        client.getElectionHistory(GetElectionHistoryRequest.getDefaultInstance());
    assertEquals(3, history.getCount());
    assertEquals(
        List.of("election", "transfer", "stepdown"),
        history.getElectionsList().stream().map(election -> election.getReason()).toList());
  }
}
