package org.apache.ratis.server.impl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.impl.StateMachineUpdater.State;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Applies a replica's committed entries after each signal. It runs in place of the loop of {@link
 * StateMachineUpdater}, which polls ten times a second. That loop also spins for ever if it fails
 * while another thread closes the replica.
 *
 * <p>On a leader, the thread that has committed the entries also applies them, which saves a change
 * of threads. That thread serves no connection and no timer. One thread applies at a time.
 * Thread-safe.
 */
final class ApplyThreads {
  /** Ratis gives no signal if a purge raises the commit index to the snapshot. */
  private static final long POLL_MILLIS = 10_000;

  private final StateMachineUpdater updater;
  private final ExecutorService thread;
  private final Runnable task = this::apply;
  private final Alarm alarm = new Alarm();
  private volatile boolean isStarted;

  /** The signals that are not served yet. The thread that counts the first one sees to all. */
  private final AtomicInteger signals = new AtomicInteger();

  // Written under the replica's lock.
  private volatile Thread committer; // null outside an event
  private boolean isLeftToCommitter;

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
    ApplyThreads hooks = updater.hooks;
    if (!hooks.isStarted || hooks.signals.getAndIncrement() > 0) {
      return;
    }
    if (Thread.currentThread().equals(hooks.committer)) {
      hooks.isLeftToCommitter = true;
    } else {
      GroupThreads.execute(hooks.thread, hooks.task);
    }
  }

  /** Runs a leader's event under the replica's lock, and then applies what it has committed. */
  void runAndApply(Runnable event) {
    boolean applies = false;
    try {
      synchronized (updater.server) {
        committer = Thread.currentThread();
        try {
          event.run();
        } finally {
          applies = endCommit();
        }
      }
    } finally {
      if (applies) {
        apply();
      }
    }
  }

  private boolean endCommit() {
    boolean wasLeft = isLeftToCommitter;
    committer = null;
    isLeftToCommitter = false;
    return wasLeft;
  }

  static void join(Thread unused, StateMachineUpdater updater) throws InterruptedException {
    ApplyThreads hooks = updater.hooks;
    // A leader that commits its own removal closes the replica within that event.
    if (Thread.currentThread().equals(hooks.committer) && hooks.endCommit()) {
      GroupThreads.execute(hooks.thread, hooks.task);
    }
    if (hooks.isStarted) {
      hooks.thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
  }

  private void poll() {
    if (updater.getLastAppliedIndex() < updater.server.getRaftLog().getLastCommittedIndex()) {
      updater.notifyUpdater();
    }
    alarm.setEarly(POLL_MILLIS, this::poll);
  }

  private void apply() {
    int seen;
    do {
      seen = signals.get();
      applyCommitted();
    } while (!signals.compareAndSet(seen, 0));
  }

  private void applyCommitted() {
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
    try {
      if (updater.state != State.STOP) {
        updater.stop();
      }
    } finally {
      thread.shutdown(); // last, since that ends a join
    }
  }
}
