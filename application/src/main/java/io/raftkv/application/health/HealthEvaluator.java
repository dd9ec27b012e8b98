package io.raftkv.application.health;

import io.raftkv.application.api.admin.NodeStatus.FatalCondition;
import io.raftkv.application.api.admin.NodeStatus.NotReady;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a node's health. Checks that the parts which have work to do make progress; an idle
 * node is healthy. A part that stops is given some time first. One thread calls {@link #evaluate}
 * every {@link #PERIOD}.
 */
public final class HealthEvaluator {
  /** The time between two calls of {@link #evaluate}. */
  public static final Duration PERIOD = Duration.ofMillis(500);

  /** The time after which a write to the disk counts as stalled. */
  static final Duration DISK_STALLED = Duration.ofSeconds(3);

  /** The time after which committed entries count as stalled. Applying takes microseconds. */
  static final Duration APPLY_STALLED = Duration.ofSeconds(5);

  /** The time after which only a restart helps, since the node has tried to recover by itself. */
  static final Duration APPLY_DEAD = Duration.ofSeconds(60);

  /**
   * The time after which an ended replica counts as dead. The node restarts a replica half a minute
   * after its last start.
   */
  static final Duration REPLICA_DEAD = Duration.ofSeconds(90);

  /** The extra time that the leader must be silent, so that one unlucky check does not count. */
  static final Duration CUT_OFF = Duration.ofSeconds(1);

  /** The time for which a member must lead without calling this node. It may just be starting. */
  static final Duration UNHEARD = Duration.ofSeconds(2);

  private final long silentMillis;
  private final StallTimer disk = newTimer();
  private final StallTimer apply = newTimer();
  private final StallTimer shard = newTimer();
  private final StallTimer replica = newTimer();
  private final StallTimer contact = newTimer();
  private final StallTimer unheard = newTimer();

  /**
   * Creates the evaluator of a node, which is healthy at first.
   *
   * @param electionTimeout the longest time that a follower waits for a silent leader
   */
  public HealthEvaluator(Duration electionTimeout) {
    silentMillis = 2 * electionTimeout.toMillis();
  }

  private static StallTimer newTimer() {
    return new StallTimer(PERIOD.multipliedBy(2));
  }

  /**
   * Returns the node's health.
   *
   * @param dataDisk what is wrong with the disk of the values and snapshots; null if it works
   */
  HealthStatus evaluate(
      ProgressSample now, @Nullable String dataDisk, GroupWatch.Result groups, long nanoTime) {
    Duration writeStall = disk.check(now.writing(), now.writes(), nanoTime);
    boolean logWorks = writeStall.compareTo(DISK_STALLED) < 0;
    // While a disk hangs, nothing that needs it can progress, and no restart would help.
    boolean diskWorks = logWorks && dataDisk == null;
    Duration applyStall =
        apply.check(diskWorks && now.committed() > now.applied(), now.applied(), nanoTime);
    boolean isShardStuck = diskWorks && groups.longestTime().compareTo(APPLY_STALLED) >= 0;
    Duration shardStall = shard.check(isShardStuck, groups.longest(), nanoTime).plus(APPLY_STALLED);
    Duration absence = replica.check(diskWorks && now.ended(), 0, nanoTime);
    Duration silence = contact.check(now.contactMillis() > silentMillis, 0, nanoTime);
    Duration apart = unheard.check(now.unheardLeader() != null, 0, nanoTime);
    NotReady why =
        logWorks && dataDisk != null
            ? new NotReady(HealthStatus.DISK_STALLED, dataDisk)
            : notReady(now, writeStall, applyStall, silence, apart);
    if (why == null && isShardStuck) {
      why =
          new NotReady(
              "apply_stalled",
              "shard "
                  + groups.longest()
                  + " has applied no committed entry for "
                  + groups.longestTime().toSeconds()
                  + " s; see the node's log");
    }
    return new HealthStatus(
        why,
        fatalCondition(Collections.max(List.of(applyStall, shardStall)), absence),
        diskWorks ? groups.message() : null);
  }

  private static @Nullable NotReady notReady(
      ProgressSample now,
      Duration writeStall,
      Duration applyStall,
      Duration silence,
      Duration apart) {
    if (writeStall.compareTo(DISK_STALLED) >= 0) {
      return new NotReady(
          HealthStatus.DISK_STALLED,
          "the disk has not completed a write to the log for "
              + writeStall.toSeconds()
              + " s; check the disk; once it works, the node serves again by itself");
    }
    if (silence.compareTo(CUT_OFF) >= 0) {
      return new NotReady(
          HealthStatus.CUT_OFF,
          "the node has not heard from the leader for "
              + now.contactMillis() / 1_000
              + " s; check the network between the nodes");
    }
    if (apart.compareTo(UNHEARD) >= 0) {
      return new NotReady(
          HealthStatus.CUT_OFF,
          now.unheardLeader()
              + " says that it leads, but its messages have not reached this node for "
              + apart.toSeconds()
              + " s; check the network to this node's raft.raft_addr");
    }
    return applyStall.compareTo(APPLY_STALLED) >= 0
        ? new NotReady(
            "apply_stalled",
            "entry "
                + (now.applied() + 1)
                + " is committed, but has not been applied for "
                + applyStall.toSeconds()
                + " s; see the node's log")
        : null;
  }

  private static @Nullable FatalCondition fatalCondition(Duration applyStall, Duration absence) {
    if (applyStall.compareTo(APPLY_DEAD) >= 0) {
      return new FatalCondition(
          "apply_stalled",
          "committed entries have not been applied for "
              + applyStall.toSeconds()
              + " s; keep the node's log, then restart it");
    }
    return absence.compareTo(REPLICA_DEAD) >= 0
        ? new FatalCondition(
            "replica_ended",
            "the node has taken no part in its cluster for "
                + absence.toSeconds()
                + " s, and does not recover by itself; keep its log, then restart it")
        : null;
  }
}
