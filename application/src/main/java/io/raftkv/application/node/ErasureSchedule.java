package io.raftkv.application.node;

import io.raftkv.application.group.Group;
import io.raftkv.application.group.ValueEraser.Result;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node's groups erase their compacted values: at an interval, and on request. One
 * thread calls {@link #tick}, which may block for long.
 */
public final class ErasureSchedule {
  public static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The retries for which a request waits for readers of files, such as a snapshot's transfer. */
  private static final int READER_RETRIES_MAX = 20;

  private final Duration interval;
  private final ErasureState progress;
  private final Supplier<List<Group>> groups;

  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private final ServerLog log;

  /** The groups that the present erasure has finished. */
  private final Map<Group, Result> finished = new WeakHashMap<>();

  private @Nullable Instant began; // of the present erasure
  private long request; // that the present erasure serves; 0 if it is a periodic one
  private long retryNanos;
  private int readerRetries;

  /** Creates the schedule for an interval, which is zero if only requests count. */
  public ErasureSchedule(
      Duration interval,
      ErasureState progress,
      Supplier<List<Group>> groups,
      InstantSource clock,
      LongSupplier nanoTime,
      ServerLog log) {
    this.interval = interval;
    this.progress = progress;
    this.groups = groups;

    this.clock = clock;
    this.nanoTime = nanoTime;
    this.log = log;
  }

  /**
   * Reads the state of earlier runs, and returns the tasks that erase values and free their room.
   */
  public List<PeriodicTask> tasks(BooleanSupplier isReady, TaskRunner runner) {
    progress.load(clock.instant(), interval.isPositive());
    DiskReclaimer reclaimer = new DiskReclaimer(groups, nanoTime, log);
    boolean hasFiles = groups.get().getFirst().stateMachine().storesValues();
    // Another thread saves requests, since an erasure may keep its own busy for hours.
    progress.saveRequestsOn(runner.executor(TaskThread.DATA_DISK));
    return List.of(
        new PeriodicTask(PERIOD, TaskThread.ERASURE, hasFiles ? reclaimer::tick : () -> {}),
        new PeriodicTask(
            PERIOD,
            TaskThread.ERASURE,
            () -> {
              // Until the node is ready, an erasure would miss the shards that are not open yet.
              if (isReady.getAsBoolean()) {
                tick();
              }
            }));
  }

  public void tick() {
    long pending = progress.pendingRequest();
    if (pending > request || (began == null && isDue())) {
      log.info(getClass(), "the erasure of compacted values begins");
      began = clock.instant();
      request = pending;
      finished.clear();
      readerRetries = 0;
      retryNanos = nanoTime.getAsLong();
    }
    Instant since = began;
    if (since == null || nanoTime.getAsLong() - retryNanos < 0) {
      return;
    }
    try {
      if (eraseGroups()) {
        if (!awaitsReaders()) {
          warnOfKeptValues();
          end(since);
        } else if (readerRetries == 1) {
          log.info(
              getClass(),
              "the erasure waits for files that a backup or another node may still read");
        }
      } else if (!groups.get().getFirst().eraser().isDiskLow()) {
        log.warn(
            getClass(),
            "the erasure needs writes and snapshots, which fail now, or waits for keys that move"
                + " between shards; trying again");
      }
    } catch (IOException e) {
      log.warn(
          getClass(), "compacted values could not be erased: " + e.getMessage() + "; trying again");
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    retryNanos = nanoTime.getAsLong() + RETRY.toNanos();
  }

  /** A time far in the future counts as due, too, since a wrong clock has written it. */
  private boolean isDue() {
    return interval.isPositive()
        && Duration.between(progress.last(), clock.instant()).abs().compareTo(interval) >= 0;
  }

  /** Returns whether all groups are finished. */
  private boolean eraseGroups() throws IOException, InterruptedException {
    boolean isDone = true;
    for (Group group : groups.get()) {
      if (!finished.containsKey(group)) {
        Result result = erase(group);
        if (result == Result.FAILED) {
          isDone = false;
        } else {
          finished.put(group, result);
        }
      }
    }
    return isDone;
  }

  private boolean awaitsReaders() {
    List<Group> present = groups.get();
    finished.keySet().retainAll(present);
    if (request == 0) {
      return false;
    }
    for (Group group : present) {
      finished.computeIfPresent(
          group,
          (_, result) -> result == Result.FILES_LEFT ? group.eraser().removeLeftFiles() : result);
    }
    return finished.containsValue(Result.FILES_LEFT) && readerRetries++ < READER_RETRIES_MAX;
  }

  private Result erase(Group group) throws IOException, InterruptedException {
    if (group.eraser().isDiskLow() || !group.store().isOpen()) {
      return Result.FAILED;
    }
    if (request > 0 && hasMovingKeys(group.stateMachine())) {
      return Result.FAILED;
    }
    // Clients may compact every few minutes, which must not end the undo at each periodic erasure.
    group
        .historyCompactor()
        .dropCompacted(
            clock.millis() - interval.toMillis(),
            request == 0 ? EarlyEnd.PERIODIC_ERASURE : EarlyEnd.REQUEST);
    // A request skips no group: a write whose condition has failed leaves its value in the log.
    return request == 0 ? group.eraser().eraseIfChanged() : group.eraser().erase();
  }

  /**
   * Returns whether the group has copies of keys that another group serves, and may have deleted.
   */
  private static boolean hasMovingKeys(StateMachine state) {
    long revision = state.view().revision();
    return state.ownership().ownedRanges().complement().parts().stream()
        .anyMatch(range -> state.counter().count(range, revision) > 0);
  }

  /** A revision belongs to one group, so the compaction before a request may have missed others. */
  private void warnOfKeptValues() {
    List<StateMachine> states = groups.get().stream().map(Group::stateMachine).toList();
    if (request == 0
        || (states.size() == 1 && states.getFirst().ownership().ownedRanges().isAll())) {
      return;
    }
    states.stream()
        .mapToLong(ErasureSchedule::oldestChangeMillis)
        .filter(millis -> millis < Long.MAX_VALUE)
        .min()
        .ifPresent(
            millis ->
                log.warn(
                    getClass(),
                    "a shard keeps the values that were replaced since "
                        + Instant.ofEpochMilli(millis)
                        + ", and the erasure has left them;"
                        + " POST /admin/compact with {\"all\":true} compacts every shard"));
  }

  /** Returns the time of the first change after the compacted revision; the maximum if none. */
  private static long oldestChangeMillis(StateMachine state) {
    long floor = Math.max(state.history().floor(), state.compacted());
    HistoryReader reader = state.past().reader();
    try {
      long revisions = reader.before(mark -> mark.revision() > floor).revisions();
      HistoryRecord oldest = reader.first(mark -> mark.revisions() > revisions);
      return oldest == null ? Long.MAX_VALUE : oldest.changes().atMillis();
    } catch (DamagedHistoryException e) {
      return state.history().first().millis();
    }
  }

  private void end(Instant since) {
    List<String> copies = progress.filesSetAside();
    boolean isComplete = !finished.containsValue(Result.FILES_LEFT) && copies.isEmpty();
    began = null;
    progress.end(since, request, isComplete);
    if (isComplete) {
      log.info(
          getClass(),
          "the values that "
              + (request > 0 ? "were compacted" : "left the history")
              + " before "
              + since
              + " are erased");
    } else if (!copies.isEmpty()) {
      log.warn(
          getClass(),
          "the erasure is not complete, because it leaves files that were set aside: "
              + String.join(", ", copies)
              + "; they may be the only copy of lost writes, so delete them only if you need nothing in them, and call POST /admin/erase");
    } else {
      log.warn(
          getClass(),
          "the erasure has left compacted values in files that have a damaged value, or that a"
              + " backup or another node still reads; call POST /admin/erase once that is over");
    }
  }
}
