package io.raftkv.application.node;

import io.raftkv.application.group.Group;
import io.raftkv.application.port.ServerLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Frees the room of compacted values while the disk is low. The thread of erasures calls {@link
 * #tick}, which may block for long.
 */
public final class DiskReclaimer {

  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The least time between two attempts to free room. Each takes at least two snapshots. */
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(5);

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
    if (!groups.get().getFirst().eraser().isDiskLow()) {
      freedAt.clear();
      return;
    }
    try {
      if (nanoTime.getAsLong() - nextNanos >= 0 && !freeRoom()) {
        pause(RETRY);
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

  private void pause(Duration time) {
    nextNanos = nanoTime.getAsLong() + time.toNanos();
  }

  /** Frees the room of each group whose history has become shorter since its last turn. */
  private boolean freeRoom() throws IOException, InterruptedException {
    boolean isDone = true;
    for (Group group : groups.get()) {
      long floor =
          Math.max(group.stateMachine().history().readFloor(), group.stateMachine().compacted());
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
