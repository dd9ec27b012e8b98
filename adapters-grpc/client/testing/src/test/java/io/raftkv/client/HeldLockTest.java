package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.testing.FakeRaftKv;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The ways in which a held lock ends. */
final class HeldLockTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  private final RaftKvClient client = store.client();

  @AfterEach
  void stop() {
    client.close();
    store.close();
  }

  @Test
  void theHolderLearnsThatItsKeyWasDeleted() throws Exception {
    HeldLock lock = client.lock("job").acquire();
    client.deletePrefix("job/");

    assertEquals("lock_lost", lock.lost().get(20, TimeUnit.SECONDS).code());
    assertFalse(lock.isHeld());
    Polling.await(() -> client.recentLosses().size() == 1, "the loss is listed");
  }

  @Test
  void anInterruptedHolderReleasesItsLockAndStaysInterrupted() throws Exception {
    HeldLock lock = client.lock("job").acquire();
    Thread.currentThread().interrupt();
    lock.close();

    assertTrue(Thread.interrupted());
    assertEquals(0, client.stream(RangeQuery.prefix("job/")).count());
    assertEquals(List.of(), client.recentLosses());
  }

  @Test
  void aWaitMayHaveAnyLength() throws Exception {
    Optional<HeldLock> lock = client.lock("job").tryAcquire(ChronoUnit.FOREVER.getDuration());
    assertTrue(lock.isPresent());
  }
}
