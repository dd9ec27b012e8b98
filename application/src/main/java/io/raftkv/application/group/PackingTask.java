package io.raftkv.application.group;

import io.raftkv.domain.state.StateMachine;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Packs a group's history into blocks, beside the apply thread. Thread-safe. */
final class PackingTask {
  private final StateMachine state;
  private final Executor disk;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  PackingTask(StateMachine state, Executor disk) {
    this.state = state;
    this.disk = disk;
  }

  /** Starts to pack if a block is due. Does not block. */
  void startIfDue() {
    if (state.packer().isDue() && isRunning.compareAndSet(false, true)) {
      disk.execute(this::run);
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
