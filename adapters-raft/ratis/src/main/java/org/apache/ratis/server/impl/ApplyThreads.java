package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.impl.StateMachineUpdater.State;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Applies a replica's committed entries after each signal. It runs in place of the loop of {@link
 * StateMachineUpdater}, which polls ten times a second. That loop also spins for ever if it fails
 * while another thread closes the replica. Thread-safe.
 */
final class ApplyThreads {
  /** Ratis gives no signal if a purge raises the commit index to the snapshot. */
  private static final long POLL_MILLIS = 10_000;

  private final StateMachineUpdater updater;
  private final ExecutorService thread;
  private final Runnable task = this::apply;
  private final Alarm alarm = new Alarm();
  private volatile boolean isStarted;

  ApplyThreads(StateMachineUpdater updater) {
    this.updater = updater;
    thread = GroupThreads.forOneTask(updater.toString(), updater.server);
  }

  static void start(Thread unused, StateMachineUpdater updater) {
    updater.hooks.isStarted = true;
    updater.notifyUpdater();
    updater.hooks.poll();
  }

  static void signal(AwaitForSignal unused, StateMachineUpdater updater) {
    if (updater.hooks.isStarted) {
      GroupThreads.execute(updater.hooks.thread, updater.hooks.task);
    }
  }

  static void join(Thread unused, StateMachineUpdater updater) throws InterruptedException {
    if (updater.hooks.isStarted) {
      updater.hooks.thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
  }

  private void poll() {
    if (updater.getLastAppliedIndex() < updater.server.getRaftLog().getLastCommittedIndex()) {
      updater.notifyUpdater();
    }
    alarm.setEarly(POLL_MILLIS, this::poll);
  }

  private void apply() {
    if (thread.isShutdown()) {
      return;
    }
    boolean goesOn = false;
    try {
      if (updater.state == State.RELOAD) {
        updater.reload();
      }
      updater.applyLog(CompletableFuture.completedFuture(null)).join();
      goesOn = !updater.shouldStop();
    } catch (Throwable error) {
      updater.state = State.EXCEPTION;
      StateMachineUpdater.LOG.error("{} failed, and closes its replica", updater, error);
      updater.server.close(); // does nothing if another thread has begun that
    } finally {
      if (!goesOn) {
        stop();
      }
    }
  }

  private void stop() {
    alarm.stop();
    thread.shutdown();
    if (updater.state != State.STOP) {
      updater.stop();
    }
  }
}
