package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The part of {@link ClientContract} about locks and elections. */
abstract class LockContract {
  /** Returns a client of a new, empty store. */
  abstract RaftKvClient client();

  @Test
  void oneHolderAtATimeInTheOrderOfTheQueue() throws Exception {
    RaftKvClient client = client();
    Lock lock = client.lock("jobs/nightly");
    HeldLock first = lock.acquire();
    assertTrue(first.isHeld());
    assertEquals(Optional.empty(), lock.tryAcquire(Duration.ZERO));
    assertEquals(1, lock.contenders().size(), "who gave up has left no key");
    CompletableFuture<HeldLock> second = CompletableFuture.supplyAsync(lock::acquire);
    Polling.await(() -> lock.contenders().size() == 2, "a waiter");
    CompletableFuture<HeldLock> third = CompletableFuture.supplyAsync(lock::acquire);
    Polling.await(() -> lock.contenders().size() == 3, "another waiter");
    List<Contender> queue = lock.contenders();
    first.close();
    HeldLock next = second.get(20, TimeUnit.SECONDS);
    assertEquals(queue.get(1).token(), next.token());
    assertTrue(next.token() > first.token());
    assertFalse(third.isDone());
    next.close();
    try (HeldLock last = third.get(20, TimeUnit.SECONDS)) {
      assertEquals(queue.get(2).token(), last.token());
    }
    assertEquals(List.of(), lock.contenders());
  }

  @Test
  void anEarlierHolderChangesNothing() {
    RaftKvClient client = client();
    Lock lock = client.lock("a");
    HeldLock earlier = lock.acquire();
    assertTrue(write(client, earlier, "1"));
    client.leases().revoke(earlier.lease().id());
    try (HeldLock later = lock.acquire()) {
      assertTrue(write(client, later, "2"));
      assertFalse(write(client, earlier, "3"));
    }
    assertEquals("2", client.get("report").orElseThrow().utf8());
    earlier.close();
  }

  private static boolean write(RaftKvClient client, HeldLock lock, String value) {
    return client
        .txn(Transaction.when(lock.stillHeld()).then(Operation.put("report", value)))
        .succeeded();
  }

  @Test
  void anElectionShowsItsLeader() {
    RaftKvClient client = client();
    LeaderElection election = client.election("primary");
    assertEquals(Optional.empty(), election.leader());
    HeldLock ended;
    try (HeldLock leadership = election.campaign("n1:8080")) {
      Contender leader = election.leader().orElseThrow();
      assertEquals("n1:8080", leader.value().utf8());
      assertEquals(leadership.token(), leader.token());
      assertEquals(Optional.of(leader), election.awaitChange(Optional.of(leader), Duration.ZERO));
      election.proclaim(leadership, "n1:9090");
      Contender changed =
          election.awaitChange(Optional.of(leader), Duration.ofSeconds(20)).orElseThrow();
      assertEquals("n1:9090", changed.value().utf8());
      assertEquals(leader.token(), changed.token());
      ended = leadership;
    }
    RaftKvException lost =
        assertThrows(RaftKvException.class, () -> election.proclaim(ended, "late"));
    assertEquals("lock_lost", lost.code());
  }
}
