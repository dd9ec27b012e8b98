package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the rules that watch results: settings, backups, groups and disks. */
final class ResultRulesTest {
  private final Alarms alarms = new Alarms(InstantSource.fixed(Instant.EPOCH), (_, _, _, _) -> {});
  private long nanos;

  private void pass(Duration time, Runnable evaluation) {
    for (long end = nanos + time.toNanos();
        nanos <= end;
        nanos += HealthEvaluator.PERIOD.toNanos()) {
      evaluation.run();
    }
  }

  private String messages() {
    return alarms.all().stream().map(Alarm::message).collect(Collectors.joining("\n"));
  }

  private static Member member(String id, String state, @Nullable Map<String, String> settings) {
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
                List.of(),
                LeaderPreference.NEUTRAL,
                0,
                "",
                -1,
                null)
            .withSettings(settings);
    return new Member(
        id, id + ":7000", true, state, null, null, 0, 0, 0, null, condition, Map.of());
  }

  private static List<SettingDifference> byValue(Map<String, Map<String, String>> nodes) {
    Map<String, List<String>> byValue = new TreeMap<>();
    new TreeMap<>(nodes)
        .forEach(
            (name, own) -> byValue.computeIfAbsent(own.get("a"), _ -> new ArrayList<>()).add(name));
    return byValue.size() > 1 ? List.of(new SettingDifference("a", byValue)) : List.of();
  }

  private void runWith(SettingsRule rule, Duration time, String... values) {
    List<Member> members = new ArrayList<>(List.of(member("old", "follower", null)));
    for (String value : values) {
      members.add(member("n" + members.size(), "follower", Map.of("a", value)));
    }
    pass(time, () -> rule.evaluate(List.of(), members, nanos));
  }

  @Test
  void aRollingChangeIsNoAlarmButOneThatStopsHalfwayIs() {
    SettingsRule rule = new SettingsRule(alarms, ResultRulesTest::byValue);
    Duration step = SettingsRule.SETTLED.minusSeconds(10);
    runWith(rule, SettingsRule.SETTLED.multipliedBy(2), "1", "1", "1");
    runWith(rule, step, "2", "1", "1");
    runWith(rule, step, "2", "2", "1");
    assertEquals("", messages());
    runWith(rule, Duration.ofSeconds(11), "2", "2", "1");
    assertTrue(messages().startsWith("a is 1 at n3, but 2 at n1 and n2;"), messages());
    runWith(rule, Duration.ZERO, "2", "2", "2");
    assertEquals("", messages());
  }

  @Test
  void aBackupThatNobodyWritesIsLate() {
    BackupRule rule =
        new BackupRule(alarms, Duration.ofDays(1), member -> member.id().equals("n2"));
    Backups.State idle =
        new Backups.State("to", null, null, new Backups.Continuous(false, 0, 0, null));
    pass(
        Duration.ofMinutes(1),
        () ->
            rule.evaluate(
                idle, false, List.of(member("n3", "leader", null)), Long.MAX_VALUE, nanos));
    assertEquals(0, rule.unattendedMillis());
    pass(
        BackupRule.STALLED,
        () ->
            rule.evaluate(
                idle, false, List.of(member("n2", "leader", null)), Long.MAX_VALUE, nanos));
    assertEquals(BackupRule.STALLED.toMillis(), rule.unattendedMillis());
    assertTrue(messages().contains("n2 leads without backup.continuous"), messages());
  }

  @Test
  void aLeaderNamesABackupThatLagsFailsOrNeverEnds() {
    BackupRule rule = new BackupRule(alarms, Duration.ofMinutes(1), _ -> false);
    Backups.State still =
        new Backups.State("to", null, null, new Backups.Continuous(true, 7, 60_000, "no room"));
    pass(BackupRule.STALLED, () -> rule.evaluate(still, true, List.of(), 7, nanos));
    assertEquals("", messages(), "a standby whose primary is away");
    pass(BackupRule.STALLED, () -> rule.evaluate(still, true, List.of(), 8, nanos));
    assertEquals("the continuous backup has stored nothing for 15 s: no room", messages());
    pass(
        BackupRule.STALLED,
        () ->
            rule.evaluate(
                new Backups.State("to", null, "denied"), true, List.of(), Long.MAX_VALUE, nanos));
    assertEquals("this node's backups fail: denied", messages());
    Backups.State same = new Backups.State("to", new Backups.Stored("b", 1), null);
    pass(Duration.ofMinutes(2), () -> rule.evaluate(same, true, List.of(), Long.MAX_VALUE, nanos));
    assertEquals("", messages());
    pass(Duration.ofMinutes(1), () -> rule.evaluate(same, true, List.of(), Long.MAX_VALUE, nanos));
    assertTrue(messages().startsWith("no backup has been stored for 18"), messages());
  }

  @Test
  void aReplicaThatIsBehindIsStalledOnlyWithoutProgress() {
    GroupProgress progress = new GroupProgress();
    pass(
        Duration.ofMinutes(1),
        () ->
            assertNull(
                progress
                    .check(new GroupProgress.Sample(nanos, nanos, Long.MAX_VALUE, null), nanos)
                    .problem()));
    GroupProgress.Sample refusing = new GroupProgress.Sample(5, 5, 9, null);
    pass(GroupProgress.STALLED, () -> progress.check(refusing, nanos));
    assertTrue(
        String.valueOf(progress.check(refusing, nanos).problem())
            .contains("none of its leader's new entries"));
  }

  @Test
  void aDiskThatFailsOnceIsNoAlarmButOneThatKeepsFailingIs() {
    AtomicBoolean fails = new AtomicBoolean(true);
    DiskProbe probe =
        new DiskProbe(
            "data",
            () -> {
              if (fails.get()) {
                throw new IOException("gone");
              }
            });
    probe.run();
    pass(DiskProbe.STALLED.minusSeconds(1), () -> assertNull(probe.problem(nanos)));
    pass(Duration.ofSeconds(1), () -> probe.problem(nanos));
    assertTrue(String.valueOf(probe.problem(nanos)).contains("(gone)"));
    fails.set(false);
    probe.run();
    assertNull(probe.problem(nanos));
  }

  @Test
  void aNodeThatCannotJoinHasAnAlarmButOneThatReadsItsLogHasNone() {
    AlarmRules rules = new AlarmRules(alarms, Duration.ofSeconds(1));
    pass(
        Duration.ofMinutes(1),
        () -> rules.service(new NodeStatus.NotReady("recovering", "wait"), false, nanos));
    assertEquals("", messages());
    pass(
        GroupProgress.STALLED,
        () -> rules.service(new NodeStatus.NotReady("joining", "no cluster"), false, nanos));
    assertEquals("no cluster", messages());
  }
}
