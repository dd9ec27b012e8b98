package io.raftkv.simulation.cluster;

import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskRunner;
import io.raftkv.application.node.TaskThread;
import io.raftkv.simulation.engine.SimulatedProcess;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The threads of a server's periodic tasks. A task that blocks holds up the others of its thread.
 * On a thread that must not block, it stops the whole run.
 */
final class SimulatedTaskThreads implements TaskRunner {
  private final SimulatedProcess process;

  /** The running task of each thread that may block, followed by those that wait. */
  private final Map<TaskThread, Queue<Runnable>> queues = new EnumMap<>(TaskThread.class);

  SimulatedTaskThreads(SimulatedProcess process) {
    this.process = process;
  }

  @Override
  public void start(PeriodicTask task) {
    Runnable once =
        () -> {
          task.action().run();
          start(task);
        };
    if (task.thread().mayBlock()) {
      process.runAfter(task.pause(), () -> enqueue(task.thread(), once));
    } else {
      process.every(task::pause, task.action());
    }
  }

  @Override
  public Executor executor(TaskThread thread) {
    return thread.mayBlock() ? task -> enqueue(thread, task) : process.pool();
  }

  @Override
  public void startTransfer(Runnable transfer) {
    process.start(transfer);
  }

  private void enqueue(TaskThread thread, Runnable task) {
    Queue<Runnable> queue = queues.computeIfAbsent(thread, _ -> new ArrayDeque<>());
    queue.add(task);
    if (queue.size() == 1) {
      process.start(
          () -> {
            while (!queue.isEmpty()) {
              queue.element().run();
              queue.remove();
            }
          });
    }
  }
}
