package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.standby.StandbyState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AlarmRulesTest {
  private static final Instant BEGIN = Instant.parse("2026-12-22T08:00:00Z");
  private static final String CURE = "raise the quota";

  private Instant now = BEGIN;
  private final List<String> lines = new ArrayList<>();
  private final Alarms alarms =
      new Alarms(() -> now, (level, _, text, _) -> lines.add(level + " " + text));
  private final AlarmRules rules = new AlarmRules(alarms, Duration.ofSeconds(1));
  private final SettingsRule settings = new SettingsRule(alarms, _ -> List.of());

  private static StoreStatistics store(long megabytes) {
    return new StoreStatistics(
        0,
        0,
        0,
        0,
        megabytes << 20,
        100 << 20,
        0,
        0,
        "",
        new StoreStatistics.Cache(0, 0, 0, 0),
        new StoreStatistics.Heap(megabytes << 20, 100 << 20));
  }

  private static Member member(String id, boolean responds, String... secretFingerprints) {
    NodeCondition condition =
        new NodeCondition(
            1,
            0,
            0,
            0,
            0,
            0,
            0,
            "",
            List.of(),
            List.of(secretFingerprints),
            LeaderPreference.NEUTRAL,
            0,
            "",
            -1,
            null);
    return new Member(
        id,
        id + ":7000",
        true,
        responds ? "follower" : Member.UNREACHABLE,
        null,
        null,
        0,
        0,
        0,
        null,
        responds ? condition : null,
        Map.of());
  }

  private String codes() {
    return alarms.all().stream().map(Alarm::code).collect(Collectors.joining(" "));
  }

  private String message() {
    return alarms.all().getFirst().message();
  }

  /** Evaluates the members as often as a server does in this time. */
  private void evaluateFor(boolean hasLeader, List<Member> members, Duration time) {
    for (long i = 0; i <= time.dividedBy(HealthEvaluator.PERIOD); i++) {
      now = now.plus(HealthEvaluator.PERIOD);
      rules.members(hasLeader, members, Duration.between(BEGIN, now).toNanos());
    }
  }

  @Test
  void storeIsReportedBeforeItIsFullAndUntilItHasRoom() {
    rules.store(store(74), 0, CURE);
    assertEquals("", codes());
    rules.store(store(75), 0, CURE);
    assertEquals("store_almost_full", codes());
    assertTrue(message().startsWith("keys and values take 75 % of the 100 MiB"), message());
    now = now.plusSeconds(60);
    rules.store(store(101), 0, CURE);
    assertEquals("store_almost_full store_full", codes());
    rules.store(store(98), 0, CURE);
    assertEquals("store_almost_full store_full", codes(), "a little less is not worth a line");
    assertEquals(BEGIN.toEpochMilli(), alarms.all().getFirst().sinceMillis());
    rules.store(store(90), 0, CURE);
    assertEquals("store_almost_full", codes());
    rules.store(store(10), 0, CURE);
    assertEquals("", codes());
    rules.store(store(100), 0, CURE);
    assertEquals("store_full", codes(), "one event, one line");
  }

  @Test
  void storeIsFullAsSoonAsItRefusesWrites() {
    rules.store(store(80), 1, CURE);
    assertEquals("store_almost_full", codes(), "one large value is no full store");
    now = now.plusSeconds(60);
    rules.store(store(95), 2, CURE);
    assertEquals("store_almost_full store_full", codes());
    rules.store(store(94), 2, CURE);
    assertEquals("store_almost_full store_full", codes());
    rules.store(store(89), 2, CURE);
    assertEquals("store_almost_full", codes());
    rules.store(store(96), 2, CURE);
    assertEquals("store_almost_full", codes(), "no write was refused since");
  }

  @Test
  void lostQuorumNamesTheMembersThatAnswerAndThoseThatDoNot() {
    List<Member> members = List.of(member("n1", true), member("n2", false), member("n3", false));
    evaluateFor(false, members, AlarmRules.LEADERLESS.minusSeconds(1));
    assertEquals("", codes(), "an election takes a while");
    evaluateFor(false, members, Duration.ofSeconds(2));
    assertEquals("no_leader", codes());
    assertEquals(
        "this node knows no leader and takes no writes: n2 and n3 do not answer; 2 of 3 members are"
            + " needed, and only n1 answers; start the others, or repair the network to them",
        message());
    evaluateFor(false, members, AlarmRules.SILENT);
    String silent = alarms.all().getLast().message();
    assertTrue(silent.endsWith("see raftkv recover"), "a removal needs a quorum: " + silent);
    evaluateFor(
        true, List.of(member("n1", true), member("n2", true), member("n3", true)), Duration.ZERO);
    assertEquals("", codes());
  }

  @Test
  void aNodeThatTheLeaderDoesNotReachBlamesItsOwnNetwork() {
    Member leader =
        new Member("n2", "n2:7000", true, "leader", null, null, 0, 0, 0, null, null, Map.of());
    List<Member> members = List.of(member("n1", true), leader);
    evaluateFor(false, members, Duration.ofMinutes(1));
    assertEquals(
        "this node knows no leader and takes no writes: n2 has said that it leads, but this node does"
            + " not follow it yet",
        message());

    rules.health(
        new HealthStatus(new NodeStatus.NotReady("cut_off", "check the network"), null, null));
    evaluateFor(false, members, Duration.ZERO);
    assertEquals("cut_off", codes());
    assertEquals("check the network", message());
    rules.health(HealthStatus.WELL);
    assertEquals("", codes());
  }

  @Test
  void aHungDiskAndABlockedLogAreAlarms() {
    rules.logOutput(AlarmRules.LOG_BLOCKED.minusMillis(1));
    assertEquals("", codes());
    rules.logOutput(AlarmRules.LOG_BLOCKED);
    rules.health(
        new HealthStatus(new NodeStatus.NotReady("disk_stalled", "check the disk"), null, null));
    assertEquals("disk_stalled log_blocked", codes());
    rules.logOutput(Duration.ZERO);
    rules.health(HealthStatus.WELL);
    assertEquals("", codes());
  }

  @Test
  void deadFollowerIsReportedAndRestartIsNot() {
    List<Member> members = List.of(member("n1", true), member("n2", true), member("n3", false));
    evaluateFor(true, members, AlarmRules.SILENT.minusSeconds(1));
    assertEquals("", codes());
    evaluateFor(true, members, Duration.ofSeconds(2));
    assertEquals("member_silent", codes());
    assertTrue(message().startsWith("n3 does not answer; start it"), message());
    evaluateFor(true, members.subList(0, 2), Duration.ZERO);
    assertEquals("", codes(), "the member was removed");
  }

  private void evaluateStandby(StandbyState.Role role, @Nullable String problem, int from, int to) {
    var status =
        new Standby.Status(1, 1, new StandbyState(role, 2, 3, null, 0), null, problem, false);
    for (long period = from; period <= to; period++) {
      rules.standby(status, period * HealthEvaluator.PERIOD.toNanos());
    }
  }

  @Test
  void bothSitesRaiseAnAlarmWhileTheStandbyIsBehind() {
    var following =
        new StandbyState(
            StandbyState.Role.FOLLOWING,
            2,
            3,
            ChangePosition.of(Map.of(0L, ChangeCursor.NEW_GROUP)),
            0);
    long periods = AlarmRules.STANDBY_STALLED.dividedBy(HealthEvaluator.PERIOD) + 2;
    long period = 0;
    for (Standby.Status status :
        List.of(
            new Standby.Status(1, 1, following, Duration.ofSeconds(42), null, false),
            new Standby.Status(1, 1, null, null, "the other site is 42 s behind", false))) {
      for (long end = period + periods; period < end; period++) {
        rules.standby(status, period * HealthEvaluator.PERIOD.toNanos());
      }
      assertTrue(message().contains("42 s behind"), message());
      rules.standby(
          new Standby.Status(1, 1, following, Duration.ofSeconds(12), null, false),
          period++ * HealthEvaluator.PERIOD.toNanos());
      assertEquals("", codes());
    }
  }

  @Test
  void standbyThatKeepsFailingNamesTheCause() {
    int periods = (int) AlarmRules.STANDBY_STALLED.dividedBy(HealthEvaluator.PERIOD);
    evaluateStandby(StandbyState.Role.COPYING, "no trusted CA", 1, periods - 1);
    assertEquals("", codes());
    evaluateStandby(StandbyState.Role.COPYING, "no trusted CA", periods, periods + 2);
    assertEquals("standby_stalled", codes());
    assertTrue(message().endsWith(" s: no trusted CA"), message());
    evaluateStandby(StandbyState.Role.COPYING, null, periods + 3, periods + 3);
    assertEquals("", codes());
    evaluateStandby(StandbyState.Role.PROMOTED, "not reached", periods + 4, 3 * periods);
    assertEquals("", codes());
  }

  @Test
  void memberOfAnotherClusterIsNotSaidToBeDown() {
    Member foreign =
        new Member(
            "n3",
            "n3:7000",
            true,
            Member.UNREACHABLE,
            null,
            null,
            0,
            0,
            0,
            "other_cluster",
            null,
            Map.of());
    List<Member> members = List.of(member("n1", true), member("n2", true), foreign);
    evaluateFor(true, members, AlarmRules.SILENT.plusSeconds(1));
    assertEquals("member_silent", codes());
    assertTrue(message().startsWith("n3 answers, but belongs to another cluster;"), message());
  }

  private static Member outdated(String id) {
    return new Member(
        id,
        id + ":7000",
        true,
        Member.UNREACHABLE,
        null,
        null,
        0,
        0,
        0,
        Member.OUTDATED,
        null,
        Map.of());
  }

  @Test
  void anOutdatedMemberIsNotSaidToBeDown() {
    List<Member> members = List.of(member("n1", true), member("n2", true), outdated("n3"));
    evaluateFor(true, members, AlarmRules.SILENT.plusSeconds(1));
    assertEquals("member_silent", codes());
    assertEquals(
        "n3 had a release before 1.3.0 when last heard of; " + OldestRelease.ADVICE, message());
  }

  @Test
  void theLackOfALeaderIsExplainedByOutdatedMembers() {
    List<Member> members = List.of(member("n1", true), outdated("n2"), outdated("n3"));
    evaluateFor(false, members, AlarmRules.LEADERLESS.plusSeconds(1));
    assertEquals(
        "this node knows no leader and takes no writes: n2 and n3 had a release before 1.3.0"
            + " when last heard of; "
            + OldestRelease.ADVICE,
        message());

    String withMajority =
        Quorum.of(List.of(member("n1", true), member("n2", true), outdated("n3"))).text();
    assertTrue(withMajority.contains("an election should end within seconds"), withMajority);
  }

  @Test
  void otherSecretIsReportedUnlessItIsBeingReplaced() {
    settings.evaluate(
        List.of("aa"), List.of(member("n2", true, "aa"), member("n3", true, "bb", "aa")), 0);
    assertEquals("jwt_secret_differs", codes());
    assertTrue(message().startsWith("this node has another auth.jwt_secret than n3"), message());
    settings.evaluate(List.of("aa"), List.of(member("n2", true, "aa"), member("n3", false)), 0);
    assertEquals("jwt_secret_differs", codes(), "n3 still has it when it is back");
    settings.evaluate(List.of("aa", "bb"), List.of(member("n3", true, "bb", "aa")), 0);
    assertEquals("", codes(), "each accepts the other's tokens");
    settings.evaluate(List.of("aa"), List.of(member("n2", false), member("n3", true)), 0);
    assertEquals("", codes(), "an older version has no marks");
  }

  @Test
  void certificateDiskAndConnectionsAreEvaluated() {
    Instant ends = BEGIN.plus(Duration.ofDays(29));
    rules.certificate("the certificate", ends, BEGIN);
    assertEquals("certificate_expiring", codes());
    rules.certificate("the certificate", ends, ends);
    assertEquals("certificate_expired", codes());
    rules.certificate("the certificate", ends.plus(Duration.ofDays(90)), ends);
    rules.disk(-1, -1);
    assertEquals("", codes());
    rules.disk(10, 100);
    assertEquals("disk_almost_full", codes());
    rules.disk(50, 100);
    rules.connections("all 4 connections to the http port are taken");
    assertEquals("connections_full", codes());
    rules.connections(null);
    rules.comparison(1, -400_000);
    assertEquals("state_differs clock_wrong", codes());
    rules.comparison(0, 1_000);
    assertEquals("", codes());
  }

  @Test
  void nodesAgreeIfEachAcceptsTheTokensOfTheOther() {
    assertTrue(SettingsRule.secretsAgree(List.of("a"), List.of("a", "b")));
    assertTrue(SettingsRule.secretsAgree(List.of("b", "a"), List.of("a", "b")));
    assertFalse(SettingsRule.secretsAgree(List.of("a"), List.of("b", "a")));
    assertFalse(SettingsRule.secretsAgree(List.of("a"), List.of("b")));
    assertTrue(
        SettingsRule.secretsAgree(List.of("a"), List.of()), "the other checks no credentials");
  }

  @Test
  void anAlarmIsLoggedWhenItBeginsAndWhenItEnds() {
    alarms.set(AlarmCode.NO_LEADER, "first");
    alarms.set(AlarmCode.NO_LEADER, "second");
    alarms.set(AlarmCode.NO_LEADER, null);
    assertEquals(
        List.of(
            "WARN first (alarm no_leader)",
            "INFO the cluster has a leader again (alarm no_leader is over)"),
        lines);
  }

  @Test
  void aDisarmedAlarmReturnsWithTheNextRefusedWrite() {
    rules.store(store(100), 1, CURE);
    rules.disarmStoreFull();
    rules.store(store(100), 1, CURE);
    assertEquals("store_almost_full", codes());
    rules.store(store(100), 2, CURE);
    assertTrue(codes().contains("store_full"));
  }

  @Test
  void noElectionIsPromisedThatNeedsAHungDisk() {
    Member hung =
        new Member(
            "n2", "n2:7000", true, "leader", null, null, 0, 0, 0, "disk_stalled", null, Map.of());

    assertEquals(
        "an election needs the vote of n2, where the disk hangs, or of n3, which cannot be reached",
        Quorum.of(List.of(member("n1", true), hung, member("n3", false))).text());
  }
}
