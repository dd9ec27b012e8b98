package io.raftkv.bootstrap.node;

import io.raftkv.application.group.Group;
import io.raftkv.application.group.ValueEraser.Result;
import io.raftkv.domain.mvcc.ChangeHistory;
import io.raftkv.domain.mvcc.Changes;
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
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node's groups erase their compacted values: at an interval, and on request. One
 * thread calls {@link #tick}, which may block for long.
 */
final class ErasureSchedule {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Logger LOG = LogManager.getLogger(ErasureSchedule.class);
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The retries for which a request waits for readers of files, such as a snapshot's transfer. */
  private static final int READER_RETRIES_MAX = 20;

  private final Duration interval;
  private final ErasureFile file;
  private final Supplier<List<Group>> groups;
  private final BooleanSupplier isDiskLow;
  private final InstantSource clock;
  private final LongSupplier nanoTime;

  /** The groups that the present erasure has finished. */
  private final Map<Group, Result> finished = new WeakHashMap<>();

  private @Nullable Instant began; // of the present erasure
  private long request; // that the present erasure serves; 0 if it is a periodic one
  private long retryNanos;
  private int readerRetries;

  /** Creates the schedule for an interval, which is zero if only requests count. */
  ErasureSchedule(
      Duration interval,
      ErasureFile file,
      Supplier<List<Group>> groups,
      BooleanSupplier isDiskLow,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.interval = interval;
    this.file = file;
    this.groups = groups;
    this.isDiskLow = isDiskLow;
    this.clock = clock;
    this.nanoTime = nanoTime;
  }

  void tick() {
    long pending = file.pendingRequest();
    if (pending > request || (began == null && isDue())) {
      LOG.info("the erasure of compacted values begins");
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
        }
      } else if (!isDiskLow.getAsBoolean()) {
        LOG.warn(
            "the erasure needs writes and snapshots, which fail now, or waits for keys that move"
                + " between shards; trying again");
      }
    } catch (IOException e) {
      LOG.warn("compacted values could not be erased: {}; trying again", e.getMessage());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    retryNanos = nanoTime.getAsLong() + RETRY.toNanos();
  }

  /** A time far in the future counts as due, too, since a wrong clock has written it. */
  private boolean isDue() {
    return interval.isPositive()
        && Duration.between(file.last(), clock.instant()).abs().compareTo(interval) >= 0;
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
    if (request == 0) {
      return false;
    }
    finished.keySet().retainAll(groups.get());
    finished.replaceAll(
        (group, result) -> result == Result.FILES_LEFT ? group.eraser().removeLeftFiles() : result);
    return finished.containsValue(Result.FILES_LEFT) && readerRetries++ < READER_RETRIES_MAX;
  }

  private Result erase(Group group) throws IOException, InterruptedException {
    if (isDiskLow.getAsBoolean() || !group.store().isOpen()) {
      return Result.FAILED;
    }
    if (request > 0 && hasMovingKeys(group.stateMachine())) {
      return Result.FAILED;
    }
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
                LOG.warn(
                    "a shard keeps the values that were replaced since {}, and the erasure has left them;"
                        + " POST /admin/compact with {\"all\":true} compacts every shard",
                    Instant.ofEpochMilli(millis)));
  }

  /** Returns the time of the first change after the compacted revision; the maximum if none. */
  private static long oldestChangeMillis(StateMachine state) {
    ChangeHistory history = state.history();
    Changes oldest =
        history.at(history.afterBump(Math.max(history.floor(), state.compacted()) + 1));
    return oldest == null ? Long.MAX_VALUE : oldest.atMillis();
  }

  private void end(Instant since) {
    boolean isComplete = !finished.containsValue(Result.FILES_LEFT);
    began = null;
    file.end(since, request, isComplete);
    if (isComplete) {
      LOG.info("the values that were compacted before {} are erased", since);
    } else {
      LOG.warn(
          "the erasure has left compacted values in files that have a damaged value, or that a"
              + " backup or another node still reads; call POST /admin/erase once that is over");
    }
  }
}
