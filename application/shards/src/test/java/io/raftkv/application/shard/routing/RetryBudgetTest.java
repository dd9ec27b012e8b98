package io.raftkv.application.shard.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.application.port.Environment;
import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentMatchers;

/** The retries of a request, in simulated time. */
final class RetryBudgetTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long nanos;

  @Test
  void retriesUntilShortlyBeforeTheDeadline() {
    Duration left = DEADLINE.minusNanos(timesOfAttempts(1).getLast());
    assertTrue(left.toMillis() >= 50 && left.toMillis() <= 100, left.toString());
  }

  @Test
  void theSeedDecidesThePauses() {
    assertEquals(timesOfAttempts(1), timesOfAttempts(1));
    assertNotEquals(timesOfAttempts(1), timesOfAttempts(2));
  }

  /** Runs a request whose attempts all fail. The clock jumps over each pause. */
  private List<Long> timesOfAttempts(long seed) {
    nanos = 0;
    List<Long> times = new ArrayList<>();
    CompletableFuture<Boolean> reply =
        new RetryBudget(node(seed)).repeat(() -> completedFuture(times.add(nanos)), _ -> true);
    while (!timers.isEmpty()) {
      timers.remove().run();
    }
    assertTrue(reply.isDone());
    return times;
  }

  private LocalReplicas node(long seed) {
    ScheduledExecutorService waiting = mock(ScheduledExecutorService.class);
    var _ =
        doAnswer(
                call -> {
                  long due =
                      nanos + call.<TimeUnit>getArgument(2).toNanos(call.<Long>getArgument(1));
                  timers.add(() -> nanos = due);
                  timers.add(new FutureTask<>(call.<Callable<?>>getArgument(0)));
                  return null;
                })
            .when(waiting)
            .schedule(ArgumentMatchers.<Callable<?>>any(), anyLong(), any());
    Random random = new Random(seed);
    Environment environment =
        new Environment(() -> Instant.EPOCH, mock(Scheduler.class), random, random);
    LocalReplicas node = mock(LocalReplicas.class, RETURNS_DEEP_STUBS);
    when(node.cluster().writeTimeout()).thenReturn(DEADLINE);
    when(node.environment()).thenReturn(environment);
    when(node.nanoTime()).thenAnswer(_ -> nanos);
    when(node.waiting()).thenReturn(waiting);
    return node;
  }
}
