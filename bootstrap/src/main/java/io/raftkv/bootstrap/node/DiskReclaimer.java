package io.raftkv.bootstrap.node;

import io.raftkv.application.group.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Frees the room of compacted values while the disk is low. The thread of the {@link
 * ErasureSchedule} calls {@link #tick}, which may block for long.
 */
final class DiskReclaimer {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Logger LOG = LogManager.getLogger(DiskReclaimer.class);
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The least time between two attempts to free room. Each takes at least two snapshots. */
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(5);

  private final Supplier<List<Group>> groups;
  private final BooleanSupplier isDiskLow;
  private final LongSupplier nanoTime;

  /** The beginning of each group's history when its room was last freed. */
  private final Map<Group, Long> freedAt = new WeakHashMap<>();

  private long nextNanos;

  DiskReclaimer(Supplier<List<Group>> groups, BooleanSupplier isDiskLow, LongSupplier nanoTime) {
    this.groups = groups;
    this.isDiskLow = isDiskLow;
    this.nanoTime = nanoTime;
    nextNanos = nanoTime.getAsLong();
  }

  void tick() {
    if (!isDiskLow.getAsBoolean()) {
      freedAt.clear();
      return;
    }
    try {
      if (nanoTime.getAsLong() - nextNanos >= 0 && !freeRoom()) {
        pause(RETRY);
      }
    } catch (IOException e) {
      LOG.warn("the room of compacted values could not be freed: {}; trying again", e.getMessage());
      pause(RETRY);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void pause(Duration time) {
    nextNanos = nanoTime.getAsLong() + time.toNanos();
  }

  /** Frees the room of each group whose history has become shorter since its last turn. */
  private boolean freeRoom() throws IOException, InterruptedException {
    boolean isDone = true;
    for (Group group : groups.get()) {
      long floor = group.stateMachine().keySpace().floor();
      if (group.store().isOpen() && !Long.valueOf(floor).equals(freedAt.get(group))) {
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
