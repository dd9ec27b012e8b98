package io.raftkv.bootstrap.node;

import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskRunner;
import io.raftkv.application.node.TaskThread;
import io.raftkv.application.watch.UncaughtErrors;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The threads of a real node's periodic tasks. Each starts with its first task. */
final class TaskThreads implements TaskRunner {
  private static final Logger LOG = LogManager.getLogger(TaskThreads.class);

  /** Tasks run at common moments, because waking a thread costs more than most of them do. */
  private static final Duration STEP = Duration.ofMillis(100);

  private static final Duration INTERRUPT_TIMEOUT = Duration.ofMillis(200);

  private final Map<TaskThread, ScheduledExecutorService> threads = new EnumMap<>(TaskThread.class);

  /** Threads that end soon, since a hundred shards may each use one after a start. */
  private final ExecutorService transfers =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          2,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("raftkv-move").daemon().factory());

  TaskThreads() {
    for (TaskThread thread : TaskThread.values()) {
      String name = "raftkv-" + thread.name().toLowerCase(Locale.ROOT).replace('_', '-');
      var executor =
          new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).daemon().factory());
      executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
      threads.put(thread, executor);
    }
  }

  @Override
  public ScheduledExecutorService executor(TaskThread thread) {
    return Objects.requireNonNull(threads.get(thread));
  }

  @Override
  public void startTransfer(Runnable transfer) {
    transfers.execute(() -> run(transfer));
  }

  @Override
  public void start(PeriodicTask task) {
    Runnable once =
        () -> {
          run(task.action());
          start(task);
        };
    try {
      long delay = delayNanos(task.pause(), System.nanoTime());
      var _ = executor(task.thread()).schedule(once, delay, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("a periodic task ends with its node");
    }
  }

  /** Returns the period, shortened so that it ends at a multiple of {@link #STEP}. */
  static long delayNanos(Duration period, long nowNanos) {
    long nanos = period.toNanos();
    return period.compareTo(STEP) < 0
        ? nanos
        : nanos - Math.floorMod(nowNanos + nanos, STEP.toNanos());
  }

  /** Runs a task. The executor alone would hide an Error, and never run the task again. */
  static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException error) {
      LOG.error("a periodic task failed; it runs again", error);
    } catch (Error error) {
      UncaughtErrors.report(error);
    }
  }

  void stop() {
    for (TaskThread thread : TaskThread.values()) {
      if (thread.usesValueFiles()) {
        executor(thread).shutdown();
      } else if (thread.syncsFiles()) {
        interruptWithoutWaiting(executor(thread));
      } else {
        executor(thread).shutdownNow();
      }
    }
    transfers.shutdownNow();
  }

  /**
   * An interrupt closes the file that a thread syncs, and so waits for as long as its disk hangs.
   */
  private static void interruptWithoutWaiting(ExecutorService executor) {
    executor.shutdown();
    try {
      var _ = Thread.ofPlatform().daemon().start(executor::shutdownNow).join(INTERRUPT_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
