package io.raftkv.application.node;

import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import io.raftkv.domain.history.ChangeHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Frees room while the disk is short of it: that of garbage and compacted values, and then that of
 * the oldest history. The thread of erasures calls {@link #tick}, which may block for long.
 */
public final class DiskReclaimer {

  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The least time between two attempts to free room. Each takes at least two snapshots. */
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(5);

  /** The part of the history that goes beyond the shortage, so that a next attempt is not soon. */
  private static final int MORE_SHARE = 16;

  private final Supplier<List<Group>> groups;

  private final LongSupplier nanoTime;
  private final ServerLog log;

  /** The beginning of each group's history when its room was last freed. */
  private final Map<Group, Long> freedAt = new WeakHashMap<>();

  private long nextNanos;

  public DiskReclaimer(Supplier<List<Group>> groups, LongSupplier nanoTime, ServerLog log) {
    this.groups = groups;

    this.nanoTime = nanoTime;
    this.log = log;
    nextNanos = nanoTime.getAsLong();
  }

  public void tick() {
    if (shortage() == 0) {
      freedAt.clear();
      return;
    }
    try {
      if (nanoTime.getAsLong() - nextNanos >= 0) {
        if (groups.get().stream().allMatch(this::isFreed)) {
          dropOldestHistory();
        }
        if (!freeRoom()) {
          pause(RETRY);
        }
      }
    } catch (IOException e) {
      log.warn(
          getClass(),
          "the room of compacted values could not be freed: " + e.getMessage() + "; trying again");
      pause(RETRY);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private long shortage() {
    return groups.get().getFirst().eraser().diskShortage();
  }

  private static long floorOf(Group group) {
    return Math.max(group.stateMachine().history().readFloor(), group.stateMachine().compacted());
  }

  private boolean isFreed(Group group) {
    return !group.store().isOpen() || Long.valueOf(floorOf(group)).equals(freedAt.get(group));
  }

  /** Keeps the history if even all of it would not end the shortage. */
  private void dropOldestHistory() {
    List<Group> holders = new ArrayList<>(groups.get());
    long kept = holders.stream().mapToLong(group -> historyOf(group).diskBytes()).sum();
    long shortage = shortage();
    if (kept == 0 || shortage == 0 || kept < shortage) {
      return;
    }
    long left = shortage + kept / MORE_SHARE;
    while (left > 0 && !holders.isEmpty()) {
      Group oldest =
          Collections.min(
              holders, Comparator.comparingLong(group -> historyOf(group).oldestBlockMillis()));
      long dropped = historyOf(oldest).dropOldestBlock();
      left -= dropped;
      if (dropped == 0) {
        holders.remove(oldest);
      } else {
        freedAt.remove(oldest);
      }
    }
  }

  private static ChangeHistory historyOf(Group group) {
    return group.stateMachine().history();
  }

  private void pause(Duration time) {
    nextNanos = nanoTime.getAsLong() + time.toNanos();
  }

  /** Frees the room of each group whose history has become shorter since its last turn. */
  private boolean freeRoom() throws IOException, InterruptedException {
    boolean isDone = true;
    for (Group group : groups.get()) {
      long floor = floorOf(group);
      if (!isFreed(group)) {
        pause(BETWEEN_ROUNDS);
        if (group.eraser().freeRoom()) {
          freedAt.put(group, floor);
        } else {
          isDone = false;
        }
      }
    }
    return isDone;
  }
}
