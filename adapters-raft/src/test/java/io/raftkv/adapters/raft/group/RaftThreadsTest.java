package io.raftkv.adapters.raft.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class RaftThreadsTest {
  private static final Duration PERIOD = Duration.ofMillis(100);

  @Test
  void aShardsTaskShortensItsPauseToMeetTheOthers() throws InterruptedException {
    try (RaftThreads node = new RaftThreads();
        RaftThreads shard = node.share()) {
      CountDownLatch shortened = new CountDownLatch(1);
      AtomicLong last = new AtomicLong(System.nanoTime());
      shard.every(
          PERIOD,
          () -> {
            long now = System.nanoTime();
            if (now - last.getAndSet(now) < PERIOD.toNanos()) {
              shortened.countDown();
            }
          });
      shortened.await();
    }
  }

  @Test
  void closingAShardEndsOnlyItsTasks() throws InterruptedException {
    try (RaftThreads node = new RaftThreads();
        RaftThreads other = node.share()) {
      RaftThreads shard = node.share();
      AtomicInteger runs = new AtomicInteger();
      shard.every(
          PERIOD,
          () -> {
            runs.incrementAndGet();
            shard.close();
          });
      CountDownLatch otherRuns = new CountDownLatch(3);
      other.every(PERIOD, otherRuns::countDown);
      otherRuns.await();
      assertEquals(1, runs.get());
    }
  }
}
