package io.raftkv.adapters.raft.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class TimeoutsTest {
  private final Queue<Runnable> checks = new ArrayDeque<>();
  private long nanos;
  private final Timeouts timeouts = new Timeouts(() -> nanos, checks::add);

  @Test
  void aFutureFailsAtTheFirstCheckAfterItsDeadline() {
    var future = timeouts.limit(new CompletableFuture<String>(), Duration.ofNanos(10));
    nanos = 9;
    checks.remove().run();
    assertFalse(future.isDone());
    nanos = 10;
    checks.remove().run();

    assertInstanceOf(TimeoutException.class, future.exceptionNow());
    assertEquals(0, checks.size());
  }

  @Test
  void futuresShareOneCheckWhichEndsWithTheLastOfThem() {
    for (int i = 0; i < 100; i++) {
      timeouts.limit(new CompletableFuture<Integer>(), Duration.ofDays(1)).complete(i);
    }
    checks.remove().run();

    assertEquals(0, checks.size());
  }
}
