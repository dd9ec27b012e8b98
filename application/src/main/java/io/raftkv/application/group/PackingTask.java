package io.raftkv.application.group;

import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.state.StateMachine;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Packs a group's history into blocks, beside the apply thread. Thread-safe. */
final class PackingTask {
  /** The time between two blocks of a large deletion, which leaves the processors to clients. */
  private static final Duration PAUSE = Duration.ofMillis(8);

  private final StateMachine state;
  private final Executor disk;
  private final Executor afterPause;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  PackingTask(StateMachine state, Scheduler scheduler) {
    this.state = state;
    this.disk = scheduler.disk();
    this.afterPause = scheduler.delayed(PAUSE, disk);
  }

  /** Starts to pack if a block is due. Does not block. */
  void startIfDue() {
    if (state.packer().isDue() && isRunning.compareAndSet(false, true)) {
      (state.packer().mayPause() ? afterPause : disk).execute(this::run);
    }
  }

  /** Packs only one block, so that readers and other groups get their turns. */
  private void run() {
    try {
      state.packer().packBlock();
    } catch (UncheckedIOException reportedByTheValueLog) {
      return; // the next entry tries again
    } finally {
      isRunning.set(false);
    }
    startIfDue();
  }
}
