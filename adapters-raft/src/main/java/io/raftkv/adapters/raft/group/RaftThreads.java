package io.raftkv.adapters.raft.group;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The threads of a node besides those of Ratis. One runs short tasks that must not block, and one
 * runs the regular tasks that use the disk. Spare threads run delayed tasks that use it. A virtual
 * thread runs each other task that may block. The first group has threads of its own; all shards
 * share theirs.
 */
public final class RaftThreads implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(RaftThreads.class);

  /**
   * The regular tasks of shards begin at multiples of this time, which shortens their pauses by up
   * to as much. Many shards then share one wake-up, but not so many that they delay other messages.
   */
  public static final Duration SLOT = Duration.ofMillis(100);

  private final ScheduledExecutorService timer;
  private final ScheduledExecutorService disk;
  private final ExecutorService spare;
  private final boolean ownsThreads;

  /** Virtual threads have a group of their own, and would not report errors to the node's group. */
  private final ExecutorService workers =
      Executors.newThreadPerTaskExecutor(
          Thread.ofVirtual()
              .name("raftkv-raft-work-", 0)
              .uncaughtExceptionHandler(Thread.currentThread().getUncaughtExceptionHandler())
              .factory());

  public RaftThreads() {
    this(thread("raftkv-raft-timer"), thread("raftkv-raft-disk"), spareThreads(), true);
  }

  private RaftThreads(
      ScheduledExecutorService timer,
      ScheduledExecutorService disk,
      ExecutorService spare,
      boolean ownsThreads) {
    this.spare = spare;
    this.timer = timer;
    this.disk = disk;
    this.ownsThreads = ownsThreads;
  }

  /**
   * Returns the same threads for one group. Closing the result ends the group's regular tasks. Its
   * delayed tasks still run, so that waiting requests get their refusal.
   */
  public RaftThreads share() {
    return new RaftThreads(timer, disk, spare, false);
  }

  private static ExecutorService spareThreads() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        2,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        Thread.ofPlatform().name("raftkv-raft-spare").daemon().factory());
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
  }

  /** Runs the task after the delay, unless the node is closed before. The task must not block. */
  public void after(Duration delay, Runnable task) {
    after(delay, timer, task);
  }

  private void after(Duration delay, ScheduledExecutorService thread, Runnable task) {
    try {
      var _ = thread.schedule(() -> guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("a task came after the end", e);
    }
  }

  /**
   * Runs the task after the delay on a platform thread of its own, where it may wait for the disk.
   */
  public void afterAtDisk(Duration delay, Runnable task) {
    after(delay, () -> spare.execute(() -> guarded(task)));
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
    long delay =
        period.toNanos() - (ownsThreads ? 0 : Math.floorMod(System.nanoTime(), SLOT.toNanos()));
    after(
        Duration.ofNanos(delay),
        thread,
        () -> {
          if (!workers.isShutdown()) {
            guarded(task);
            every(period, thread, task);
          }
        });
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
    if (ownsThreads) {
      timer.shutdownNow();
      disk.shutdownNow();
      spare.shutdown(); // an interrupt would break an append
    }
    workers.shutdownNow();
  }
}
