package io.raftkv.application.health;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Watches whether one replica applies what its group commits. For one thread. */
final class GroupProgress {
  /** The time without progress that is an alarm. An election or a catch-up begins sooner. */
  static final Duration STALLED = Duration.ofSeconds(10);

  private static final Duration STEP = Duration.ofMillis(1_500);

  private final StallTimer unapplied = new StallTimer(STEP);
  private final StallTimer behind = new StallTimer(STEP);
  private final StallTimer unserved = new StallTimer(STEP);

  /**
   * The state of a replica at one moment.
   *
   * @param committed the last entry that the replica has, and knows to be committed
   * @param leaderCommitted the last committed entry by the leader's report; 0 without one
   * @param trouble why the replica serves no writes, in words for people; null if it serves them
   */
  record Sample(long applied, long committed, long leaderCommitted, @Nullable String trouble) {}

  /**
   * The result of a check.
   *
   * @param unapplied for how long the replica has applied none of its committed entries
   * @param problem what has lasted for {@link #STALLED}, as a predicate for the group; null if
   *     nothing
   */
  record Verdict(Duration unapplied, @Nullable String problem) {}

  Verdict check(Sample now, long nanoTime) {
    Duration waiting = unapplied.check(now.committed() > now.applied(), now.applied(), nanoTime);
    Duration lagging = behind.check(now.leaderCommitted() > now.applied(), now.applied(), nanoTime);
    Duration down = unserved.check(now.trouble() != null, 0, nanoTime);
    String problem = null;
    if (down.compareTo(STALLED) >= 0) {
      problem = "has taken no writes here for " + down.toSeconds() + " s: " + now.trouble();
    } else if (waiting.compareTo(STALLED) >= 0) {
      problem =
          "has applied no committed entry here for "
              + waiting.toSeconds()
              + " s; check the data's disk";
    } else if (lagging.compareTo(STALLED) >= 0) {
      problem =
          "has had none of its leader's new entries here for "
              + lagging.toSeconds()
              + " s; check this node's log, disk and free inodes";
    }
    return new Verdict(waiting, problem);
  }
}
