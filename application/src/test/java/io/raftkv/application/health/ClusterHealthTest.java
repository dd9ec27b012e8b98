package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.domain.standby.StandbyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {
  private static final Standby.Status PRIMARY = new Standby.Status(1, 1, null, null, null, false);

  private static Member member(String id, String state, @Nullable String reason, Alarm... alarms) {
    NodeCondition condition =
        state.equals(Member.UNREACHABLE)
            ? null
            : new NodeCondition(
                1,
                1,
                0,
                0,
                -1,
                0,
                0,
                "",
                List.of(alarms),
                List.of(),
                LeaderPreference.NEUTRAL,
                0,
                "",
                -1,
                null);
    return new Member(id, "", true, state, null, null, 0, 0, 0, reason, condition, Map.of());
  }

  private static String judge(
      NodeStatus.@Nullable NotReady own, Standby.Status site, Member... others) {
    List<Member> members =
        new ArrayList<>(List.of(member("n1", "leader", own == null ? null : own.code())));
    members.addAll(List.of(others));
    Leadership leadership =
        new Leadership(
            "n1",
            "leader",
            own == null ? "n1" : null,
            null,
            null,
            null,
            1,
            0,
            0,
            0,
            0,
            0,
            2,
            0,
            0,
            0);
    ClusterHealth health = ClusterHealth.of(leadership, own, site, members);
    return health.state()
        + health.problems().stream()
            .map(problem -> "; " + problem.message())
            .collect(Collectors.joining());
  }

  private final Member second = member("n2", "follower", null);
  private final Member silent = member("n3", Member.UNREACHABLE, null);

  @Test
  void aMissingMemberDegradesBeforeItsAlarm() {
    assertEquals("HEALTHY", judge(null, PRIMARY, second, member("n3", "follower", null)));
    assertEquals(
        "DEGRADED; the node n3 does not answer; writes go on, but not if one more node fails",
        judge(null, PRIMARY, second, silent));
    assertTrue(
        judge(null, PRIMARY, member("n2", "follower", "disk_full"), silent).startsWith("FAILING"));
  }

  @Test
  void aNodeWithoutAQuorumGivesTheAdviceOfItsReadiness() {
    assertEquals(
        "FAILING; this node, n1, takes no traffic: start n3; the node n3 does not answer",
        judge(new NodeStatus.NotReady("no_leader", "start n3"), PRIMARY, silent));
  }

  @Test
  void aRemovedNodeSaysNothingAboutTheOthers() {
    assertEquals(
        "FAILING; this node, n1, takes no traffic: it was removed",
        judge(new NodeStatus.NotReady("removed", "it was removed"), PRIMARY, silent));
  }

  @Test
  void eachAlarmStandsOnceWithItsNodes() {
    Alarm full = new Alarm("store_full", "delete keys", 1);
    assertEquals(
        "FAILING; at n2 and n3: delete keys",
        judge(
            null,
            PRIMARY,
            member("n2", "follower", null, full),
            member("n3", "follower", null, full)));
  }

  @Test
  void aStandbyThatFailsIsNotHealthyEvenBeforeItsAlarm() {
    String health = judge(null, new Standby.Status(1, 1, null, null, "status 401", false), second);
    assertTrue(health.startsWith("DEGRADED; the standby does not keep up"), health);
  }

  @Test
  void aSiteBetweenTwoRolesIsNotHealthy() {
    var demoted = new StandbyState(StandbyState.Role.DEMOTED, 2, 0, null, 0);
    assertEquals(
        "DEGRADED; this site's role is demoted; see kvcli standby status",
        judge(null, new Standby.Status(1, 1, demoted, null, null, false), second));
  }
}
