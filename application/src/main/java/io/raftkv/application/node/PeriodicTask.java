package io.raftkv.application.node;

import io.raftkv.application.port.ServerLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * An action that a node repeats until it stops.
 *
 * @param period the usual pause before each run
 * @param isIdle whether the action will hardly have work soon, so that a pause of a second suffices
 */
public record PeriodicTask(
    Duration period, TaskThread thread, Runnable action, BooleanSupplier isIdle) {
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

  /** Creates a task that always keeps its period. */
  public PeriodicTask(Duration period, TaskThread thread, Runnable action) {
    this(period, thread, action, () -> false);
  }

  /** Creates a task that is short and never blocks. */
  public PeriodicTask(Duration period, Runnable action) {
    this(period, TaskThread.TICKS, action);
  }

  /** Returns the pause before the next run. */
  public Duration pause() {
    return period.compareTo(IDLE_PAUSE) < 0 && isIdle.getAsBoolean() ? IDLE_PAUSE : period;
  }

  /** Logs the message if work that a task has begun fails later. */
  static void logFailure(
      CompletableFuture<?> work, ServerLog log, Class<?> source, String message) {
    var _ =
        work.whenComplete(
            (_, error) -> {
              if (error != null) {
                log.error(source, message, error);
              }
            });
  }
}
