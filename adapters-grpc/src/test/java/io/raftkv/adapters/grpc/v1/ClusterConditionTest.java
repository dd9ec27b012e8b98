package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.Condition;
import io.raftkv.protocol.v1.ListMembersRequest;
import io.raftkv.protocol.v1.Member;
import io.raftkv.protocol.v1.StatusRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the status of nodes has their condition and alarms. */
final class ClusterConditionTest {
  private static final NodeCondition CONDITION =
      new NodeCondition(
              7,
              61_500,
              4_096,
              1 << 20,
              -1,
              0,
              41,
              "8f6d",
              List.of(new Alarm("store_full", "delete keys", 9)),
              List.of("12ab"),
              LeaderPreference.NEUTRAL,
              1 << 20,
              "",
              -1,
              null)
          .withLimitAndCommit(1 << 19, "0123abcd");

  @Test
  void statusAndMembersHaveTheConditionIfItIsKnown() throws IOException {
    try (ServedCalls server = new ServedCalls()) {
      ClusterGrpc.ClusterBlockingStub client = ClusterGrpc.newBlockingStub(server.channel);
      assertFalse(client.status(StatusRequest.getDefaultInstance()).hasCondition());
      server.condition = CONDITION;
      server.cluster.members =
          List.of(
              new Cluster.Member(
                  "n1", "", true, "leader", null, "1", 9, 9, 0, null, CONDITION, Map.of()),
              new Cluster.Member(
                  "n2", "", true, "unreachable", null, null, 9, 9, 0, null, null, Map.of()));
      Condition own = client.status(StatusRequest.getDefaultInstance()).getCondition();
      assertEquals(61, own.getUptimeSeconds());
      assertEquals(1 << 20, own.getQuotaBytes());
      assertEquals(1 << 19, own.getLimitBytes());
      assertEquals("0123abcd", own.getCommit());
      assertFalse(own.hasDiskFreeBytes());
      assertFalse(own.hasLastBackupAtMillis());
      assertEquals("8f6d", own.getStateHash());
      assertEquals("store_full", own.getAlarms(0).getCode());
      List<Member> members =
          client.listMembers(ListMembersRequest.getDefaultInstance()).getMembersList();
      assertEquals(own, members.getFirst().getCondition());
      assertFalse(members.getLast().hasCondition(), "it does not answer");
    }
  }
}
