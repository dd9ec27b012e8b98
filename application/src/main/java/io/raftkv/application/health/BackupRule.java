package io.raftkv.application.health;

import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The rule that some node keeps the backups up to date. One thread calls {@link #evaluate} every
 * {@link HealthEvaluator#PERIOD}; any thread may read the lag.
 */
public final class BackupRule {
  /** The pause of the continuous backup that is an alarm. An idle store pauses for ten seconds. */
  static final Duration STALLED = Duration.ofSeconds(15);

  /** The time beyond two intervals in which a large backup may still be under way. */
  private static final Duration SLACK = Duration.ofMinutes(1);

  private final Alarms alarms;
  private final Duration interval;
  private final Predicate<Member> lacksContinuous;
  private final StallTimer unattended = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer unstored = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer failing = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer unchanged = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private volatile long unattendedMillis;

  /**
   * Creates a rule that records its alarm in the list.
   *
   * @param interval how old the newest backup may become
   * @param lacksContinuous whether a member is known to have no continuous backup
   */
  public BackupRule(Alarms alarms, Duration interval, Predicate<Member> lacksContinuous) {
    this.alarms = alarms;
    this.interval = interval;
    this.lacksContinuous = lacksContinuous;
  }

  /**
   * Evaluates this node's backups, and whether the leader among the members has any.
   *
   * @param knownMillis the time up to which the store has all changes. Only that of a standby can
   *     stand still, and its backup then lacks nothing
   */
  public void evaluate(
      Backups.State own, boolean leads, List<Member> members, long knownMillis, long nanoTime) {
    Member leader =
        members.stream()
            .filter(member -> member.state().equals(Leadership.LEADER))
            .findFirst()
            .orElse(null);
    Backups.Continuous continuous = own.continuous();
    boolean isUnattended =
        continuous != null
            && !leads
            && !members.isEmpty()
            && (leader == null || lacksContinuous.test(leader));
    unattendedMillis = unattended.check(isUnattended, 0, nanoTime).toMillis();
    Duration failed = failing.check(leads && own.failure() != null, 0, nanoTime);
    long newest = own.newest() == null ? 0 : own.newest().takenAtMillis();
    Duration same = unchanged.check(leads && !own.location().isEmpty(), newest, nanoTime);
    long complete = continuous == null ? 0 : continuous.completeMillis();
    // The lag would also grow by a jump of the time, or by the clock of a primary.
    Duration still =
        unstored.check(
            continuous != null && continuous.isWriter() && knownMillis > complete,
            complete,
            nanoTime);
    String message = null;
    if (leader != null && unattendedMillis >= STALLED.toMillis()) { // else no_leader says more
      message =
          "no change has been stored for "
              + unattendedMillis / 1_000
              + " s, because "
              + leader.id()
              + " leads without backup.continuous; restart it with the backup settings of this node";
    } else if (continuous != null && still.compareTo(STALLED) >= 0) {
      message =
          "the continuous backup has stored nothing for "
              + still.toSeconds()
              + " s: "
              + Objects.requireNonNullElse(
                  continuous.failure(), "no write to backup.to has ended; check that place");
    } else if (failed.compareTo(STALLED) >= 0) {
      message = "this node's backups fail: " + own.failure();
    } else if (same.compareTo(interval.multipliedBy(2).plus(SLACK)) >= 0) {
      message = "no backup has been stored for " + same.toSeconds() + " s; check backup.to";
    }
    alarms.set(AlarmCode.BACKUP_STALLED, message);
  }

  /**
   * Returns for how long no leader has been writing the continuous backup, as a follower sees it.
   */
  public long unattendedMillis() {
    return unattendedMillis;
  }
}
