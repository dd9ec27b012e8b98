package io.raftkv.adapters.storage.value;

import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.key.UnreadableValueException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The scrub of one group's value files. A pass reads each value that the state or its history has,
 * so damage in garbage raises no alarm. For one thread, except for {@link #damagedValues}.
 */
final class GroupScrub {
  private static final Logger LOG = LogManager.getLogger(GroupScrub.class);
  private static final Duration PAUSE = Duration.ofDays(1);

  /** The pause after a pass that has found damage. It is short, so that a repair shows soon. */
  private static final Duration PAUSE_AFTER_DAMAGE = Duration.ofMinutes(10);

  /** The length of the files whose values one walk through the state collects in memory. */
  private static final int WALK_BYTES = 128 << 20;

  /** The least that a value counts, since a disk reads whole pages. */
  private static final int PAGE_BYTES = 4 << 10;

  private final ValueFiles files;
  private final ReplicatedState state;
  private final Deque<FileExtent> remainingFiles = new ArrayDeque<>();
  private final Deque<ValuePlace> remainingValues = new ArrayDeque<>();
  private Phase phase = Phase.NEW;
  private long pausedUntilNanos;
  private long damagedInPass;
  private long lastDamagedFile;
  private volatile long damagedValues;

  private enum Phase {
    NEW,
    READING,
    PAUSED
  }

  /** The values that one call has read, and the bytes that they count as. */
  record Progress(long values, long bytes) {}

  GroupScrub(ValueFiles files, ReplicatedState state) {
    this.files = files;
    this.state = state;
  }

  /** Returns the damaged values of the last pass, or those of the current one if they are more. */
  long damagedValues() {
    return damagedValues;
  }

  /** Reads values until the bytes are used up. Walks through the state at most once. */
  Progress advance(long bytesMax, long nowNanos) {
    if (phase == Phase.PAUSED && nowNanos - pausedUntilNanos < 0) {
      return new Progress(0, 0);
    }
    if (phase != Phase.READING) {
      beginPass();
    }
    if (remainingValues.isEmpty() && !remainingFiles.isEmpty()) {
      findNextValues();
    }
    long values = 0;
    long bytes = 0;
    while (bytes < bytesMax && !remainingValues.isEmpty()) {
      ValuePlace place = remainingValues.remove();
      if (files.isInUse(place.file())) {
        if (!check(place)) {
          remainingValues.addFirst(place);
          break;
        }
        values++;
        bytes += Math.max(PAGE_BYTES, place.size());
      }
    }
    if (remainingValues.isEmpty() && remainingFiles.isEmpty()) {
      endPass(nowNanos);
    }
    return new Progress(values, bytes);
  }

  private void beginPass() {
    phase = Phase.READING;
    damagedInPass = 0;
    lastDamagedFile = -1;
    remainingFiles.addAll(files.inUse());
  }

  private void endPass(long nowNanos) {
    phase = Phase.PAUSED;
    pausedUntilNanos = nowNanos + (damagedInPass == 0 ? PAUSE : PAUSE_AFTER_DAMAGE).toNanos();
    damagedValues = damagedInPass;
  }

  /** Takes the values of the next files, in the order on disk, if the state can be walked now. */
  private void findNextValues() {
    Set<Long> numbers = new HashSet<>();
    long bytes = 0;
    for (FileExtent file : remainingFiles) {
      if (bytes < WALK_BYTES) {
        numbers.add(file.number());
        bytes += file.bytes();
      }
    }
    List<ValuePlace> places = new ArrayList<>();
    boolean isWalked =
        state.forEachStored(
            value -> {
              if (value.location() instanceof ValuePlace place && numbers.contains(place.file())) {
                places.add(place);
              }
            });
    if (isWalked) {
      remainingFiles.removeIf(file -> numbers.contains(file.number()));
      Comparator<ValuePlace> order =
          Comparator.comparingLong(ValuePlace::file).thenComparingInt(ValuePlace::offset);
      places.sort(order);
      for (ValuePlace place : places) { // a walk visits some values several times
        if (remainingValues.isEmpty() || order.compare(remainingValues.getLast(), place) != 0) {
          remainingValues.add(place);
        }
      }
    }
  }

  /** Returns false if the process lacks file descriptors, which says nothing about the value. */
  private boolean check(ValuePlace place) {
    try {
      place.check();
    } catch (UnreadableValueException e) {
      if (e.isPassing()) {
        return false;
      }
      if (files.isInUse(place.file())) { // else the file may have been removed meanwhile
        place.reportDamage();
        damagedInPass++;
        damagedValues = Math.max(damagedValues, damagedInPass);
        if (lastDamagedFile != place.file()) {
          lastDamagedFile = place.file();
          LOG.error("the scrub has found damage: {}; {}", e.getMessage(), ValueFile.ADVICE);
        }
      }
    }
    return true;
  }
}
