package io.raftkv.adapters.grpc.etcd.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The end of the wait for a starting node, by its state. */
final class StartWaitTest {
  private final Timers timers = new Timers();

  @ParameterizedTest
  @CsvSource({
    "catching_up, 3, 3",
    "catching_up, 12, 12",
    "catching_up, 60, 18",
    "recovering, 12, 12",
    "joining, 60, 8",
    "no_leader, 3, 3",
    "no_leader, 60, 8",
    "disk_full, 60, 0"
  })
  void onlyANodeThatCatchesUpGetsMoreTime(String code, int readyAt, int endsAt) {
    NodeStatus.NotReady why = new NodeStatus.NotReady(code, "wait");
    CompletableFuture<?> wait =
        StartWait.begin(() -> timers.now.toSeconds() < readyAt ? why : null, timers);
    while (!wait.isDone()) {
      timers.runNext();
    }
    assertEquals(Duration.ofSeconds(endsAt), timers.now);
  }

  private static final class Timers implements Scheduler {
    private final Queue<Map.Entry<Duration, Runnable>> tasks =
        new PriorityQueue<>(Map.Entry.comparingByKey());
    private Duration now = Duration.ZERO;

    void runNext() {
      now = tasks.element().getKey();
      tasks.remove().getValue().run();
    }

    @Override
    public long nanoTime() {
      return now.toNanos();
    }

    @Override
    public void runAfter(Duration delay, Runnable task) {
      tasks.add(Map.entry(now.plus(delay), task));
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(
        CompletableFuture<T> future, T value, Duration timeout) {
      runAfter(timeout, () -> future.complete(value));
      return future;
    }

    @Override
    public Executor pool() {
      return Runnable::run;
    }

    @Override
    public void sleep(Duration time) {
      throw new AssertionError("the wait must not block");
    }

    @Override
    public void await(Condition condition, Duration time) {
      throw new AssertionError("the wait must not block");
    }
  }
}
