package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors in the callbacks of one watch, and in the loop itself. */
final class WatchErrorsTest extends WatchLoopTestCase {
  /** A watcher with its permit. The test can make one of their methods throw. */
  private static final class Fragile extends Recorder implements WatchPermit {
    private String broken = "";

    private void call(String method) {
      if (method.equals(broken)) {
        throw new IllegalStateException(method + " is broken");
      }
    }

    @Override
    public boolean isReady() {
      call("isReady");
      return true;
    }

    @Override
    public void next(WatchSignal signal) {
      if (!(signal instanceof WatchSignal.Ended)) {
        call("next");
      }
      super.next(signal);
    }

    @Override
    public void pause() {
      call("pause");
    }

    @Override
    public boolean isCurrent() {
      call("isCurrent");
      return true;
    }

    @Override
    public Verdict authorize(KeyRange asked) {
      call("judge");
      return new Verdict.Visible(List.of(asked));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"isReady", "next", "pause", "isCurrent", "judge"})
  void aWatchWithAFailingCallbackEndsAndTheOthersContinue(String broken) {
    Recorder before = new Recorder();
    begin(query("", 0, false), before);
    Fragile fragile = new Fragile();
    begin(query("", 0, false), fragile, fragile);
    Recorder after = new Recorder();
    begin(query("", 0, false), after);
    fragile.broken = broken;
    apply(put("a", ""), new Command.Batch(List.of(put("b", ""), put("c", ""))));
    run();
    loop.endTurn();
    loop.tick(null);
    List<String> all = List.of("1 PUT a", "2 PUT b", "2 PUT c");
    assertEquals(all, before.changes());
    assertEquals(all, after.changes());
    assertEquals(new WatchSignal.Failed(), fragile.last());
    assertEquals(2, loop.count());
    assertEquals(1, failures.size());
    assertEquals(broken + " is broken", failures.getFirst().getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"isReady", "next", "isCurrent", "judge"})
  void aWatchThatFailsWhileOpeningIsToldSo(String broken) {
    Fragile fragile = new Fragile();
    fragile.broken = broken;
    begin(query("", 0, false), fragile, fragile);
    apply(put("a", ""));
    run();
    assertEquals(new WatchSignal.Failed(), fragile.last());
    assertEquals(0, loop.count());
  }

  /** The clock stands for anything in the loop that can fail outside of a single watch. */
  @Test
  void anErrorOfTheLoopEndsAllWatchesButNotTheLoop() throws InterruptedException {
    BlockingQueue<WatchSignal> delivered = new LinkedBlockingQueue<>();
    try (ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor()) {
      int[] calls = {0};
      WatchHub hub =
          new WatchHub(
              machine,
              new ReadGate(ReadBarrier.ALONE),
              () -> true,
              thread,
              new WatchReads(thread),
              observer,
              () -> {
                if (++calls[0] == 3) { // after the start, and the signal that the watch is open
                  throw new IllegalStateException("the clock is broken");
                }
                return 0;
              });
      hub.start();
      var _ = hub.open(query("", 0, false), watcher(delivered));
      assertEquals(new WatchSignal.Opened(0), delivered.poll(10, TimeUnit.SECONDS));
      assertEquals(new WatchSignal.Failed(), delivered.poll(10, TimeUnit.SECONDS));
      var _ = hub.open(query("", 0, false), watcher(delivered));
      assertEquals(new WatchSignal.Opened(0), delivered.poll(10, TimeUnit.SECONDS));
      hub.stop();
    }
    assertEquals(1, failures.size());
  }

  private static Recorder watcher(BlockingQueue<WatchSignal> signals) {
    return new Recorder() {
      @Override
      public void next(WatchSignal signal) {
        signals.add(signal);
      }
    };
  }
}
