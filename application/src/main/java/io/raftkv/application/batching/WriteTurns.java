package io.raftkv.application.batching;

import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Makes a node's batches larger while it is short of CPU time, because an entry costs as much as
 * dozens of commands. The node's groups then take turns. A node that waits for distant peers or a
 * slow disk has CPU time left, and keeps many entries under way. Thread-safe.
 */
public final class WriteTurns {
  /** The longest wait for a turn. */
  static final Duration WAIT_MAX = Duration.ofMillis(100);

  /** The time after which a group loses its turn, for example because it has no quorum. */
  static final Duration TURN_MAX = Duration.ofMillis(20);

  /**
   * Further groups would not get a turn in time. This also limits the depth of calls if logs refuse
   * at once.
   */
  static final int WAITING_MAX = 64;

  private final int turns;
  private final BooleanSupplier isBusy;
  private final LongSupplier nanoTime;
  private final Executor later;

  // The groups, with the time since which they are in the map. Guarded by this.
  private final Map<Runnable, Long> holders = new LinkedHashMap<>();
  private final SequencedMap<Runnable, Long> waiting = new LinkedHashMap<>();
  private boolean hasTimer;

  /**
   * Creates the turns of a node.
   *
   * @param turns the number of groups that may have an entry under way while the node is busy
   * @param isBusy whether the node is short of CPU time
   */
  public WriteTurns(int turns, BooleanSupplier isBusy, Scheduler scheduler) {
    this(turns, isBusy, scheduler::nanoTime, scheduler.delayed(TURN_MAX, scheduler.disk()));
  }

  WriteTurns(int turns, BooleanSupplier isBusy, LongSupplier nanoTime, Executor later) {
    this.turns = turns;
    this.isBusy = isBusy;
    this.nanoTime = nanoTime;
    this.later = later;
  }

  /** Returns turns for which no group ever waits. */
  public static WriteTurns neverBusy() {
    return new WriteTurns(1, () -> false, () -> 0, Runnable::run);
  }

  /** Returns whether the node is short of CPU time. */
  public boolean isBusy() {
    return isBusy.getAsBoolean();
  }

  /**
   * Returns whether a group may send an entry now.
   *
   * @param group identifies the group, and runs when a turn that it had to wait for has come
   */
  public synchronized boolean take(Runnable group) {
    if (holders.containsKey(group)
        || holders.size() < turns
        || waiting.size() >= WAITING_MAX
        || !isBusy.getAsBoolean()) {
      waiting.remove(group);
      holders.put(group, nanoTime.getAsLong());
      return true;
    }
    if (waiting.putIfAbsent(group, nanoTime.getAsLong()) == null) {
      Adaptation.WRITE_TURN.note();
    }
    setTimer();
    return false;
  }

  /**
   * Ends the group's turn, if it has one. The caller must hold no lock, since other groups may send
   * now.
   */
  public void end(Runnable group) {
    List<Runnable> next;
    synchronized (this) {
      holders.remove(group);
      next = grant();
    }
    next.forEach(Runnable::run);
  }

  /** Runs the group soon, on a thread that may wait for its log. */
  public void resumeSoon(Runnable group) {
    later.execute(group);
  }

  private void setTimer() {
    if (!hasTimer && !waiting.isEmpty()) {
      hasTimer = true;
      later.execute(this::timerEnded);
    }
  }

  private void timerEnded() {
    List<Runnable> next;
    synchronized (this) {
      hasTimer = false;
      next = grant();
      setTimer();
    }
    next.forEach(Runnable::run);
  }

  private List<Runnable> grant() {
    long now = nanoTime.getAsLong();
    holders.values().removeIf(since -> now - since >= TURN_MAX.toNanos());
    List<Runnable> granted = new ArrayList<>(0);
    while (!waiting.isEmpty()
        && (holders.size() < turns
            || now - waiting.firstEntry().getValue() >= WAIT_MAX.toNanos())) {
      granted.add(waiting.pollFirstEntry().getKey());
      holders.put(granted.getLast(), now);
    }
    return granted;
  }
}
