package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.watch.WatchSignal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes for many watches wait for each other, and nothing overtakes them. */
final class DeliveryBatcherTest extends WatchLoopTestCase {
  private final Recorder watcher = new Recorder();
  private final Subscription watch = begin(query("", 0, false), watcher);

  /** Begins a delay, in which the second revision waits. */
  @BeforeEach
  void delay() {
    for (int i = 1; i < DeliveryBatcher.MANY_WATCHES; i++) {
      var _ = begin(query("many", 0, false), new Recorder());
    }
    publish("many", "");
    publish("many", "");
    assertEquals(List.of("1 PUT many"), watcher.changes());
  }

  private void publish(String key, String value) {
    apply(put(key, value));
    loop.dispatchBatched();
    loop.endTurn();
  }

  @Test
  void waitingChangesComeInOneTurnAndAQuietDelayIsTheLast() {
    publish("many", "");
    int pauses = watcher.pauses;
    timers.remove().run();
    loop.endTurn();
    assertEquals(3, watcher.changes().size());
    assertEquals(pauses + 1, watcher.pauses);
    timers.remove().run();
    assertTrue(timers.isEmpty());
    publish("many", "");
    assertEquals(4, watcher.changes().size());
  }

  @Test
  void aChangeForFewWatchesNeitherWaitsNorOvertakes() {
    publish("lock", "");
    assertEquals(List.of("1 PUT many", "2 PUT many", "3 PUT lock"), watcher.changes());
  }

  @Test
  void progressFollowsTheWaitingChanges() {
    loop.requestProgress(List.of(watch));
    assertEquals(2, watcher.changes().size());
    assertEquals(new WatchSignal.Progress(2), watcher.last());
  }

  @Test
  void theEndFollowsTheWaitingChanges() {
    loop.endAll(new WatchSignal.Failed());
    assertEquals(2, watcher.changes().size());
    assertEquals(new WatchSignal.Failed(), watcher.last());
  }

  @Test
  void aCancelledWatchGetsNoMore() {
    loop.cancel(watch);
    timers.remove().run();
    assertEquals(1, watcher.changes().size());
  }

  @Test
  void aWatchThatIsNotReadyContinuesFromHistory() {
    watcher.ready = false;
    timers.remove().run();
    publish("many", "");
    watcher.ready = true;
    loop.ready(watch);
    run();
    assertEquals(List.of("1 PUT many", "2 PUT many", "3 PUT many"), watcher.changes());
  }

  @Test
  void largeChangesDoNotWait() {
    publish("many", "x".repeat(DeliveryBatcher.BYTES_MAX));
    assertEquals(3, watcher.changes().size());
  }

  @Test
  void waitingChangesOutliveTheHistory() {
    while (machine.history().floor() < 2) {
      publish("many", "");
    }
    timers.remove().run();
    assertEquals(index, watcher.changes().size());
  }
}
