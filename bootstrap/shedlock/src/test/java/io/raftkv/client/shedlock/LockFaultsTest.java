package io.raftkv.client.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RetryPolicy;
import io.raftkv.client.shedlock.LossyNetwork.Fault;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Locks under lost requests and responses, pauses and corrected clocks. The client makes no
 * retries.
 */
@Isolated // ShedLock's clock is global
final class LockFaultsTest {
  private static final Duration AT_MOST = Duration.ofHours(1);

  private final FakeRaftKv store = FakeRaftKv.start();
  private final LossyNetwork network = new LossyNetwork();
  private final RaftKvClient client =
      store.clientBuilder().interceptors(network).retry(RetryPolicy.DEFAULT.maxAttempts(1)).build();
  private final RaftKvClient healthy = store.client();

  @AfterEach
  void close() {
    ClockProvider.setClock(Clock.systemUTC());
    client.close();
    healthy.close();
    store.close();
  }

  private static Optional<SimpleLock> lock(RaftKvClient by, Duration atLeast) {
    return new RaftKvLockProvider(by)
        .lock(new LockConfiguration(ClockProvider.now(), "job", AT_MOST, atLeast));
  }

  private static void await(BooleanSupplier condition, String what) {
    for (long began = System.nanoTime();
        !condition.getAsBoolean();
        LockSupport.parkNanos(1_000_000)) {
      assertTrue(System.nanoTime() - began < Duration.ofSeconds(20).toNanos(), what);
    }
  }

  private boolean isLocked() {
    return healthy.get("shedlock/job").isPresent();
  }

  @Test
  void aLateRequestDoesNotRunTheSameTickAgainAndTheNextTickRuns() {
    Duration atLeast = Duration.ofMillis(100);
    network.next(
        Fault.NONE,
        () -> {
          lock(healthy, atLeast).orElseThrow().unlock();
          long began = System.nanoTime();
          store.advance(atLeast);
          await(() -> System.nanoTime() - began > 3 * atLeast.toNanos(), "the request is late");
        });
    assertEquals(Optional.empty(), lock(client, atLeast));
    assertFalse(isLocked());
    store.advance(Duration.ofMinutes(1));
    assertTrue(lock(client, atLeast).isPresent());
  }

  @Test
  void aShortRunDoesNotHoldUpALongJobWithTheSameLock() {
    lock(client, Duration.ofMillis(100)).orElseThrow().unlock();
    store.advance(Duration.ofSeconds(30));
    assertTrue(lock(client, Duration.ofMinutes(10)).isPresent());
  }

  @Test
  void lockAtLeastForCountsFromTheGrant() {
    var oldTick =
        new LockConfiguration(
            Instant.now().minusSeconds(90), "job", AT_MOST, Duration.ofMinutes(1));
    new RaftKvLockProvider(client).lock(oldTick).orElseThrow().unlock();
    store.advance(Duration.ofSeconds(30));
    assertTrue(isLocked());
  }

  /** The model holds the lock from a grant until its unlock, or until a pause outlasts it. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aHolderKeepsItsLockAndNoLockStaysWithoutOne(long seed) {
    Random random = new Random(seed);
    SimpleLock held = null;
    int failures = 0;
    for (int step = 0; step < 150; step++) {
      ClockProvider.setClock(
          Clock.offset(Clock.systemUTC(), Duration.ofHours(random.nextInt(9) - 4)));
      network.next(
          random.nextInt(3) > 0
              ? Fault.NONE
              : random.nextBoolean() ? Fault.LOST_REQUEST : Fault.LOST_RESPONSE,
          () -> {});
      SimpleLock before = held;
      int action = random.nextInt(4);
      try {
        if (before == null) {
          held = lock(client, Duration.ZERO).orElseThrow();
        } else if (action == 0) {
          held = null;
          before.unlock();
        } else if (action == 1) {
          held = null;
          store.advance(AT_MOST.plusSeconds(1));
          SimpleLock next = lock(healthy, Duration.ZERO).orElseThrow();
          assertLeavesAlone(before, random.nextBoolean());
          next.unlock();
        } else {
          held = before.extend(AT_MOST, Duration.ZERO).orElseThrow();
        }
      } catch (LockException lost) {
        failures++;
      }
      if (held == null) {
        await(() -> !isLocked(), "a lock without a holder goes, in step " + step);
      } else {
        assertEquals(Optional.empty(), lock(healthy, Duration.ZERO));
      }
    }
    assertTrue(failures > 10, failures + " calls have failed");
  }

  private void assertLeavesAlone(SimpleLock outlasted, boolean unlocks) {
    var key = healthy.get("shedlock/job");
    try {
      if (unlocks) {
        outlasted.unlock();
      } else {
        assertEquals(Optional.empty(), outlasted.extend(AT_MOST, Duration.ZERO));
      }
    } catch (LockException lost) {
      assertTrue(isLocked(), lost.getMessage());
    }
    assertEquals(key, healthy.get("shedlock/job"));
  }
}
