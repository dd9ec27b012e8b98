package io.raftkv.client.integration;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.HeldLock;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

final class RaftKvLockRegistryTest {
  private final FakeRaftKv store = FakeRaftKv.start();
  private final RaftKvClient client = store.client();
  private final RaftKvLockRegistry registry = new RaftKvLockRegistry(client);
  private final Lock lock = registry.obtain("a");
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    client.close();
    store.close();
  }

  private boolean isFree() {
    return client.lock("locks/a").contenders().isEmpty();
  }

  @Test
  void aThreadEntersAgainByAnyObjectOfTheKey() {
    assertTrue(lock.tryLock());
    assertTrue(registry.obtain("a").tryLock());
    lock.unlock();
    assertFalse(isFree());
    lock.unlock();
    assertTrue(isFree());
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void otherThreadsAndRegistriesAreKeptOut() {
    assertTrue(lock.tryLock());
    assertFalse(new RaftKvLockRegistry(client).obtain("a").tryLock());
    CompletableFuture.runAsync(
            () -> {
              assertFalse(lock.tryLock());
              assertThrows(IllegalMonitorStateException.class, lock::unlock);
              assertTrue(registry.held("a").isEmpty());
            },
            task -> new Thread(task).start())
        .join();
  }

  @Test
  void onlyTheInterruptibleMethodsYieldToAnInterrupt() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> lock.tryLock(1, HOURS));
    Thread.currentThread().interrupt();
    assertTrue(lock.tryLock());
    lock.unlock();
    assertTrue(Thread.interrupted());
    assertTrue(isFree());
  }

  @Test
  void aHolderLearnsThatItHasLostTheLock() throws Exception {
    assertTrue(lock.tryLock());
    HeldLock held = registry.held("a").orElseThrow();
    client.delete(held.key());
    assertEquals("lock_lost", held.lost().get(30, SECONDS).code());

    assertThrows(CannotAcquireLockException.class, lock::tryLock);
    assertThrows(ConcurrentModificationException.class, lock::unlock);
    assertTrue(lock.tryLock());
    assertTrue(registry.held("a").orElseThrow().token() > held.token());
  }

  @Test
  void theTypedRegistryRunsTasksAndTakesATimeToLive() throws InterruptedException {
    var typed = new RaftKvDistributedLockRegistry(client);
    long token = typed.executeLocked("a", () -> typed.held("a").orElseThrow().token());
    assertTrue(typed.obtain("a").tryLock(Duration.ZERO, Duration.ofSeconds(7)));
    assertTrue(typed.held("a").orElseThrow().token() > token);
    assertEquals(Duration.ofSeconds(7), typed.held("a").orElseThrow().lease().timeToLive());
    assertFalse(lock.tryLock());
  }

  @Test
  void repeatedAttemptsWriteNothingWhileTheHolderStays() throws InterruptedException {
    try (HeldLock other = client.lock("locks/a").acquire()) {
      assertFalse(lock.tryLock(5, TimeUnit.MILLISECONDS));
      long revision = store.revision();
      assertFalse(lock.tryLock(5, TimeUnit.MILLISECONDS));
      assertEquals(revision, store.revision());
      assertTrue(other.isHeld());
    }
    assertTrue(lock.tryLock(5, TimeUnit.MILLISECONDS));
  }

  @Test
  void aKeyNeedsTheSameTextInAllProcesses() {
    assertThrows(IllegalArgumentException.class, () -> registry.obtain(new Object()));
  }

  @Test
  void aLeaderIsRevokedWhenItLosesItsLockAndReleasesItAtTheEnd() throws InterruptedException {
    LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, new Leader());
    initiator.setHeartBeatMillis(10);
    initiator.setBusyWaitMillis(10);
    initiator.start();
    assertEquals("granted", events.poll(30, SECONDS));

    client.delete(client.lock("locks/a").contenders().get(0).key());
    assertEquals("revoked", events.poll(30, SECONDS));
    assertEquals("granted", events.poll(30, SECONDS));

    initiator.stop();
    assertEquals("revoked", events.poll(30, SECONDS));
    assertEquals(List.of(), client.lock("locks/a").contenders());
  }

  private final class Leader extends DefaultCandidate {
    Leader() {
      super("me", "a");
    }

    @Override
    public void onGranted(Context context) {
      events.add("granted");
    }

    @Override
    public void onRevoked(Context context) {
      events.add("revoked");
    }
  }
}
