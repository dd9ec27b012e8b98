package io.raftkv.application.port;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;

/**
 * The monotonic clock, the timers and the shared threads of a node. The use cases measure time and
 * wait only through this port or through executors that they are given, so that they can run in
 * simulated time. Thread-safe.
 */
public interface Scheduler {
  /** Returns the time in nanoseconds since an arbitrary moment. It never goes back. */
  long nanoTime();

  /** Runs a task after the delay, on the timer's thread. The task must be short and never block. */
  void runAfter(Duration delay, Runnable task);

  /**
   * Completes the future with the value, on the timer's thread, unless it is done before the
   * timeout. A future that is completed or cancelled earlier frees its timer at once.
   *
   * @return the same future
   */
  <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout);

  /** Returns the shared threads, for work that is too long or too deep for the caller's thread. */
  Executor pool();

  /** Returns the threads that wait for the disk while values are read, and do little else. */
  default Executor disk() {
    return pool();
  }

  /** Returns the threads for long scans and their responses. Admission bounds their work. */
  default Executor scans() {
    return pool();
  }

  /** Blocks the calling thread for the time. */
  void sleep(Duration time) throws InterruptedException;

  /** Blocks until the condition, whose lock the caller holds, is signalled or the time is over. */
  void await(Condition condition, Duration time) throws InterruptedException;

  /** Returns a future that completes after the delay. Cancelling it frees the timer. */
  default CompletableFuture<?> after(Duration delay) {
    return completeOnTimeout(new CompletableFuture<>(), true, delay);
  }

  /** Returns an executor that hands each task to the given one after the delay. */
  default Executor delayed(Duration delay, Executor executor) {
    return task -> runAfter(delay, () -> executor.execute(task));
  }
}
