package io.raftkv.application.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreClockTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long TEN_YEARS = 3_650 * DAY;
  private static final long LASTING = StoreClock.LASTING.toMillis();
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final Map<String, Machine> running = new TreeMap<>();
  private List<String> voters = List.of("n1");
  private long now = 1_800_000_000_000L;
  private long log = now;

  /** A machine whose wall clock has an error, and whose monotonic clock may have lost time. */
  private final class Machine {
    final StoreClock clock;
    long error;
    long lost;

    Machine(String name, long firstError) {
      error = firstError;
      // The origin lets the monotonic clock overflow soon.
      long origin = Long.MAX_VALUE - 5_000_000_000L - now * 1_000_000;
      clock =
          StoreClock.of(
              name,
              () -> Instant.ofEpochMilli(now + error),
              () -> origin + (now - lost) * 1_000_000);
      clock.belongTo(() -> voters);
      clock.startAfter(() -> log);
    }

    /** Returns whether data may be deleted as soon as they seem to have this age. */
    boolean vouchesFor(Duration age) {
      return Math.abs(clock.millis() - age.toMillis() - clock.horizon(age)) <= 1;
    }

    long correctedMillis() {
      return clock.expiry().corrections().stream().mapToLong(StoreClock.Correction::millis).sum();
    }

    /** Returns how far the store's time is ahead of the true one. */
    long lead() {
      return clock.millis() - now;
    }
  }

  private Machine start(String name, long error) {
    Machine machine = new Machine(name, error);
    running.put(name, machine);
    return machine;
  }

  private void startThree() {
    voters = THREE;
    THREE.forEach(name -> start(name, 0));
    run(SECOND);
  }

  private Machine machine(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  /** Lets time pass, in which all machines compare their clocks each second. */
  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += SECOND) {
      now += SECOND;
      for (Machine one : running.values()) {
        running.forEach(
            (name, other) ->
                one.clock.compare(
                    name, one.clock.nanoTime(), other.clock.wallMillis(), other.clock.report()));
        one.clock.adjust();
      }
    }
  }

  private void assertAllAhead(long millis) {
    running.forEach((name, one) -> assertEquals((double) millis, (double) one.lead(), 1, name));
  }

  @ParameterizedTest
  @ValueSource(longs = {MINUTE, -MINUTE, DAY, -DAY, TEN_YEARS, -TEN_YEARS})
  void aLoneServerIgnoresAJumpThatDoesNotLast(long error) {
    Machine alone = start("n1", 0);
    run(SECOND);
    alone.error = error;
    run(LASTING - SECOND);
    assertAllAhead(0);
    assertEquals(error, alone.clock.aheadMillis());

    alone.error = 0;
    run(SECOND);
    assertEquals(0, alone.clock.aheadMillis());
    assertEquals(List.of(), alone.clock.otherMeanings(now - SECOND));
    run(SECOND);
    assertTrue(alone.vouchesFor(Duration.ofDays(1)));
  }

  @ParameterizedTest
  @ValueSource(longs = {MINUTE, DAY, -DAY})
  void aLoneServerFollowsALastingJumpButAgesItsHistoryByElapsedTime(long error) {
    Machine alone = start("n1", 0);
    run(SECOND);
    alone.error = error;
    run(LASTING + SECOND);
    assertAllAhead(error);

    run(HOUR - SECOND);
    assertEquals(
        (double) (now + Math.min(0, error) - HOUR),
        (double) alone.clock.horizon(Duration.ofHours(1)),
        1);
    run(SECOND);
    assertTrue(alone.vouchesFor(Duration.ofHours(1)));
  }

  @Test
  void aLeadOfMinutesIsLostWithoutGoingBack() {
    Machine alone = start("n1", 0);
    run(SECOND);
    alone.error = -5 * MINUTE;
    for (long passed = 0; passed < LASTING + 11 * MINUTE; passed += SECOND) {
      long before = alone.clock.millis();
      run(SECOND);
      assertTrue(alone.clock.millis() > before);
    }
    assertAllAhead(-5 * MINUTE);
  }

  @Test
  void aSmallStepIsFollowedAtOnce() {
    Machine alone = start("n1", 0);
    run(SECOND);
    alone.error = 1_500;
    run(SECOND);
    assertAllAhead(1_500);
    run(LASTING);
    assertTrue(alone.vouchesFor(Duration.ofDays(1)));
  }

  @Test
  void noClockIsBlamedBeforeTheTimeIsSettled() {
    voters = List.of("n1", "n2", "n3", "n4", "n5");
    log = StoreClock.UNKNOWN;
    Machine wrong = start("n1", -HOUR);
    Machine right = start("n2", 0);
    start("n3", 0);
    run(SECOND);
    assertEquals(0, right.clock.settledAheadMillis());

    log = 0;
    run(SECOND);
    assertEquals(0, right.clock.settledAheadMillis());
    assertEquals(List.of("n2", "n3"), Objects.requireNonNull(wrong.clock.disagreement()).nodes());
    start("n4", 0);
    run(2 * SECOND);
    assertEquals((double) -HOUR, (double) wrong.clock.settledAheadMillis(), 1);
  }

  @Test
  void aServerNeverStartsBeforeItsLog() {
    Machine alone = start("n1", -2 * DAY);
    assertTrue(alone.clock.settle());
    assertAllAhead(0);
    assertEquals(-2 * DAY, alone.clock.aheadMillis());
  }

  @Test
  void theTimeOfAStopCountsButErasesNoHistoryUntilTheClockHasLasted() {
    now += 3 * DAY;
    Machine alone = start("n1", 0);
    run(LASTING);
    assertAllAhead(0);
    assertFalse(alone.vouchesFor(Duration.ofDays(1)));
    assertTrue(alone.vouchesFor(Duration.ofMinutes(1)));
    run(SECOND);
    assertTrue(alone.vouchesFor(Duration.ofDays(1)));
  }

  @Test
  void aStartWithAClockThatIsSoonCorrectedErasesNoHistory() {
    Machine alone = start("n1", TEN_YEARS);
    run(MINUTE);
    alone.error = 0;
    for (long passed = 0; passed < 2 * LASTING; passed += SECOND) {
      run(SECOND);
      assertTrue(alone.clock.horizon(Duration.ofDays(1)) <= now + 1 - DAY);
    }
    assertAllAhead(0);
  }

  @ParameterizedTest
  @ValueSource(longs = {HOUR, -HOUR})
  void aTimeHasTwoMeaningsWhileAndAfterTheClocksDisagree(long error) {
    Machine alone = start("n1", 0);
    run(MINUTE);
    alone.error = error;
    run(MINUTE);
    long moment = now - 10 * SECOND;
    assertEquals(List.of(moment), alone.clock.otherMeanings(moment + error));
    assertEquals(List.of(), alone.clock.otherMeanings(moment));

    run(LASTING + 3 * HOUR);
    assertEquals(List.of(moment), alone.clock.otherMeanings(moment + error));
    assertEquals(List.of(), alone.clock.otherMeanings(alone.clock.millis()));
  }

  @ParameterizedTest
  @ValueSource(longs = {MINUTE, -MINUTE, DAY, -DAY, TEN_YEARS, -TEN_YEARS})
  void twoClocksOutvoteAThirdInANewClusterWithMembersDown(long error) {
    voters = List.of("n1", "n2", "n3", "n4", "n5");
    log = 0;
    start("n1", error);
    start("n2", 0);
    start("n3", 0);
    run(SECOND);
    assertAllAhead(0);
  }

  @ParameterizedTest
  @ValueSource(longs = {MINUTE, -MINUTE, DAY, -DAY, TEN_YEARS, -TEN_YEARS})
  void oneWrongClockNeverMovesAClusterWithAMemberDown(long error) {
    startThree();
    running.remove("n3");
    machine("n1").error = error;
    run(2 * LASTING);
    assertAllAhead(0);
    assertEquals(0, machine("n2").clock.aheadMillis());

    start("n1", error);
    run(2 * LASTING);
    assertAllAhead(0);
    assertEquals((double) error, (double) machine("n1").clock.aheadMillis(), 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {MINUTE, DAY, -DAY, TEN_YEARS, -TEN_YEARS})
  void twoOfThreeMembersThatStartTogetherTakeTheRightClock(long error) {
    voters = THREE;
    now += HOUR;
    start("n1", error);
    start("n2", 0);
    run(2 * SECOND);
    assertAllAhead(0);
  }

  @Test
  void neitherAnotherMemberNorTheLogProvesAStart() {
    voters = THREE;
    log = now + 2 * DAY; // an earlier start has had the same wrong clocks
    THREE.forEach(name -> start(name, 2 * DAY));
    run(LASTING - MINUTE);
    running.values().forEach(one -> assertFalse(one.vouchesFor(Duration.ofDays(1))));

    THREE.forEach(name -> start(name, 0));
    run(2 * LASTING);
    assertAllAhead(0);
    running
        .values()
        .forEach(one -> assertTrue(one.clock.horizon(Duration.ofDays(1)) <= now + 1 - DAY));
  }

  @Test
  void aShardsLogDecidesBetweenTwoClocksButOverrulesNone() {
    voters = THREE;
    log = now - 2 * DAY;
    start("n1", 0);
    start("n2", -DAY);
    run(2 * SECOND);
    assertAllAhead(-DAY);

    running.values().forEach(one -> one.clock.noteLog(now + DAY));
    assertAllAhead(-DAY);
    running.values().forEach(one -> one.clock.noteLog(now - MINUTE));
    run(2 * LASTING);
    assertAllAhead(0);
  }

  @Test
  void aJumpToTheTimeOfAShardsLogCorrectsTheDeadlinesEvenIfItComesAtOnce() {
    voters = THREE;
    log = now - 2 * DAY;
    List<Machine> first = List.of(start("n1", 0), start("n2", -DAY));
    run(SECOND);
    assertAllAhead(-DAY);

    first.forEach(one -> one.clock.noteLog(now - MINUTE));
    machine("n2").error = 0;
    run(SECOND);
    assertAllAhead(0);
    first.forEach(one -> assertEquals((double) DAY, (double) one.correctedMillis(), 5));
  }

  @Test
  void aMemberHasNoTimeUntilItKnowsAMajorityAndItsLog() {
    voters = THREE;
    log = StoreClock.UNKNOWN;
    Machine first = start("n1", 0);
    run(SECOND);
    assertFalse(first.clock.settle());
    assertFalse(first.vouchesFor(Duration.ZERO));
    start("n2", 0);
    run(SECOND);
    assertEquals(StoreClock.UNKNOWN, first.clock.report().millis());
    log = now;
    assertTrue(first.clock.settle());
  }

  @Test
  void aMemberThatStartsWithAWrongClockGivesDeadlinesOnlyOnceOlderRequestsAreOver() {
    startThree();
    StoreClock right = start("n2", 0).clock;
    StoreClock wrong = start("n3", -MINUTE).clock;
    assertFalse(right.givesDeadlines() || wrong.givesDeadlines());
    run(SECOND);
    assertTrue(right.givesDeadlines());
    assertFalse(wrong.givesDeadlines());
    run(StoreClock.IN_FLIGHT.toMillis());
    assertTrue(wrong.givesDeadlines());
  }

  @Test
  void aClusterFollowsItsMajorityOnlyOnceTheJumpHasLasted() {
    startThree();
    machine("n1").error = DAY;
    machine("n2").error = DAY;
    run(LASTING - MINUTE);
    start("n2", DAY);
    run(MINUTE - SECOND);
    assertAllAhead(0);
    run(3 * SECOND);
    assertAllAhead(DAY);
  }

  @Test
  void aPausedMemberCatchesUpAtOnce() {
    startThree();
    machine("n2").lost = 45 * SECOND;
    run(SECOND);
    assertAllAhead(0);
    assertEquals(List.of(), machine("n2").clock.otherMeanings(now));
  }

  @Test
  void aSlowResponseMovesNothing() {
    startThree();
    StoreClock clock = machine("n1").clock;
    long asked = clock.nanoTime();
    long shown = now;
    now += HOUR;
    clock.compare("n2", asked, shown, new StoreClock.Report(shown, true, false));
    clock.compare("n3", asked, shown, new StoreClock.Report(shown, true, false));
    clock.adjust();
    assertAllAhead(0);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void noRestartsOrJumpsOfOneClockMoveTheTime(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    startThree();
    long error = 0;
    for (int step = 0; step < 60; step++) {
      String name = THREE.get(random.nextInt(3));
      if (random.nextBoolean()) {
        error = random.nextLong(-TEN_YEARS, TEN_YEARS) >> random.nextInt(36);
      }
      if (running.size() == 3 && random.nextBoolean()) {
        running.remove(name);
      } else if (running.size() == 3 || !running.containsKey(name)) {
        start(name, 0);
      }
      if (running.containsKey("n1")) {
        machine("n1").error = error;
      }
      run(random.nextLong(SECOND, 2 * LASTING) >> random.nextInt(8));
      running.values().forEach(one -> assertEquals(0.0, (double) one.lead(), 2_000));
    }
  }

  @Test
  void aTestsClockCountsAtOnce() {
    StoreClock clock = StoreClock.trusting("n1", () -> Instant.ofEpochMilli(now), () -> 0);
    now += TEN_YEARS;
    assertEquals(now, clock.millis());
    assertEquals(now - DAY, clock.horizon(Duration.ofDays(1)));
    now -= DAY;
    assertEquals(now, clock.millis());
  }

  @Test
  void aTimeThatWasNeverConfirmedYieldsAtOnceAndEndsCredentialsByTheLaterClock() {
    voters = THREE;
    long issued = now - MINUTE;
    now += 3 * HOUR;
    Machine right = start("n1", 0);
    start("n2", -3 * HOUR);
    run(5 * SECOND);
    assertAllAhead(-3 * HOUR);
    assertEquals((double) now, (double) right.clock.latestMillis(issued), 1);
    assertEquals(
        right.clock.millis(), right.clock.latestMillis(right.clock.millis()), "a new login");
    assertEquals(0, right.clock.settledAheadMillis(), "the right clock is not blamed");
    assertEquals(List.of("n2"), Objects.requireNonNull(right.clock.disagreement()).nodes());

    start("n3", 0);
    run(2 * SECOND);

    assertAllAhead(0);
    assertEquals(3.0 * HOUR, (double) right.correctedMillis(), 2);
    assertNull(right.clock.disagreement());
  }

  @Test
  void aSilentMemberDoesNotSideWithAMachineThatWasPaused() {
    startThree();
    run(SECOND);
    running.remove("n3");
    Machine paused = machine("n2");
    paused.lost = 40 * SECOND;
    paused.error = -40 * SECOND;
    run(50 * SECOND);

    for (Machine one : running.values()) {
      assertEquals(now - 40.0 * SECOND, (double) one.clock.expiry().millis(), 2);
      assertEquals((double) now, (double) one.clock.latestMillis(0), 2);
      assertEquals(
          40.0, (double) Objects.requireNonNull(one.clock.disagreement()).size().toSeconds(), 1);
    }
    assertFalse(paused.clock.givesCredentials());

    paused.error = 0;
    run(2 * SECOND);
    assertAllAhead(0);
    running.values().forEach(one -> assertEquals(40_000.0, (double) one.correctedMillis(), 5));
  }

  @Test
  void aMemberThatOnlyCatchesUpCorrectsNoDeadline() {
    startThree();
    run(SECOND);
    machine("n2").lost = HOUR;
    run(2 * SECOND);
    running.values().forEach(one -> assertEquals(0, one.correctedMillis()));
  }

  private void pauseForAnHour(Machine machine) {
    now += HOUR;
    machine.lost += HOUR;
    machine.error -= HOUR;
  }

  /** Returns a batch of this time with a key that lives for a minute. */
  private static CommandBatch putForAMinute(long at) {
    var put = new Command.Put(Key.of("a"), Value.EMPTY, at + MINUTE, Precondition.NONE);
    return new CommandBatch(at, List.of(put));
  }

  /** Returns the true time for which the key of a batch with this lead lives; empty if it waits. */
  private Optional<Long> secondsToLive(Machine leader, long lead) {
    return leader
        .clock
        .stamp(putForAMinute(now + lead))
        .map(batch -> assertInstanceOf(Command.Put.class, batch.commands().getFirst()))
        .map(put -> Math.round((put.deadlineMillis() - now) / 1_000.0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedLeaderMovesNoDeadlineBack(boolean hasWallStoodStill) {
    startThree();
    Machine leader = machine("n2");
    for (int pause = 0; pause < 2; pause++) {
      run(SECOND);
      pauseForAnHour(leader);
      leader.error = hasWallStoodStill ? leader.error : 0;
      assertEquals(Optional.empty(), secondsToLive(leader, 0));
      run(2 * SECOND);
      assertEquals(Optional.of(60L), secondsToLive(leader, 0));
      assertEquals(0, leader.correctedMillis());
    }
  }

  @Test
  void aLeaderMovesDeadlinesBackOnceAMajorityHasConfirmedItsTimeAnew() {
    startThree();
    Machine leader = machine("n2");
    assertEquals(Optional.empty(), secondsToLive(leader, DAY));
    run(SECOND);
    assertEquals(Optional.of(60L), secondsToLive(leader, DAY));

    pauseForAnHour(leader);
    assertEquals(Optional.empty(), secondsToLive(leader, 0));
  }

  @Test
  void aLeaderHoldsBackNoBatchWithoutADeadline() {
    startThree();
    var put = new Command.Put(Key.of("a"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE);
    assertTrue(machine("n2").clock.stamp(new CommandBatch(now + DAY, List.of(put))).isPresent());
  }

  @Test
  void aLeaderWithoutAMajorityForEitherTimeWaitsUntilTheDoubtIsKnown() {
    startThree();
    running.remove("n3");
    Machine leader = machine("n2");
    pauseForAnHour(leader);
    for (int second = 0; second < 10; second++) {
      assertEquals(Optional.empty(), secondsToLive(leader, 0));
      run(SECOND);
    }
    assertEquals(Optional.of(60L - 3_600), secondsToLive(leader, 0));

    running.remove("n2");
    start("n3", 0);
    run(2 * SECOND);
    assertEquals((double) HOUR, (double) machine("n1").correctedMillis(), 5);
  }

  @Test
  void noKeyExpiresAfterAJumpOfTheMonotonicClockUntilAnotherMemberHasAnswered() {
    startThree();
    running.remove("n3");
    Machine jumped = machine("n1");
    jumped.lost = -HOUR;
    jumped.error = HOUR;
    assertEquals(StoreClock.UNKNOWN, jumped.clock.expiry().millis());
    run(SECOND);
    assertEquals((double) now, (double) jumped.clock.expiry().millis(), 2);
  }

  @Test
  void aStepOfSecondsMakesOnlySecondsUncertain() {
    Machine alone = start("n1", 0);
    run(5 * HOUR);
    alone.error = 3 * SECOND;
    run(LASTING + MINUTE);

    assertAllAhead(3 * SECOND);
    assertEquals(now - 7.0 * DAY, (double) alone.clock.horizon(Duration.ofDays(7)), 1);
    assertEquals(List.of(), alone.clock.otherMeanings(now - 5 * HOUR));
    assertEquals(0, alone.correctedMillis());
  }
}
