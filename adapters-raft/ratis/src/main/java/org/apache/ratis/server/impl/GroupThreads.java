package org.apache.ratis.server.impl;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;

/**
 * The threads that run in place of Ratis's permanent ones, so that an idle shard holds none. All
 * are platform threads, since their tasks may wait for the disk. Thread-safe.
 */
public final class GroupThreads {
  private static final String SHARD = "raftkv.shard";
  private static final long IDLE_SECONDS = 1;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().name("raftkv-timeouts").daemon().factory());

  private static final Executor SHARED =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("raftkv-roles").daemon().factory());

  static {
    TIMER.setRemoveOnCancelPolicy(true);
    // No thread may outlive the last node of an embedding process.
    TIMER.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
  }

  private GroupThreads() {}

  /** Marks a group of which the process may have hundreds. */
  public static void markShard(RaftProperties properties) {
    properties.setBoolean(SHARD, true);
  }

  public static boolean isShard(RaftServer.Division replica) {
    return replica.getRaftServer().getProperties().getBoolean(SHARD, false);
  }

  /**
   * Returns one thread for a task that is always the same. Requests during a run count as one, and
   * those after the shutdown are dropped. The thread of a shard ends when it is idle.
   */
  public static ExecutorService forOneTask(String name, RaftServer.Division replica) {
    var thread =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().name(name).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    thread.allowCoreThreadTimeOut(isShard(replica));
    return thread;
  }

  /** Runs the task, later if the system refuses a thread. The caller may be changing the log. */
  public static void execute(Executor threads, Runnable task) {
    try {
      threads.execute(task);
    } catch (OutOfMemoryError noThread) {
      RaftServer.LOG.warn(
          "no thread can be started; raise the limit (ulimit -u): {}", noThread.getMessage());
      after(RETRY_NANOS, () -> execute(threads, task));
    }
  }

  /** Runs a task that may block. */
  static void execute(Runnable task) {
    execute(SHARED, task);
  }

  /** Runs a task after the delay. It must take no lock of a replica, as all share the thread. */
  static Future<?> after(long nanos, Runnable task) {
    return TIMER.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }
}
