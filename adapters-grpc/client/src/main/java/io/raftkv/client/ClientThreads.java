package io.raftkv.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The threads of a client: a timer, and an executor for callbacks. */
final class ClientThreads {
  private final ScheduledThreadPoolExecutor timer;
  private final @Nullable ExecutorService own;
  private final Executor callbacks;

  ClientThreads(String name, @Nullable Executor callbacks) {
    timer = new ScheduledThreadPoolExecutor(1, task -> daemon(task, name + "-timer"));
    timer.setRemoveOnCancelPolicy(true);
    if (callbacks == null) {
      own = callbackThreads(name);
      this.callbacks = own;
    } else {
      own = null;
      this.callbacks = callbacks;
    }
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Creates an executor with a virtual thread for each task. Java has these threads from version 21
   * on, and the client is compiled for Java 17. There, the executor reuses platform threads.
   */
  private static ExecutorService callbackThreads(String name) {
    try {
      Class<?> builder = Class.forName("java.lang.Thread$Builder");
      Object virtual = Thread.class.getMethod("ofVirtual").invoke(null);
      Object named =
          builder.getMethod("name", String.class, long.class).invoke(virtual, name + "-", 0L);
      return (ExecutorService)
          Executors.class
              .getMethod("newThreadPerTaskExecutor", ThreadFactory.class)
              .invoke(null, builder.getMethod("factory").invoke(named));
    } catch (ReflectiveOperationException olderJava) {
      AtomicLong number = new AtomicLong();
      return Executors.newCachedThreadPool(
          task -> daemon(task, name + "-" + number.getAndIncrement()));
    }
  }

  /** Returns the executor for callbacks. They are code of the application and may block. */
  Executor callbacks() {
    return callbacks;
  }

  /** Runs the task soon on another thread, or on this thread if the others have ended. */
  void execute(Runnable task) {
    try {
      callbacks.execute(task);
    } catch (RejectedExecutionException ended) {
      task.run();
    }
  }

  /**
   * Runs a task that does not block soon, on a thread of the client itself: the application's
   * executor may be busy. Does nothing if the client is closed.
   */
  void executeOwn(Runnable task) {
    try {
      (own == null ? timer : own).execute(task);
    } catch (RejectedExecutionException ended) {
      return; // the closing has ended all calls
    }
  }

  /** Runs the task after a delay, unless the client is closed by then. */
  Future<?> after(Duration delay, Runnable task) {
    try {
      return timer.schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Runs the task again and again on the timer's thread. The task must neither block nor throw. */
  Future<?> every(Duration interval, Runnable task) {
    try {
      return timer.scheduleWithFixedDelay(
          task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Accepts no further tasks. Running tasks may finish. */
  void end() {
    timer.shutdownNow();
    if (own != null) {
      own.shutdown();
    }
  }
}
