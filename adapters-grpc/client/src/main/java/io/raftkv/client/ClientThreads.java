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
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a client. One platform thread handles all timers and responses. It runs no
 * callback of the application, and does not even pass one to the application's executor, which may
 * block or run the task at once.
 */
final class ClientThreads {
  private final ScheduledThreadPoolExecutor loop;
  private final ThreadFactory factory;
  private final ExecutorService pool;
  private final Executor events;
  private final Executor callbacks;

  /**
   * Creates the threads. They get the group and class loader of this thread, whichever thread needs
   * them later.
   *
   * @param given the application's executor; null if it has none
   * @param eventsMayBlock whether responses pass code of the application, such as interceptors
   */
  ClientThreads(String name, @Nullable Executor given, boolean eventsMayBlock) {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Function<String, ThreadFactory> named =
        suffix ->
            task -> {
              Thread thread = new Thread(group, task, name + suffix, 0, false);
              thread.setDaemon(true);
              thread.setContextClassLoader(loader);
              return thread;
            };
    loop = new ScheduledThreadPoolExecutor(1, named.apply("-events"));
    loop.setRemoveOnCancelPolicy(true);
    loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    factory = named.apply("-task");
    pool = Executors.newCachedThreadPool(factory);
    events = eventsMayBlock ? pool : loop;
    Executor virtual = given == null ? virtualThreads(name) : null;
    callbacks = given != null ? through(given) : virtual != null ? virtual : this::executeBlocking;
  }

  /** Returns null before Java 21. The client is compiled for Java 17. */
  private static @Nullable Executor virtualThreads(String name) {
    try {
      Class<?> builder = Class.forName("java.lang.Thread$Builder");
      Object virtual = Thread.class.getMethod("ofVirtual").invoke(null);
      Object named =
          builder.getMethod("name", String.class, long.class).invoke(virtual, name + "-", 0L);
      ThreadFactory threads = (ThreadFactory) builder.getMethod("factory").invoke(named);
      return task -> threads.newThread(task).start();
    } catch (ReflectiveOperationException olderJava) {
      return null;
    }
  }

  /** A callback that the executor rejects still runs, since its future must complete. */
  private Executor through(Executor given) {
    return task -> handOver(given, task, rejected -> task.run());
  }

  /** Passes a task to an executor of the application, from a thread that may block. */
  void handOver(Executor given, Runnable task, Consumer<RuntimeException> rejected) {
    executeBlocking(
        () -> {
          try {
            given.execute(task);
          } catch (RuntimeException why) {
            rejected.accept(why);
          }
        });
  }

  /** Returns the executor for callbacks of the application. It neither blocks nor rejects. */
  Executor callbacks() {
    return callbacks;
  }

  /** Runs a task that may block on a platform thread, which waits for no other task. */
  void executeBlocking(Runnable task) {
    try {
      pool.execute(task);
    } catch (RejectedExecutionException ended) {
      factory.newThread(task).start();
    }
  }

  /**
   * Soon runs a task of the client that does not block; on this thread once the client has ended.
   */
  void execute(Runnable task) {
    try {
      events.execute(task);
    } catch (RejectedExecutionException ended) {
      task.run();
    }
  }

  /** Works as {@link #execute} after a delay, unless the client is closed by then. */
  Future<?> after(Duration delay, Runnable task) {
    try {
      Runnable due = events.equals(loop) ? task : () -> execute(task);
      return loop.schedule(due, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Runs the task again and again. The task must neither block nor throw. */
  Future<?> every(Duration interval, Runnable task) {
    try {
      return loop.scheduleWithFixedDelay(
          task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException ended) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /** Drops all timers. Tasks that are due still run. */
  void end() {
    loop.shutdown();
    pool.shutdown();
  }
}
