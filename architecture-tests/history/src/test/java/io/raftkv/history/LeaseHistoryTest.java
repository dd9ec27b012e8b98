package io.raftkv.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.history.LeaderTenure.Served;
import io.raftkv.history.LeaseHistory.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks small histories of a lease with a time to live of 100 ns. */
final class LeaseHistoryTest {
  private static final List<LeaderTenure> ONE_LEADER = List.of(new LeaderTenure(0, 1_000));
  private static final Duration GRACE = Duration.ofNanos(20);

  private static List<String> violations(List<LeaderTenure> tenures, Event... events) {
    LeaseHistory history = new LeaseHistory("a1", Duration.ofNanos(100));
    for (Event event : events) {
      history.add(event);
    }
    return history.violations(tenures, GRACE);
  }

  private static void expect(String violation, List<LeaderTenure> tenures, Event... events) {
    List<String> violations = violations(tenures, events);
    assertEquals(1, violations.size(), violations::toString);
    assertTrue(violations.getFirst().contains(violation), violations::toString);
  }

  @Test
  void acceptsALeaseThatEndsInTime() {
    assertEquals(
        List.of(),
        violations(
            ONE_LEADER,
            new Event.Renewed(0, 5, 100),
            new Event.Renewed(50, 60, 100),
            new Event.Seen(170, 175, 0),
            new Event.Gone(170, 180),
            new Event.Gone(190, 195)));
  }

  @Test
  void detectsALeaseThatEndsEarly() {
    expect("too early", ONE_LEADER, new Event.Renewed(10, 20, 100), new Event.Gone(90, 109));
    assertEquals(
        List.of(), violations(ONE_LEADER, new Event.Renewed(10, 20, 100), new Event.Gone(90, 110)));
    expect("too early", ONE_LEADER, new Event.Seen(10, 20, 50), new Event.Gone(30, 40));
  }

  @Test
  void detectsALeaseThatComesBack() {
    expect("came back", ONE_LEADER, new Event.Gone(10, 20), new Event.Seen(21, 30, 0));
    expect("too early", ONE_LEADER, new Event.Gone(10, 20), new Event.Renewed(21, 30, 100));
    assertEquals(
        List.of(), violations(ONE_LEADER, new Event.Gone(10, 20), new Event.Seen(20, 30, 0)));
  }

  @Test
  void detectsALeaseThatStays() {
    Event renewed = new Event.Renewed(0, 10, 100);
    expect("overdue", ONE_LEADER, renewed, new Event.Seen(131, 140, 0));
    assertEquals(List.of(), violations(ONE_LEADER, renewed, new Event.Seen(130, 140, 0)));
  }

  @Test
  void aRenewalWithoutAnswerMayHaveExtendedTheLease() {
    Event renewed = new Event.Renewed(0, 10, 100);
    Event maybe = new Event.MaybeRenewed(50, 80);
    assertEquals(List.of(), violations(ONE_LEADER, renewed, maybe, new Event.Seen(200, 210, 0)));
    expect("overdue", ONE_LEADER, renewed, maybe, new Event.Seen(201, 210, 0));
    assertEquals(List.of(), violations(ONE_LEADER, renewed, maybe, new Event.Gone(101, 102)));
  }

  @Test
  void onlyTheTimeOfOneLeaderCounts() {
    Event renewed = new Event.Renewed(0, 10, 100);
    Event seen = new Event.Seen(300, 310, 0);
    List<LeaderTenure> two = List.of(new LeaderTenure(0, 150), new LeaderTenure(200, 1_000));
    assertEquals(List.of(), violations(two, renewed, seen));
    assertEquals(List.of(), violations(List.of(), renewed, seen));
    expect("overdue", two, renewed, new Event.Seen(321, 330, 0));
  }

  @Test
  void aTenureEndsWithItsTermOrInSilence() {
    List<Served> writes =
        List.of(
            new Served(40, 1),
            new Served(10, 1),
            new Served(25, 1),
            new Served(61, 1),
            new Served(70, 1),
            new Served(75, 2),
            new Served(80, 2));
    assertEquals(
        List.of(new LeaderTenure(10, 40), new LeaderTenure(61, 70), new LeaderTenure(75, 80)),
        LeaderTenure.of(writes, Duration.ofNanos(20)));
    assertEquals(List.of(), LeaderTenure.of(List.of(), GRACE));
  }
}
