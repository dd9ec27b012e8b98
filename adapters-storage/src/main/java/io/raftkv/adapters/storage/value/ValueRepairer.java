package io.raftkv.adapters.storage.value;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects the damaged values that readers and the scrub find on a node, and lets their groups
 * repair them. One thread at a time calls {@link #tick}; any thread may call the other methods.
 */
public final class ValueRepairer {
  /** The most values that wait. The next scrub finds the others again. */
  private static final int WAITING_MAX = 100_000;

  /** The pause while other replicas do not answer. Each attempt walks through the states. */
  private static final Duration PAUSE = Duration.ofSeconds(30);

  private static final Duration EMPTY_PARTS_EVERY = Duration.ofMinutes(5);

  private final Set<GroupRepair> groups = new CopyOnWriteArraySet<>();
  private final Set<ValueFile.Address> waiting = ConcurrentHashMap.newKeySet();
  private final LongAdder repaired = new LongAdder();
  private boolean isPaused;
  private boolean awaitsReplicas;
  private long pausedUntilNanos;
  private long emptyPartsPeriod;

  ValueRepairer() {}

  void add(GroupRepair group) {
    groups.add(group);
  }

  void remove(GroupRepair group) {
    groups.remove(group);
  }

  /** Notes a value that could not be read. Returns false if too many wait. */
  boolean report(ValueFile.Address damaged) {
    boolean hasRoom = waiting.size() < WAITING_MAX;
    if (hasRoom) {
      waiting.add(damaged);
    }
    return hasRoom;
  }

  /**
   * Repairs the reported values, or names their keys in the log. Waits for the disk and for other
   * nodes.
   *
   * @param nowNanos the time of a monotonic clock
   */
  public void tick(long nowNanos) {
    long period = nowNanos / EMPTY_PARTS_EVERY.toNanos();
    if (period != emptyPartsPeriod) {
      emptyPartsPeriod = period;
      groups.forEach(group -> repaired.add(group.repairEmptyParts()));
    }
    // A failed snapshot delays no repair: a replica that waits for a value takes no snapshot.
    boolean isRetryDue = isPaused && nowNanos - pausedUntilNanos >= 0;
    if (!isRetryDue && (waiting.isEmpty() || awaitsReplicas)) {
      return;
    }
    Set<ValueFile.Address> due = Set.copyOf(waiting);
    Set<ValueFile.Address> later = new HashSet<>();
    boolean areSaved = true;
    for (GroupRepair group : groups) {
      repaired.add(due.isEmpty() ? 0 : group.repair(due, later));
      areSaved &= group.save();
    }
    waiting.removeIf(place -> due.contains(place) && !later.contains(place));
    awaitsReplicas = !later.isEmpty();
    isPaused = awaitsReplicas || !areSaved;
    pausedUntilNanos = nowNanos + PAUSE.toNanos();
  }

  /** Returns the number of values that were replaced by the copy of another replica. */
  public long repairedValues() {
    return repaired.sum();
  }
}
