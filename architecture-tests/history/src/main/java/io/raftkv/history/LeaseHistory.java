package io.raftkv.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The observations of clients about one lease and its keys, with checks. The keys are written once,
 * and end only with the lease. The rules are:
 *
 * <ul>
 *   <li>The lease never ends while a client can prove that it lives: before the remaining time of a
 *       response has passed since the request was sent.
 *   <li>The lease never comes back, and its keys end together.
 *   <li>The lease ends in time. Once its time to live has passed since the last renewal that could
 *       have reached a leader, it may live on for a grace period only. A new leader gives leases
 *       their full time again, so only the time of one {@link LeaderTenure} counts.
 * </ul>
 *
 * Thread-safe.
 */
public final class LeaseHistory {
  private final String name;
  private final long timeToLiveNanos;
  private final List<Event> events = new ArrayList<>();

  /**
   * Creates a history without events.
   *
   * @param name the name of the lease, for messages
   */
  public LeaseHistory(String name, Duration timeToLive) {
    this.name = name;
    this.timeToLiveNanos = timeToLive.toNanos();
  }

  /** An observation. Its times are those of the request and of the response, by one clock. */
  public sealed interface Event {
    /** Returns a time before the request was sent. */
    long invokedNanos();

    /**
     * The lease was granted or renewed.
     *
     * @param remainingNanos the remaining time that the response stated
     */
    record Renewed(long invokedNanos, long returnedNanos, long remainingNanos) implements Event {}

    /**
     * A renewal had no response, or was refused. It may still have reached the leader.
     *
     * @param latestNanos the time after which it can no longer reach a leader
     */
    record MaybeRenewed(long invokedNanos, long latestNanos) implements Event {}

    /**
     * The lease or one of its keys existed.
     *
     * @param remainingNanos the remaining time that the response stated; 0 if it stated none
     */
    record Seen(long invokedNanos, long returnedNanos, long remainingNanos) implements Event {}

    /** The lease or one of its keys had existed, but did no longer. */
    record Gone(long invokedNanos, long returnedNanos) implements Event {}
  }

  public synchronized void add(Event event) {
    events.add(event);
  }

  /**
   * Returns the contradictions between the observations.
   *
   * @param tenures the times during which one leader served without an interruption
   * @param grace the longest time by which a lease may outlive its time to live within a tenure
   */
  public synchronized List<String> violations(List<LeaderTenure> tenures, Duration grace) {
    List<String> violations = new ArrayList<>();
    long goneNanos = Long.MAX_VALUE; // the earliest time at which the lease was certainly gone
    for (Event event : events) {
      if (event instanceof Event.Gone gone) {
        goneNanos = Math.min(goneNanos, gone.returnedNanos());
      }
    }
    for (Event event : events) {
      long promised = promisedUntil(event);
      if (event instanceof Event.Seen && event.invokedNanos() > goneNanos) {
        violations.add(name + " came back: it was gone at " + goneNanos + ", then " + event);
      } else if (promised > goneNanos) {
        violations.add(name + " was gone at " + goneNanos + ", too early after " + event);
      }
      long overdue = event instanceof Event.Seen ? overdueNanos(event.invokedNanos(), tenures) : 0;
      if (overdue > grace.toNanos()) {
        violations.add(name + " was overdue by " + Duration.ofNanos(overdue) + " at " + event);
      }
    }
    return violations;
  }

  /** Returns the longest time by which the lease was seen to outlive its time to live. */
  public synchronized Duration overdue(List<LeaderTenure> tenures) {
    long longest = 0;
    for (Event event : events) {
      if (event instanceof Event.Seen) {
        longest = Math.max(longest, overdueNanos(event.invokedNanos(), tenures));
      }
    }
    return Duration.ofNanos(longest);
  }

  /** Returns until when the event proves that the lease lives. */
  private static long promisedUntil(Event event) {
    return switch (event) {
      case Event.Renewed renewed -> renewed.invokedNanos() + renewed.remainingNanos();
      case Event.Seen seen -> seen.invokedNanos() + seen.remainingNanos();
      case Event.MaybeRenewed _, Event.Gone _ -> Long.MIN_VALUE;
    };
  }

  /** Returns for how long the leader of this moment should have ended the lease already. */
  private long overdueNanos(long nanos, List<LeaderTenure> tenures) {
    for (LeaderTenure tenure : tenures) {
      if (tenure.fromNanos() <= nanos && nanos <= tenure.toNanos()) {
        long since = Math.max(tenure.fromNanos(), lastRenewal(nanos));
        return Math.max(0, nanos - since - timeToLiveNanos);
      }
    }
    return 0;
  }

  /** Returns the latest time until now at which a renewal could have reached a leader. */
  private long lastRenewal(long now) {
    long last = Long.MIN_VALUE / 2;
    for (Event event : events) {
      if (event.invokedNanos() <= now) {
        last =
            switch (event) {
              case Event.Renewed renewed -> Math.max(last, renewed.returnedNanos());
              case Event.MaybeRenewed maybe -> Math.max(last, maybe.latestNanos());
              case Event.Seen _, Event.Gone _ -> last;
            };
      }
    }
    return last;
  }
}
