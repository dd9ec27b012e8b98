package io.raftkv.application.group;

import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Frees what large deletions have left in a group's state, even if no entry follows. Thread-safe.
 */
final class CleanupTask {
  /** The time between two slices. The state's lock is not fair, so entries need this pause. */
  private static final Duration PAUSE = Duration.ofMillis(8);

  private final StateMachine machine;
  private final ReplicatedState state;
  private final Scheduler scheduler;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  CleanupTask(StateMachine machine, ReplicatedState state, Scheduler scheduler) {
    this.machine = machine;
    this.state = state;
    this.scheduler = scheduler;
  }

  /** Starts to clean up if there are leftovers. Does not block. */
  void startIfDue() {
    if (machine.hasLeftovers() && isRunning.compareAndSet(false, true)) {
      scheduler.delayed(PAUSE, scheduler.disk()).execute(this::run);
    }
  }

  private void run() {
    try {
      var _ =
          state.betweenEntries(
              () -> {
                machine.cleanUp();
                return true;
              });
    } finally {
      isRunning.set(false);
    }
    startIfDue();
  }
}
