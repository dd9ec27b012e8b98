package io.raftkv.application.health;

import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.Replication;
import io.raftkv.domain.standby.StandbyState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rules that raise and clear a node's alarms. One thread calls its methods every {@link
 * HealthEvaluator#PERIOD}; each of them begins, updates or ends the alarms about its subject.
 */
public final class AlarmRules {
  /** The shortest time without a leader that is an alarm. */
  static final Duration LEADERLESS = Duration.ofSeconds(5);

  /** The number of election timeouts in which an election should succeed. */
  private static final int ELECTIONS = 3;

  /** The time after which a member without recent reports is away. A restart takes less. */
  static final Duration SILENT = Duration.ofSeconds(7);

  /** The time before its expiry at which a certificate should be renewed. */
  private static final Duration SOON = Duration.ofDays(30);

  /** The time after which an output of the log counts as blocked. */
  static final Duration LOG_BLOCKED = Duration.ofSeconds(5);

  /** The time for which a standby may fail to follow without an alarm. */
  static final Duration STANDBY_STALLED = Duration.ofSeconds(15);

  /**
   * The time for which the voters may differ from the node's list, as they do during a deployment.
   */
  static final Duration LIST_FOLLOWED = Duration.ofMinutes(2);

  /** The same time if the difference keeps the node from serving. */
  static final Duration LIST_CONFLICT = Duration.ofSeconds(10);

  private static final long MIB = 1 << 20;
  private static final int FULL = 99; // percent

  /** The percentage from which a refused write means a full store, and not a single large value. */
  private static final int FULL_FOR_SOME = 90;

  private static final int ALMOST_FULL = 75; // percent, as in the alert StoreAlmostFull
  private static final int DISK_ALMOST_FULL = 90; // percent, as in the alert DiskSpaceCritical

  /** The percentage by which the use must fall before an alarm ends. */
  private static final int SLACK = 5;

  /** The alarms that say why a node is not ready. */
  private static final Set<AlarmCode> CAUSES =
      Set.of(
          AlarmCode.NO_LEADER,
          AlarmCode.CUT_OFF,
          AlarmCode.DISK_FULL,
          AlarmCode.DISK_STALLED,
          AlarmCode.LOG_STALLED,
          AlarmCode.GROUP_STALLED,
          AlarmCode.MEMBERS_DIFFER);

  private final Alarms alarms;
  private final StallTimer unready = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final Duration noLeaderTimeout;
  private final StallTimer leaderless = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer stalledLog = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer disagreeing = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer notFollowing = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final StallTimer otherList = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private long refused;
  private long fullFrom = FULL;
  private boolean isDisarmed;
  private Map<String, StallTimer> silences = new HashMap<>();

  /**
   * Creates rules that record their alarms in the list.
   *
   * @param electionTimeout the longest time that a follower waits for a silent leader
   */
  public AlarmRules(Alarms alarms, Duration electionTimeout) {
    this.alarms = alarms;
    Duration elections = electionTimeout.multipliedBy(ELECTIONS);
    this.noLeaderTimeout = elections.compareTo(LEADERLESS) > 0 ? elections : LEADERLESS;
  }

  /**
   * Evaluates the size of the store.
   *
   * @param refusedForRoom the number of writes that were refused because the store was full
   * @param cure what raises the limits that the store is near
   */
  public void store(StoreStatistics store, long refusedForRoom, String cure) {
    StoreStatistics.Heap heap = store.heap();
    long ofHeap = percent(heap.bytes(), heap.quotaBytes());
    long share = Math.max(ofHeap, percent(store.memoryBytes(), store.quotaBytes()));
    if (refusedForRoom > refused && share >= FULL_FOR_SOME) {
      fullFrom = Math.min(share, fullFrom);
    }
    isDisarmed &= refusedForRoom <= refused && share >= FULL_FOR_SOME - SLACK;
    refused = refusedForRoom;
    String taken =
        "keys and values take "
            + share
            + " % of the "
            + (store.limitBytes() < MIB
                ? store.limitBytes() + " bytes"
                : store.limitBytes() / MIB + " MiB")
            + " that they may take; ";
    String advice = "delete keys, or " + cure;
    boolean full = !isDisarmed && exceeds(AlarmCode.STORE_FULL, share, fullFrom);
    fullFrom = full ? fullFrom : FULL;
    boolean almost =
        exceeds(AlarmCode.STORE_ALMOST_FULL, share, ALMOST_FULL)
            && (!full || alarms.has(AlarmCode.STORE_ALMOST_FULL)); // else one event has two lines
    alarms.set(
        AlarmCode.STORE_FULL,
        full ? taken + "writes that do not fit are refused; " + advice : null);
    alarms.set(
        AlarmCode.STORE_ALMOST_FULL,
        almost ? taken + "writes that no longer fit will be refused; " + advice : null);
  }

  /**
   * Ends the alarm about a full store at its next evaluation, until a write is refused or the store
   * fills anew.
   */
  public void disarmStoreFull() {
    isDisarmed = true;
  }

  /** Evaluates the room on the disk. Both numbers are -1 while unknown. */
  public void disk(long freeBytes, long sizeBytes) {
    long share = sizeBytes <= 0 ? 0 : percent(sizeBytes - freeBytes, sizeBytes);
    alarms.set(
        AlarmCode.DISK_ALMOST_FULL,
        exceeds(AlarmCode.DISK_ALMOST_FULL, share, DISK_ALMOST_FULL)
            ? "the disk with the data is "
                + share
                + " % full, and has room for "
                + freeBytes / MIB
                + " MiB; make room: a full disk takes no writes"
            : null);
  }

  /** Evaluates whether the node refuses writes because its disk is full. */
  public void diskFull(boolean isFull) {
    alarms.set(
        AlarmCode.DISK_FULL,
        isFull ? "the disk is full; make room, and the node accepts writes again" : null);
  }

  private boolean exceeds(AlarmCode code, long share, long limit) {
    return share >= (alarms.has(code) ? limit - SLACK : limit);
  }

  private static long percent(long part, long whole) {
    return whole <= 0 ? 0 : Math.round(100.0 * part / whole - 0.5);
  }

  /**
   * Evaluates whether the cluster has a leader, and which members answer.
   *
   * @param members the members by their latest reports; empty if this node takes no part
   */
  public void members(boolean hasLeader, List<Member> members, long nanoTime) {
    boolean missing = !hasLeader && !members.isEmpty();
    Duration without = leaderless.check(missing, 0, nanoTime);
    alarms.set(
        AlarmCode.NO_LEADER,
        without.compareTo(noLeaderTimeout) < 0 || alarms.has(AlarmCode.CUT_OFF)
            ? null
            : "this node knows no leader and takes no writes: " + Quorum.of(members).text());
    List<String> away = new ArrayList<>();
    List<String> foreign = new ArrayList<>();
    List<String> outdated = new ArrayList<>();
    List<String> emptied = new ArrayList<>();
    Map<String, StallTimer> checked = new HashMap<>();
    for (Member member : members) {
      StallTimer silence =
          silences.getOrDefault(
              member.id(), new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2)));
      checked.put(member.id(), silence);
      if (silence.check(!member.responds(), 0, nanoTime).compareTo(SILENT) >= 0) {
        (Quorum.isForeign(member)
                ? foreign
                : Quorum.isOutdated(member) ? outdated : Quorum.isEmptied(member) ? emptied : away)
            .add(member.id());
      }
    }
    silences = checked; // without the members that were removed
    List<String> causes = new ArrayList<>();
    if (!emptied.isEmpty()) {
      causes.add(Quorum.emptiedText(emptied, hasLeader));
    }
    if (!away.isEmpty()) {
      causes.add(
          Quorum.names(away)
              + (away.size() == 1 ? " does not answer; start it" : " do not answer; start them")
              + ", or repair the network; "
              + (hasLeader
                  ? "remove a member that is lost for good"
                  : "if the quorum is lost for good, see raftkv recover"));
    }
    if (!foreign.isEmpty()) {
      causes.add(Quorum.foreignText(foreign));
    }
    if (!outdated.isEmpty()) {
      causes.add(Quorum.outdatedText(outdated));
    }
    alarms.set(AlarmCode.MEMBER_SILENT, causes.isEmpty() ? null : String.join("; ", causes));
  }

  /**
   * Evaluates the node's data and clock by those of the other members.
   *
   * @param mismatches the number of nodes with other data after the same entry
   * @param aheadMillis how far the wall clock is ahead of the store's time
   */
  public void comparison(int mismatches, long aheadMillis) {
    alarms.set(
        AlarmCode.STATE_DIFFERS,
        mismatches == 0
            ? null
            : "this node's data differ from those of another node after the same entry; see"
                + " StateDiverged in the runbook");
    alarms.set(
        AlarmCode.CLOCK_WRONG,
        Math.abs(aheadMillis) <= StoreClock.TOLERANCE.toMillis()
            ? null
            : "this node's clock is "
                + Math.round(Math.abs(aheadMillis) / 1e3)
                + " s "
                + (aheadMillis > 0 ? "ahead of" : "behind")
                + " the store's time; set it. If it is right, wait: the store follows most clocks within "
                + StoreClock.LASTING.toMinutes()
                + " minutes");
  }

  /** Evaluates whether the members have one time. A difference of a moment is no alarm. */
  public void clocks(StoreClock.@Nullable Disagreement disagreement, long nanoTime) {
    Duration time = disagreeing.check(disagreement != null, 0, nanoTime);
    alarms.set(
        AlarmCode.CLOCKS_DISAGREE,
        disagreement == null || time.compareTo(StoreClock.TOLERANCE) < 0
            ? null
            : "the clocks of this node and of "
                + Quorum.names(disagreement.nodes())
                + " are "
                + disagreement.size().toSeconds()
                + " s apart, and no majority decides; keys expire by the earlier time, and"
                + " credentials by the later; set the wrong clock, or start the missing members");
  }

  /** Evaluates the servers that have run with a copy of a member's files, by that member. */
  public void duplicates(Map<String, String> addresses) {
    alarms.set(
        AlarmCode.MEMBER_DUPLICATED,
        addresses.isEmpty()
            ? null
            : addresses.entrySet().stream()
                    .map(one -> "a second " + one.getKey() + " has run at " + one.getValue())
                    .collect(Collectors.joining(", and "))
                + " with a copy of the member's files; the cluster keeps it out, but stop it");
  }

  /** Evaluates how the voters differ from the node's list; null if they do not. */
  public void voterList(Replication.@Nullable ListDifference difference, long nanoTime) {
    Duration time = otherList.check(difference != null, 0, nanoTime);
    alarms.set(
        AlarmCode.MEMBERS_DIFFER,
        difference != null
                && time.compareTo(difference.stopsService() ? LIST_CONFLICT : LIST_FOLLOWED) >= 0
            ? difference.text()
            : null);
  }

  /** Evaluates the reason why the node gives no vote while one is needed; null if there is none. */
  public void vote(@Nullable String withheld) {
    alarms.set(AlarmCode.VOTE_WITHHELD, withheld);
  }

  /** Evaluates the node's health, whose troubles with its disk and its network are alarms too. */
  public void health(HealthStatus health) {
    NodeStatus.NotReady why = health.notReady();
    alarms.set(
        AlarmCode.DISK_STALLED, why != null && health.isDiskStalled() ? why.message() : null);
    alarms.set(AlarmCode.CUT_OFF, why != null && health.isCutOff() ? why.message() : null);
    alarms.set(AlarmCode.GROUP_STALLED, health.stalledGroups());
  }

  /**
   * Evaluates whether a log of the node waits for its files. A short recovery is no alarm.
   *
   * @param trouble what the log says about that; null if it says nothing
   */
  public void stalledLog(boolean isStalled, @Nullable String trouble, long nanoTime) {
    Duration time = stalledLog.check(isStalled, 0, nanoTime);
    alarms.set(
        AlarmCode.LOG_STALLED,
        time.compareTo(HealthEvaluator.DISK_STALLED) < 0
            ? null
            : "this node has taken no writes for "
                + time.toSeconds()
                + " s: "
                + Objects.requireNonNullElse(trouble, "see its log, and check its disk"));
  }

  /**
   * Evaluates whether the standby gets its primary's changes, at either site. Only a site's leader
   * knows a failure.
   */
  public void standby(Standby.Status status, long nanoTime) {
    StandbyState state = status.state();
    String problem = null;
    if (!status.isWaiting() && (state == null || state.isStandby())) {
      Duration lag = status.lag();
      problem =
          status.problem() != null || lag == null || lag.compareTo(Standby.LAG_MAX) < 0
              ? status.problem()
              : "it is "
                  + lag.toSeconds()
                  + " s behind; check the primary, its continuous backup if the standby reads that, and the clocks of both sites";
    }
    Duration time = notFollowing.check(problem != null, 0, nanoTime);
    alarms.set(
        AlarmCode.STANDBY_STALLED,
        time.compareTo(STANDBY_STALLED) < 0
            ? null
            : "the standby has not followed its primary for "
                + time.toSeconds()
                + " s: "
                + problem);
  }

  /**
   * Evaluates why the node is not ready, so that no lasting cause is without an alarm. Call this
   * after the other rules.
   *
   * @param waitsForOthers whether a node that is starting cannot go on by itself
   */
  public void service(NodeStatus.@Nullable NotReady why, boolean waitsForOthers, long nanoTime) {
    boolean passes =
        why == null
            || Set.of("draining", "catching_up").contains(why.code())
            || (why.code().equals("recovering") && !waitsForOthers);
    Duration time = unready.check(!passes, 0, nanoTime);
    boolean isDue =
        time.compareTo(GroupProgress.STALLED) >= 0 && CAUSES.stream().noneMatch(alarms::has);
    alarms.set(AlarmCode.NOT_SERVING, why != null && isDue ? why.message() : null);
  }

  /** Evaluates the result of the {@link SlowNodeRule}. */
  public void slowness(@Nullable String reason) {
    alarms.set(AlarmCode.NODE_SLOW, reason);
  }

  /** Evaluates the time for which an output of the log has taken no line. */
  public void logOutput(Duration blocked) {
    alarms.set(
        AlarmCode.LOG_BLOCKED,
        blocked.compareTo(LOG_BLOCKED) < 0
            ? null
            : "an output of this node's log has taken no line for "
                + blocked.toSeconds()
                + " s, and lines are dropped once its queue is full; repair the program or disk"
                + " that takes the log");
  }

  /** Evaluates the folders in which the node keeps writes that its cluster has lost. */
  public void lostWrites(List<String> folders) {
    alarms.set(
        AlarmCode.WRITES_LOST,
        folders.isEmpty()
            ? null
            : "the cluster has lost committed writes, because a member's files were rolled back or"
                + " damaged; see WritesLost in the runbook. This node keeps what it has of them in "
                + folders.getFirst()
                + (folders.size() == 1
                    ? ""
                    : ", and in " + (folders.size() - 1) + " more beside it"));
  }

  /**
   * Evaluates the chain of certificates by its first expiry.
   *
   * @param what the certificate or authority that expires first, as the subject of a sentence
   */
  public void certificate(String what, Instant ends, Instant now) {
    boolean expired = !now.isBefore(ends);
    String advice = "; renew it: the server uses the new one without a restart";
    alarms.set(
        AlarmCode.CERTIFICATE_EXPIRED,
        expired
            ? what + " expired at " + ends + ", and no client accepts it any more" + advice
            : null);
    alarms.set(
        AlarmCode.CERTIFICATE_EXPIRING,
        !expired && ends.isBefore(now.plus(SOON)) ? what + " expires at " + ends + advice : null);
  }

  /** Evaluates the master key by the reason why its last use failed; null if it did not. */
  public void masterKey(@Nullable String problem) {
    alarms.set(
        AlarmCode.MASTER_KEY_UNUSABLE,
        problem == null
            ? null
            : "the master key cannot be used ("
                + problem
                + "); this node goes on with the keys in its memory, but repair that before the"
                + " node restarts");
  }

  /** Evaluates the ports by the message about a full one; null if none is full. */
  public void connections(@Nullable String message) {
    alarms.set(AlarmCode.CONNECTIONS_FULL, message);
  }
}
