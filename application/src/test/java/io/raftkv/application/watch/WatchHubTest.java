package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

/** Watches that open while the thread of the watches is busy. */
final class WatchHubTest extends WatchLoopTestCase {
  @Test
  void aWatchReportsWhatIsWrittenWhileItOpens() throws InterruptedException {
    Recorder watcher = new Recorder();
    try (ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor()) {
      CountDownLatch free = new CountDownLatch(1);
      occupy(thread, free);
      WatchHub hub =
          new WatchHub(
              machine,
              new ReadGate(ReadBarrier.ALONE),
              () -> true,
              thread,
              new WatchReads(thread),
              observer,
              () -> 0);
      apply(put("before", ""));
      var _ = hub.open(query("", 0, false), watcher);
      apply(put("meanwhile", ""));
      free.countDown();
    }
    assertEquals(new WatchSignal.Opened(1), watcher.delivered.getFirst());
    assertEquals(List.of("2 PUT meanwhile"), watcher.changes());
  }

  private static void occupy(ExecutorService thread, CountDownLatch free) {
    thread.execute(
        () -> {
          try {
            free.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }
}
