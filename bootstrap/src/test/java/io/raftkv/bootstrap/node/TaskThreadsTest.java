package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.raftkv.application.node.PeriodicTask;
import io.raftkv.application.node.TaskThread;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class TaskThreadsTest {
  @Test
  void anErrorReachesTheHandlerAndAnExceptionIsOnlyLogged() throws InterruptedException {
    Error error = new NoClassDefFoundError("x");
    assertSame(error, thrownToHandler(() -> throwUnchecked(error)));
    assertEquals(null, thrownToHandler(() -> throwUnchecked(new IllegalStateException("once"))));
  }

  private static void throwUnchecked(Throwable thrown) {
    switch (thrown) {
      case Error error -> throw error;
      case RuntimeException exception -> throw exception;
      default -> throw new AssertionError(thrown);
    }
  }

  private static Throwable thrownToHandler(Runnable task) throws InterruptedException {
    AtomicReference<Throwable> seen = new AtomicReference<>();
    Thread thread = new Thread(() -> TaskThreads.run(task), "ticks-test");
    thread.setUncaughtExceptionHandler((_, error) -> seen.set(error));
    thread.start();
    thread.join();
    return seen.get();
  }

  @Test
  void tasksOfDifferentPeriodsAndStartsRunAtCommonMoments() {
    assertEquals(97_000_000, TaskThreads.delayNanos(Duration.ofMillis(100), 303_000_000));
    assertEquals(460_000_000, TaskThreads.delayNanos(Duration.ofMillis(500), -60_000_000));
    assertEquals(100_000_000, TaskThreads.delayNanos(Duration.ofMillis(100), 0));
    assertEquals(5_000_000, TaskThreads.delayNanos(Duration.ofMillis(5), 303_000_000));
  }

  @Test
  void anIdleTaskPausesForASecond() {
    AtomicBoolean isIdle = new AtomicBoolean(true);
    var task = new PeriodicTask(Duration.ofMillis(200), TaskThread.TICKS, () -> {}, isIdle::get);
    assertEquals(Duration.ofSeconds(1), task.pause());
    isIdle.set(false);
    assertEquals(Duration.ofMillis(200), task.pause());
  }
}
