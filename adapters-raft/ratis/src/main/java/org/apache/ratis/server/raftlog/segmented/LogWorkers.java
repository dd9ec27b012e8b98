package org.apache.ratis.server.raftlog.segmented;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.impl.GroupThreads;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.DataBlockingQueue;
import org.apache.ratis.util.TimeDuration;

/**
 * The hooks of {@link SegmentedRaftLogWorker}, the thread that writes a group's log. The thread of
 * an idle shard leaves Ratis's loop, and the next task starts the loop again.
 */
final class LogWorkers {
  private final boolean isShard;
  private volatile Runnable loop; // null until the log is open
  private volatile Thread runner; // null while the loop does not run

  /** Only Ratis's loop knows that it must refuse all further tasks, so it must go on. */
  private volatile boolean hasFailed;

  /** A loop that an error or an interrupt has ended may have lost a task, so none follows it. */
  private volatile boolean hasEnded;

  LogWorkers(SegmentedRaftLogWorker worker) {
    isShard = GroupThreads.isShard(worker.server);
  }

  static ExecutorService newSingleThreadExecutor(String name, SegmentedRaftLogWorker worker) {
    return GroupThreads.forOneTask(name, worker.server);
  }

  static Future<?> submit(ExecutorService thread, Runnable loop, SegmentedRaftLogWorker worker) {
    worker.hooks.loop = () -> worker.hooks.runUntilIdle(loop);
    GroupThreads.execute(thread, worker.hooks.loop);
    return null; // which Ratis ignores
  }

  private void runUntilIdle(Runnable ratisLoop) {
    if (!hasEnded) {
      hasEnded = true;
      runner = Thread.currentThread();
      try {
        ratisLoop.run();
      } catch (Idle _) {
        hasEnded = false;
      } finally {
        runner = null;
      }
    }
  }

  static boolean offer(
      DataBlockingQueue<Object> queue,
      Object task,
      TimeDuration timeout,
      SegmentedRaftLogWorker worker)
      throws InterruptedException {
    boolean isAdded = queue.offer(task, timeout);
    if (worker.hooks.isShard && worker.hooks.loop != null) {
      // A loop that still runs may be about to end.
      GroupThreads.execute(worker.workerThreadExecutor, worker.hooks.loop);
    }
    return isAdded;
  }

  static Object poll(
      DataBlockingQueue<?> queue, TimeDuration timeout, SegmentedRaftLogWorker worker)
      throws InterruptedException {
    Object task = queue.poll(timeout);
    if (task == null && worker.hooks.isShard && !worker.hooks.hasFailed) {
      throw new Idle();
    }
    return task;
  }

  static void failed(SegmentedRaftLog.Task task, IOException error, SegmentedRaftLogWorker worker) {
    worker.hooks.hasFailed = true;
    task.failed(error);
  }

  /**
   * Writes and syncs the gathered entries. Ratis stops its timer even if that fails, but the node
   * takes the timer's end as the sign that the entries are on disk.
   */
  static void flushOutStream(SegmentedRaftLogWorker worker) throws IOException {
    Timekeeper.Context timer = worker.raftLogMetrics.getSyncTimer().time();
    worker.out.flush();
    var _ = timer.stop();
  }

  /** Waits for a worker that has been told to end, unless this thread is the worker. */
  static void shutdownAndWait(
      TimeDuration timeout,
      ExecutorService thread,
      Consumer<TimeDuration> onTimeout,
      SegmentedRaftLogWorker worker) {
    if (Thread.currentThread().equals(worker.hooks.runner)) {
      thread.shutdown(); // a leader closes its log on this thread when a write fails
      return;
    }
    ConcurrentUtils.shutdownAndWait(timeout, thread, onTimeout);
  }

  /** Ends Ratis's loop, which catches all exceptions. */
  private static final class Idle extends Error {
    Idle() {
      super(null, null, false, false);
    }
  }
}
