package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the replaced classes of Ratis that spare an idle group threads and wake-ups. */
@Timeout(60)
final class IdleThreadsTest {
  @Test
  void theEvictionThreadEndsAndASignalStartsAnother() throws InterruptedException {
    BlockingQueue<Thread> runs = new LinkedBlockingQueue<>();
    try (AwaitToRun eviction =
        new AwaitToRun("log", () -> runs.add(Thread.currentThread())).start()) {
      eviction.signal();
      assertTrue(runs.take().join(Duration.ofSeconds(30)));
      runs.clear();
      eviction.signal();
      assertFalse(runs.take().isVirtual());
    }
  }

  @Test
  void aTimeoutKeepsNoThread() throws InterruptedException {
    BlockingQueue<Thread> runs = new LinkedBlockingQueue<>();
    TimeoutExecutor.getInstance()
        .onTimeout(TimeDuration.ZERO, () -> runs.add(Thread.currentThread()), _ -> {});
    assertEquals("raftkv-roles", runs.take().getName()); // that pool keeps no idle thread
  }

  @Test
  void pauseMonitorsShareAThreadThatNoHandlerBlocks() throws InterruptedException {
    CountDownLatch reported = new CountDownLatch(10);
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    JvmPauseMonitor.Builder builder =
        JvmPauseMonitor.newBuilder()
            .setName("n1")
            .setSleepDeviationThreshold(TimeDuration.ZERO) // each wake-up is a little late
            .setHandler(
                _ -> {
                  reported.countDown();
                  assertTrue(mayReturn.join());
                });
    List<JvmPauseMonitor> monitors = Stream.generate(builder::build).limit(10).toList();
    monitors.forEach(JvmPauseMonitor::start);
    try {
      reported.await();
      assertEquals(
          1,
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().startsWith("JvmPauseMonitor"))
              .count());
    } finally {
      mayReturn.complete(true);
      monitors.forEach(JvmPauseMonitor::stop);
    }
  }
}
