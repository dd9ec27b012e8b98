package io.raftkv.bootstrap.node;

import io.raftkv.application.group.Group;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node's groups erase their compacted values: at an interval, on request, and while
 * the disk is low. One thread calls {@link #tick}, which may block for long.
 */
final class ErasureSchedule {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Logger LOG = LogManager.getLogger(ErasureSchedule.class);
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The least time between two attempts to free room. Each takes at least two snapshots. */
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(5);

  private final Duration interval;

  /** The file with the time at which the last whole erasure began, or the first interval. */
  private final Path mark;

  private final Supplier<List<Group>> groups;
  private final BooleanSupplier takeRequest;
  private final BooleanSupplier isDiskLow;
  private final InstantSource clock;

  /** The groups that the present erasure has finished. */
  private final Set<Group> erased = Collections.newSetFromMap(new WeakHashMap<>());

  /** The beginning of each group's history when its room was last freed. */
  private final Map<Group, Long> freedAt = new WeakHashMap<>();

  private @Nullable Instant last;
  private @Nullable Instant began; // of the present erasure
  private long retryNanos = System.nanoTime();

  /** Creates the schedule for an interval, which is zero if only requests count. */
  ErasureSchedule(
      Duration interval,
      Path dataFolder,
      Supplier<List<Group>> groups,
      BooleanSupplier takeRequest,
      BooleanSupplier isDiskLow,
      InstantSource clock) {
    this.interval = interval;
    this.mark = dataFolder.resolve("last-erasure");
    this.groups = groups;
    this.takeRequest = takeRequest;
    this.isDiskLow = isDiskLow;
    this.clock = clock;
  }

  void tick() {
    if (takeRequest.getAsBoolean() || (began == null && isDue())) {
      LOG.info("the erasure of compacted values begins");
      began = clock.instant();
      erased.clear();
      retryNanos = System.nanoTime();
    }
    if (System.nanoTime() - retryNanos < 0) {
      return;
    }
    try {
      if (!(isDiskLow.getAsBoolean() ? freeRoom() : erase())) {
        retryNanos = System.nanoTime() + RETRY.toNanos();
      }
    } catch (IOException e) {
      LOG.warn("compacted values could not be erased: {}; trying again", e.getMessage());
      retryNanos = System.nanoTime() + RETRY.toNanos();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** A time far in the future counts as due, too, since a wrong clock has written it. */
  private boolean isDue() {
    if (last == null) {
      last = readMark();
    }
    return interval.isPositive()
        && Duration.between(last, clock.instant()).abs().compareTo(interval) >= 0;
  }

  private Instant readMark() {
    if (!Files.exists(mark)) {
      Instant now = clock.instant();
      writeMark(now);
      return now;
    }
    try {
      return Instant.parse(Files.readString(mark).strip());
    } catch (IOException | DateTimeParseException torn) {
      return Instant.EPOCH;
    }
  }

  private void writeMark(Instant time) {
    try {
      Files.writeString(mark, time + "\n");
    } catch (IOException e) {
      LOG.warn("the time of the last erasure could not be noted: {}", e.getMessage());
    }
  }

  private boolean erase() throws IOException, InterruptedException {
    freedAt.clear();
    Instant since = began;
    if (since == null) {
      return true;
    }
    boolean isDone = true;
    for (Group group : groups.get()) {
      if (erased.contains(group) || (group.store().isOpen() && group.eraser().erase())) {
        erased.add(group);
      } else {
        isDone = false;
      }
    }
    if (isDone) {
      began = null;
      last = since;
      LOG.info("the values that were compacted before {} are erased", since);
      writeMark(since);
    } else {
      LOG.warn("the erasure needs writes and snapshots, which fail now; trying again");
    }
    return isDone;
  }

  /** Frees the room of each group whose history has become shorter since its last turn. */
  private boolean freeRoom() throws IOException, InterruptedException {
    boolean isDone = true;
    for (Group group : groups.get()) {
      long floor = group.stateMachine().keySpace().floor();
      if (group.store().isOpen() && !Long.valueOf(floor).equals(freedAt.get(group))) {
        retryNanos = System.nanoTime() + BETWEEN_ROUNDS.toNanos();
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
