package io.raftkv.client.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cases that ShedLock's own tests leave out. {@code ShedLockContractIT} runs those. */
final class RaftKvLockProviderTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  private final RaftKvClient client = store.client();
  private final RaftKvLockProvider provider = new RaftKvLockProvider(client);

  @AfterEach
  void close() {
    client.close();
    store.close();
  }

  private Optional<SimpleLock> lock(Duration atLeast) {
    return provider.lock(new LockConfiguration(Instant.now(), "job", ofHours(2), atLeast));
  }

  private boolean isLocked() {
    return client.get("shedlock/job").isPresent();
  }

  @Test
  void aHolderThatHasOutlastedItsLockLeavesThatOfTheNextOne() {
    SimpleLock unlocking = lock(ZERO).orElseThrow();
    store.advance(ofHours(3));
    SimpleLock shortening = lock(ofHours(1)).orElseThrow();
    store.advance(ofHours(3));
    SimpleLock extending = lock(ZERO).orElseThrow();
    store.advance(ofHours(3));
    assertTrue(lock(ZERO).isPresent());
    long revision = store.revision();

    unlocking.unlock();
    shortening.unlock();
    assertEquals(Optional.empty(), extending.extend(ofHours(1), ZERO));
    assertEquals(revision, store.revision());
  }

  @Test
  void aLostAnswerDoesNotMakeTheHolderTakeItsOwnLockForAnothers() {
    store.loseNextAnswers(1);
    lock(ZERO).orElseThrow().unlock();
    assertFalse(isLocked());
  }

  @Test
  void anInterruptedJobUnlocks() {
    SimpleLock held = lock(ZERO).orElseThrow();
    Thread.currentThread().interrupt();
    held.unlock();
    assertTrue(Thread.interrupted());
    assertFalse(isLocked());
  }

  @Test
  void aStoreThatCannotBeReachedIsNoTakenLock() {
    client.close();
    assertThrows(LockException.class, () -> lock(ZERO));
  }
}
