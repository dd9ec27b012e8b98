package io.raftkv.application.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.health.SlowNodeRule.Delays;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the decisions of n1. */
final class SlowNodeRuleTest {
  private static final Delays FAST = new Delays(1, 0);
  private static final Delays SLOW_DISK = new Delays(200, 0);
  private static final int MANY = 2_000;

  private final SlowNodeRule rule = new SlowNodeRule("n1");
  private long now;

  /** Returns n1, and further voters with these delays. */
  private static List<Member> members(long... delays) {
    List<Member> members = new ArrayList<>(List.of(member("n1", 0, true)));
    for (long delay : delays) {
      members.add(member("n" + (members.size() + 1), delay, true));
    }
    return members;
  }

  private static Member member(String id, long delay, boolean isVoter) {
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
            .withDelay(delay);
    return new Member(id, id, isVoter, "follower", null, null, 0, 0, 0, null, condition, Map.of());
  }

  private @Nullable String check(@Nullable Delays own, List<Member> members) {
    now += HealthEvaluator.PERIOD.toNanos();
    return rule.evaluate(own, members, now);
  }

  private int checksUntil(boolean isSlow, @Nullable Delays own, List<Member> members) {
    int checks = 1;
    while (checks < MANY && (check(own, members) != null) != isSlow) {
      checks++;
    }
    return checks;
  }

  @ParameterizedTest
  @CsvSource({
    "200, 1, 1, true",
    "200, 1, -1, true",
    "200, 50, 200, true",
    "200, 51, 51, false",
    "2000, 2000, 2000, false",
    "200, -1, -1, false",
    "39, 0, 0, false"
  })
  void aNodeIsSlowOnlyBesideMuchFasterOnes(long own, long second, long third, boolean isSlow) {
    assertEquals(
        isSlow ? RecentDelays.CHECKS : MANY,
        checksUntil(true, new Delays(own, 0), members(second, third)));
  }

  @Test
  void neitherAMinorityNorALearnerMakesANodeSlow() {
    assertEquals(MANY, checksUntil(true, SLOW_DISK, members(1, 200, 200, 200)));
    assertEquals(
        MANY, checksUntil(true, SLOW_DISK, List.of(member("n1", 0, true), member("n2", 1, false))));
  }

  @Test
  void singleLongDelaysAreNoSlowness() {
    for (int i = 0; i < MANY; i++) {
      assertNull(check(i % RecentDelays.CHECKS == 0 ? FAST : new Delays(5_000, 0), members(1, 1)));
    }
  }

  @Test
  void theReportedDelayRisesAtOnceAndEndsWhenIdle() {
    assertEquals(-1, rule.delayMillis());
    assertEquals(MANY, checksUntil(true, FAST, members(1, 1)));
    assertNull(check(SLOW_DISK, members(1, 1)));
    assertEquals(200, rule.delayMillis());

    now += RecentDelays.AGE_MAX.toNanos();
    assertNull(check(null, members(1, 1)));
    assertEquals(-1, rule.delayMillis());
  }

  @Test
  void theReasonNamesTheCause() {
    assertEquals(RecentDelays.CHECKS, checksUntil(true, SLOW_DISK, members(1, 1)));
    assertEquals(
        "this node's syncs of the log took 200 ms, far longer than at n2 and n3; check its disk. It"
            + " leaves the leadership to others until it has been well for 30 s",
        check(SLOW_DISK, members(1, 1)));

    String reason = null;
    for (int i = 0; i < RecentDelays.CHECKS; i++) {
      reason = check(new Delays(70, 90), members(1, 1));
    }
    assertNotNull(reason);
    assertTrue(reason.contains("for about 90 ms") && reason.contains("more CPU time"), reason);
  }

  @Test
  void aNodeThatIsSlowAgainAndAgainMustBeWellForLonger() {
    for (int seconds : new int[] {30, 60, 120, 240, 480, 480}) {
      assertEquals(RecentDelays.CHECKS, checksUntil(true, SLOW_DISK, members(1, 1)));
      assertEquals(2 * seconds, checksUntil(false, FAST, members(1, 1)));
    }
    now += Duration.ofHours(1).toNanos();
    assertEquals(RecentDelays.CHECKS, checksUntil(true, SLOW_DISK, members(1, 1)));
    assertEquals(60, checksUntil(false, null, members(1, 1)), "also without any writes");
  }
}
