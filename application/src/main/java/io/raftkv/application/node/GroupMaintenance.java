package io.raftkv.application.node;

import io.raftkv.application.cluster.NodeGroups;
import io.raftkv.application.group.Group;
import io.raftkv.application.health.ReadWarmup;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.port.ServerLog;
import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** The periodic work on all groups of a node: expiry, old history, and overdue writes. */
public final class GroupMaintenance {
  private static final Duration CATCH_UP = Duration.ofMillis(100);
  private static final Duration EXPIRY = Duration.ofMillis(100);
  private static final Duration OVERDUE = Duration.ofMillis(200);
  private static final Duration BETWEEN_WARNINGS = Duration.ofHours(1);

  private final NodeGroups host;
  private final LeaseExpirer leases;
  private final ReadWarmup reads;
  private final Duration retention;
  private final Consumer<HistoryCompactor.Eviction> evictions;
  private final ServerLog log;
  private long warnedNanos;

  /**
   * Creates the maintenance for a retention of history, which is zero if history has none.
   *
   * @param evictions takes the history that has ended early
   */
  public GroupMaintenance(
      NodeGroups host,
      LeaseExpirer leases,
      ReadWarmup reads,
      Duration retention,
      Consumer<HistoryCompactor.Eviction> evictions,
      ServerLog log) {
    this.host = host;
    this.leases = leases;
    this.reads = reads;
    this.retention = retention;
    this.evictions = evictions;
    this.log = log;
    this.warnedNanos = host.nanoTime() - BETWEEN_WARNINGS.toNanos();
  }

  /** Makes the first read, which completes at once if there are no peers, and returns the tasks. */
  public List<PeriodicTask> tasks() {
    reads.tick();
    return List.of(
        new PeriodicTask(CATCH_UP, reads::tick), // even if no client reads
        new PeriodicTask(LeaseExpirer.PERIOD, leases::tick),
        forEachGroup(EXPIRY, this::sweep),
        new PeriodicTask(HistoryCompactor.PERIOD, TaskThread.DATA_DISK, this::compactAll),
        forEachGroup(OVERDUE, group -> group.commit().abandonOverdue()));
  }

  private PeriodicTask forEachGroup(Duration period, Consumer<Group> action) {
    return new PeriodicTask(period, () -> host.all().forEach(action));
  }

  private void sweep(Group group) {
    PeriodicTask.logFailure(
        group.ttlSweeper().sweep(), log, getClass(), "expired keys could not be removed; retrying");
  }

  private void compactAll() {
    host.trimBlocks();
    host.all().forEach(this::compact);
  }

  private void logEarlyEnd(StateMachine state) {
    ChangeHistory history = state.history();

    EarlyEnd why = history.pollEarlyEnd();
    if (why != null) {
      String line = "the history before revision " + history.readFloor() + " has ended early: ";
      if (why == EarlyEnd.SNAPSHOT) {
        log.info(getClass(), line + reason(why));
      } else {
        log.warn(getClass(), line + reason(why));
      }
    }
  }

  private static String reason(EarlyEnd why) {
    return switch (why) {
      case REQUEST ->
          "POST /admin/compact, POST /admin/erase or a defragmentation asked for that, in this"
              + " cluster or at its primary";

      case PERIODIC_ERASURE -> "clients had compacted it more than storage.erase_interval ago";
      case SNAPSHOT ->
          "this node has loaded a snapshot without it, at its start or from its leader";
      case DISK -> "the disk is short of room";
      case REVISION_JUMP ->
          "the revisions have jumped, after a restore, a forced promotion, a standby's new copy, a"
              + " split or merge at its primary, or POST /admin/revision";
    };
  }

  private void compact(Group group) {
    logEarlyEnd(group.stateMachine());
    group.trimHistory();
    group.measureHistory();
    HistoryCompactor compactor = group.historyCompactor();
    HistoryCompactor.Eviction eviction = compactor.pollEviction();
    if (eviction != null) {
      evictions.accept(eviction);
      warnIfEarly(eviction.age(), cure(group, eviction));
    }
    if (retention.isPositive()) {
      PeriodicTask.logFailure(
          compactor.compact(retention),
          log,
          getClass(),
          "old history could not be compacted; retrying");
    }
  }

  private static String cure(Group group, HistoryCompactor.Eviction eviction) {
    if (eviction.byCount()) {
      return "raise storage.history_revisions";
    }
    String heap = "storage.history_bytes, with a heap of eight times as much";
    return group.stateMachine().storesValues()
        ? "raise storage.disk_quota_bytes, since the history gets half as much disk and what the keys"
            + " leave; if that does not help, raise "
            + heap
        : "raise " + heap + ", or put the history on disk with storage.disk_quota_bytes";
  }

  private void warnIfEarly(Duration age, String cure) {
    long now = host.nanoTime();
    if (age.compareTo(retention) < 0 && now - warnedNanos >= BETWEEN_WARNINGS.toNanos()) {
      warnedNanos = now;
      log.warn(
          getClass(),
          "the history is full, so it lasts "
              + age.toSeconds()
              + " s instead of the "
              + retention.toSeconds()
              + " s of storage.history_retention; "
              + cure);
    }
  }
}
