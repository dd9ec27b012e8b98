package io.raftkv.adapters.raft.group;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The threads of a node besides those of Ratis. One runs short tasks that must not block, and one
 * runs the regular tasks that use the disk. A virtual thread runs each other task that may block.
 * The first group has threads of its own; all shards share theirs.
 */
public final class RaftThreads implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(RaftThreads.class);

  private final ScheduledExecutorService timer;
  private final ScheduledExecutorService disk;
  private final boolean ownsThreads;
  private final List<Future<?>> regular = new CopyOnWriteArrayList<>();
  private final ExecutorService workers =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("raftkv-raft-work-", 0).factory());

  public RaftThreads() {
    this(thread("raftkv-raft-timer"), thread("raftkv-raft-disk"), true);
  }

  private RaftThreads(
      ScheduledExecutorService timer, ScheduledExecutorService disk, boolean ownsThreads) {
    this.timer = timer;
    this.disk = disk;
    this.ownsThreads = ownsThreads;
  }

  /**
   * Returns the same threads for one group. Closing the result ends the group's regular tasks. Its
   * delayed tasks still run, so that waiting requests get their refusal.
   */
  public RaftThreads share() {
    return new RaftThreads(timer, disk, false);
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
  }

  /** Runs the task after the delay, unless the node is closed before. The task must not block. */
  public void after(Duration delay, Runnable task) {
    try {
      var _ = timer.schedule(() -> guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("a task came after the end", e);
    }
  }

  /** Runs the task regularly, with this pause in between. The task must not block. */
  public void every(Duration period, Runnable task) {
    every(period, timer, task);
  }

  /**
   * Runs the task regularly, with this pause in between. The task may wait for the disk. It has a
   * platform thread, since a virtual thread that waits for a hanging disk would keep a processor
   * from all other virtual threads.
   */
  public void everyAtDisk(Duration period, Runnable task) {
    every(period, disk, task);
  }

  private void every(Duration period, ScheduledExecutorService thread, Runnable task) {
    regular.add(
        thread.scheduleWithFixedDelay(
            () -> guarded(task), period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS));
  }

  /** Runs the task on a thread of its own, where it may block. */
  public void work(Runnable task) {
    try {
      workers.execute(() -> guarded(task));
    } catch (RejectedExecutionException e) {
      LOG.debug("a task came after the end", e);
    }
  }

  /** Returns the future, which completes with the given value if the delay passes first. */
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, Duration delay, T instead) {
    return future.completeOnTimeout(instead, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Waits for the delay. Blocks. */
  public void pause(Duration delay) throws InterruptedException {
    try {
      var _ = completeOnTimeout(new CompletableFuture<Boolean>(), delay, true).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("time failed to pass", e);
    }
  }

  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException error) {
      if (workers.isShutdown()) {
        LOG.debug("a task was interrupted because the node was closed", error);
      } else {
        LOG.error(
            "a background task of this node failed because of a fault in this program;"
                + " please report it",
            error);
      }
    } catch (Error error) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }
  }

  @Override
  public void close() {
    regular.forEach(task -> task.cancel(false));
    if (ownsThreads) {
      timer.shutdownNow();
      disk.shutdownNow();
    }
    workers.shutdownNow();
  }
}
