package io.raftkv.application.fairness;

import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/** A scheduler whose time and tasks advance only when a test says so. */
public final class ManualTime extends RealTime {
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::number));
  private long now;
  private long count;

  public ManualTime() {}

  private record Task(long due, long number, Runnable step) {}

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    tasks.add(new Task(now + delay.toNanos(), count++, task));
  }

  @Override
  public Executor pool() {
    return task -> runAfter(Duration.ZERO, task);
  }

  public void advance(long millis) {
    long end = now + millis * 1_000_000;
    while (!tasks.isEmpty() && tasks.element().due() <= end) {
      now = tasks.element().due();
      tasks.remove().step().run();
    }
    now = end;
  }

  public boolean hasTasks() {
    return !tasks.isEmpty();
  }
}
