package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Test;

/** Ratis's log closes its cache eviction while it holds the lock that the eviction needs. */
final class CacheEvictionTest {
  @Test
  void closingLogDoesNotWaitForItsEviction() throws InterruptedException {
    ReentrantLock lock = new ReentrantLock();
    CountDownLatch evicted = new CountDownLatch(1);
    AwaitToRun eviction =
        new AwaitToRun(
                "log",
                () -> {
                  lock.lock();
                  try {
                    evicted.countDown();
                  } finally {
                    lock.unlock();
                  }
                })
            .start();
    lock.lock();
    try {
      eviction.signal();
      while (!lock.hasQueuedThreads()) {
        Thread.onSpinWait();
      }
      eviction.close();
    } finally {
      lock.unlock();
    }
    assertTrue(evicted.await(30, TimeUnit.SECONDS), "the eviction ends once it has the lock");
  }

  @Test
  void oneSignalEvictsMoreSegmentsThanItsCauseAdds() throws InterruptedException {
    CountDownLatch cached = new CountDownLatch(4);
    try (AwaitToRun eviction = new AwaitToRun("log", cached::countDown).start()) {
      eviction.signal();
      assertTrue(cached.await(30, TimeUnit.SECONDS));
    }
  }
}
