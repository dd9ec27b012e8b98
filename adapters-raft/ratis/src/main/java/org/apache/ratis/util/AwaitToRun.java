package org.apache.ratis.util;

import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a method on a thread of its own after each signal. Signals that arrive during a run count as
 * one. Thread-safe.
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

  private final Runnable method;
  private final Thread thread;
  private final Semaphore signals = new Semaphore(0);
  private volatile boolean closed;

  /**
   * Creates the thread, which {@link #start} starts.
   *
   * @param namePrefix the beginning of the thread's name
   */
  public AwaitToRun(Object namePrefix, Runnable method) {
    this.method = method;
    thread =
        Thread.ofPlatform().name(namePrefix + "-AwaitToRun").daemon().unstarted(this::runOnSignals);
  }

  /** Starts the thread. Call this method only once. */
  public AwaitToRun start() {
    thread.start();
    return this;
  }

  /** Makes the method run soon. Does not block. */
  public void signal() {
    signals.release();
  }

  private void runOnSignals() {
    while (!closed) {
      try {
        signals.acquire();
      } catch (InterruptedException e) {
        return; // closed
      }
      signals.drainPermits();
      for (int i = 0; i < RUNS && !closed; i++) {
        runOnce();
      }
    }
  }

  private void runOnce() {
    try {
      method.run();
    } catch (RuntimeException fault) {
      if (!closed) { // after closing, errors are expected
        LOG.error("{} failed", thread.getName(), fault);
      }
    }
  }

  /** Tells the thread to end, and does not wait for a run in progress. Idempotent. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
