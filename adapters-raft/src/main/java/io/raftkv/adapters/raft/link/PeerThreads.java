package io.raftkv.adapters.raft.link;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The threads of the peer connections: one reads each connection, and one runs the periodic checks
 * of all. Thread-safe.
 */
public final class PeerThreads implements AutoCloseable {
  private static final long PERIOD_MILLIS = 100;

  private final Set<Runnable> tasks = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("raftkv-peer-timer").daemon().unstarted(task));

  public PeerThreads() {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> tasks.forEach(Runnable::run),
            PERIOD_MILLIS,
            PERIOD_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Runs the task on a thread of its own, where it may block. */
  void start(Runnable task) {
    var _ = Thread.ofPlatform().name("raftkv-peer").daemon().start(task);
  }

  /** Calls {@link #start} after the delay. */
  void startAfter(long millis, Runnable task) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, this::start).execute(task);
  }

  /** Runs the task ten times a second until it is removed. It must not block or fail. */
  void add(Runnable task) {
    tasks.add(task);
  }

  void remove(Runnable task) {
    tasks.remove(task);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
