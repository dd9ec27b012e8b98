package org.apache.ratis.util;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a method on a thread of its own after each signal. Signals that arrive during a run count as
 * one. The thread ends when it is idle. Thread-safe.
 *
 * <p>This class replaces Ratis's class of the same name, with which the Raft log drops cached
 * segments. The log closes that object while holding the log's lock. Ratis's {@code close} then
 * waits for the object's thread, which may itself wait for the lock: a deadlock. This class does
 * not wait.
 */
public final class AwaitToRun implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AwaitToRun.class);

  /**
   * The runs for one signal. A run drops a single segment while a follower is absent, often one
   * that is read again at once. With one run, the cache would grow with the log (ADR 1, hole 36).
   */
  private static final int RUNS = 8;

  private static final long IDLE_SECONDS = 2;

  private final Runnable method;
  private final ThreadPoolExecutor thread;
  private volatile boolean closed;

  /**
   * Creates an object that has no thread yet.
   *
   * @param namePrefix the beginning of the thread's name
   */
  public AwaitToRun(Object namePrefix, Runnable method) {
    this.method = method;
    thread =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().name(namePrefix + "-AwaitToRun").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Does nothing, since a signal starts the thread. */
  public AwaitToRun start() {
    return this;
  }

  /** Makes the method run soon. Does not block. */
  public void signal() {
    thread.execute(this::runForSignal);
  }

  private void runForSignal() {
    for (int i = 0; i < RUNS && !closed; i++) {
      runOnce();
    }
  }

  private void runOnce() {
    try {
      method.run();
    } catch (RuntimeException fault) {
      if (!closed) { // after closing, errors are expected
        LOG.error("{} failed", Thread.currentThread().getName(), fault);
      }
    }
  }

  /** Tells the thread to end, and does not wait for a run in progress. Idempotent. */
  @Override
  public void close() {
    closed = true;
    thread.shutdownNow();
  }
}
