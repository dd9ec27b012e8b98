package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which signals a watcher gets, and when. */
final class WatchLoopTest extends WatchLoopTestCase {
  @Test
  void reportsOnlyLaterChangesOfItsKeys() {
    apply(put("a/1", "x"));
    Recorder watcher = new Recorder();
    begin(query("a/", 0, false), watcher);
    apply(put("a/1", "y"), put("b/1", "y"));
    apply(new Command.Batch(List.of(put("a/2", "z"), put("b/2", "z"), delete("a/1"))));
    apply(new Command.SetDeadline(Key.of("a/2"), 99));
    apply(new Command.Expire(List.of(new Command.ExpiredKey(Key.of("a/2"), 5))));
    run();
    assertEquals(new WatchSignal.Opened(1), watcher.delivered.getFirst());
    assertEquals(
        List.of("2 PUT a/1", "4 PUT a/2", "4 DELETE a/1", "5 TTL a/2", "6 EXPIRE a/2"),
        watcher.changes());
    assertEquals(5, watcher.delivered.size(), "each revision is one signal");
  }

  @Test
  void watchersLearnThatATurnHasEnded() {
    Recorder watcher = new Recorder();
    begin(query("a/", 0, false), watcher);
    Recorder other = new Recorder();
    begin(query("b/", 0, false), other);
    loop.endTurn();
    apply(put("a/1", "x"), put("a/2", "x"));
    run();
    assertEquals(2, watcher.pauses, "both revisions came in one turn");
    loop.endTurn();
    loop.endTurn();
    assertEquals(2, watcher.pauses);
    assertEquals(1, other.pauses, "a watcher without signals is left alone");
  }

  @Test
  void reportsOnlyTheRequestedKindsOfChanges() {
    Recorder watcher = new Recorder();
    WatchQuery deletes =
        new WatchQuery(
            KeyRange.ALL, Set.of(KeyChange.Kind.DELETE), 0, 0, false, Duration.ofSeconds(1));
    begin(deletes, watcher);
    apply(put("a", "x"), delete("a"), new Command.Batch(List.of(put("b", ""), delete("c"))));
    run();
    assertEquals(List.of("2 DELETE a"), watcher.changes().subList(0, 1));
    assertFalse(watcher.changes().toString().contains("PUT"));
  }

  @Test
  void startsFromARevisionThatIsStillKept() {
    for (int i = 1; i <= 100; i++) {
      apply(put("k" + i, "v"));
    }
    Recorder kept = new Recorder();
    begin(query("", 51, false), kept);
    assertEquals(50, kept.changes().size());
    assertEquals("51 PUT k51", kept.changes().getFirst());
    Recorder gone = new Recorder();
    begin(query("", 50, false), gone);
    assertEquals(List.of(new WatchSignal.Compacted(50, 51)), gone.delivered);
    Recorder future = new Recorder();
    begin(query("", 103, false), future);
    apply(put("a", ""), put("b", ""), put("c", ""), put("d", ""));
    run();
    assertEquals(List.of("103 PUT c", "104 PUT d"), future.changes());
  }

  @Test
  void progressNeverGoesBackBehindTheStart() {
    apply(put("a", ""));
    Recorder future = new Recorder();
    Subscription watch = begin(query("", 4, false), future);
    loop.requestProgress(List.of(watch));
    apply(put("a", ""));
    run();
    loop.tick(null);
    assertEquals(List.of(new WatchSignal.Opened(3)), future.delivered);
    apply(put("a", ""));
    run();
    loop.tick(null);
    assertEquals(new WatchSignal.Progress(3), future.last());
  }

  /**
   * The client has seen later revisions of the old store than the backup contains. Without an error
   * it would wait forever.
   */
  @Test
  void endsWatchesFromBeforeARestore() {
    apply(put("a", "x"));
    AppliedState empty = new StateMachine(new Retention(5, 1 << 20), ChangeListener.NONE).view();
    machine.install(machine.loader(), new AppliedState(0, 1, 1, 0, 1, empty.hash()).asRestored());
    Recorder waiting = new Recorder();
    begin(query("", 500, false), waiting);
    apply(put("b", "x"));
    run();
    long next = machine.view().revision();
    assertEquals(new WatchSignal.Compacted(500, next), waiting.last());
    Recorder resumed = new Recorder();
    begin(query("", 500, false), resumed);
    assertEquals(List.of(new WatchSignal.Compacted(500, next)), resumed.delivered);
    Recorder anew = new Recorder();
    begin(query("", next, false), anew);
    assertEquals(List.of(next + " PUT b"), anew.changes());
  }

  @Test
  void resumesInTheMiddleOfARevision() {
    apply(new Command.Batch(List.of(put("a", ""), put("x", ""), put("b", ""))), put("c", ""));
    Recorder watcher = new Recorder();
    begin(new WatchQuery(KeyRange.ALL, Set.of(), 1, 2, false, Duration.ofSeconds(1)), watcher);
    assertEquals(List.of("1 PUT b", "2 PUT c"), watcher.changes());
  }

  @Test
  void aSlowWatcherCatchesUpFromHistoryUntilThatIsGone() {
    Recorder slow = new Recorder();
    Recorder fast = new Recorder();
    Subscription watch = begin(query("", 0, false), slow);
    begin(query("", 0, false), fast);
    apply(put("a", "1"));
    run();
    slow.ready = false;
    for (int i = 2; i <= 40; i++) {
      apply(put("a", "" + i));
      run();
    }
    assertEquals(1, slow.changes().size());
    assertEquals(Subscription.State.BEHIND, watch.state());
    slow.ready = true;
    loop.resume(watch);
    run();
    assertEquals(fast.changes(), slow.changes());
    assertEquals(Subscription.State.SYNCED, watch.state());

    slow.ready = false;
    for (int i = 41; i <= 141; i++) {
      apply(put("a", "" + i));
      run();
    }
    loop.tick(null);
    assertEquals(new WatchSignal.Compacted(41, 92), slow.last());
    assertEquals(141, fast.changes().size());
    assertEquals(1, loop.count());
  }

  @Test
  void aWatcherThatBecomesReadyAtOnceIsNotForgotten() {
    Recorder watcher =
        new Recorder() {
          private int asked;

          @Override
          public boolean isReady() {
            return asked++ != 1; // the transport drains just after it was asked
          }
        };
    begin(query("", 0, false), watcher);
    apply(put("a", ""));
    run();
    apply(put("b", ""));
    run();
    assertEquals(List.of("1 PUT a", "2 PUT b"), watcher.changes());
  }

  @Test
  void reportsInitialKeysAndThenChanges() {
    for (int i = 0; i < 600; i++) {
      apply(put("k%03d".formatted(i), "v"));
    }
    Recorder watcher = new Recorder();
    watcher.ready = false;
    Subscription watch = begin(query("k", 0, true), watcher);
    apply(put("k000", "w"), delete("k001"));
    run();
    watcher.ready = true;
    loop.resume(watch);
    run();
    List<KeyEntry> initial = new ArrayList<>();
    int parts = 0;
    for (WatchSignal signal : watcher.delivered) {
      if (signal instanceof WatchSignal.Initial(long revision, List<KeyEntry> part, boolean last)) {
        assertEquals(600, revision);
        initial.addAll(part);
        parts++;
        assertEquals(initial.size() == 600, last);
      }
    }
    assertEquals(600, initial.size());
    assertTrue(parts > 1);
    assertEquals(Value.of("v"), initial.getFirst().versioned().value());
    assertEquals(List.of("601 PUT k000", "602 DELETE k001"), watcher.changes());
  }

  @Test
  void endsTheWatchWhenItsInitialKeysAreGone() {
    for (int i = 0; i < 600; i++) {
      apply(put("k%03d".formatted(i), "v"));
    }
    Recorder watcher = new Recorder();
    watcher.ready = false;
    Subscription watch = begin(query("k", 0, true), watcher);
    for (int i = 0; i < 100; i++) {
      apply(put("k000", "w" + i));
    }
    watcher.ready = true;
    loop.resume(watch);
    run();
    disk.remove().run();
    run();
    assertEquals(0, assertInstanceOf(WatchSignal.Compacted.class, watcher.last()).resumeRevision());
  }

  @Test
  void reportsProgressWhileNothingChanges() {
    Recorder watcher = new Recorder();
    begin(query("a/", 0, false), watcher);
    apply(put("b", ""), put("b", ""));
    run();
    nanos = Duration.ofSeconds(9).toNanos();
    loop.tick(null);
    assertEquals(1, watcher.delivered.size());
    nanos = Duration.ofSeconds(11).toNanos();
    loop.cutOff(true);
    loop.tick(null);
    assertEquals(1, watcher.delivered.size(), "a node without a leader may lack changes");
    loop.cutOff(false);
    loop.tick(null);
    assertEquals(new WatchSignal.Progress(2), watcher.last());
    loop.tick(null);
    assertEquals(2, watcher.delivered.size());
  }

  @Test
  void reportsOnlyPermittedKeysAndEndsOnceDenied() {
    List<KeyRange> seen = new ArrayList<>(List.of(KeyRange.prefix(new byte[] {'a'})));
    boolean[] changed = {false};
    WatchPermit permit =
        new WatchPermit() {
          @Override
          public boolean isCurrent() {
            return !changed[0];
          }

          @Override
          public Verdict authorize(KeyRange asked) {
            changed[0] = false;
            return seen.isEmpty()
                ? new Verdict.Denied(Denial.USER_DISABLED)
                : new Verdict.Visible(List.copyOf(seen));
          }
        };
    Recorder watcher = new Recorder();
    begin(query("", 0, false), permit, watcher);
    apply(put("a", ""), put("b", ""));
    run();
    assertEquals(List.of("1 PUT a"), watcher.changes());
    seen.set(0, KeyRange.prefix(new byte[] {'b'}));
    changed[0] = true;
    apply(put("a", ""), put("b", ""));
    run();
    loop.tick(null);
    apply(put("a", ""), put("b", ""));
    run();
    assertEquals("6 PUT b", watcher.changes().getLast());
    assertFalse(watcher.changes().contains("3 PUT a"));
    seen.clear();
    changed[0] = true;
    apply(put("b", ""));
    run();
    assertEquals(new WatchSignal.Denied(Denial.USER_DISABLED), watcher.last());
    assertEquals(0, loop.count());
  }

  @Test
  void endsAllWatchesWhenTheNodeStopsServing() {
    Recorder watcher = new Recorder();
    begin(query("", 0, false), watcher);
    loop.tick(Refusal.DIVERGED);
    assertEquals(new WatchSignal.Refused(Refusal.DIVERGED), watcher.last());
  }

  @Test
  void saysSoIfTheNextWritesDropTheRestOfALargeRevision() {
    for (int i = 0; i < 3_000; i++) {
      apply(put("k" + i, "x".repeat(500)));
    }
    Recorder watcher = new Recorder();
    begin(query("", 0, false), watcher);
    apply(new Command.DeleteRange(List.of(KeyRange.ALL), 3_000, Long.MAX_VALUE, true, 0));
    loop.dispatch();
    apply(put("a", ""), put("b", ""));
    assertEquals(3_001, machine.history().floor());
    run();
    assertInstanceOf(WatchSignal.Compacted.class, watcher.last());
  }
}
