package io.raftkv.application.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Narrow watches of one connection, whose many changes are all in the heap. */
final class NarrowWatchesTest extends WatchLoopTestCase {
  private static final int KEYS = 5_000;

  private final Map<Recorder, Subscription> watches = new LinkedHashMap<>();

  NarrowWatchesTest() {
    super(
        new StateMachine(
            new Retention(1 << 20, 1 << 28, 1 << 29, 1 << 30),
            RequestLimits.STANDARD,
            new CountedBlocks(),
            ChangeListener.NONE));
  }

  @BeforeEach
  void fallBehind() {
    for (int i = 0; i < KEYS; i++) {
      apply(put("k%04d".formatted(i), "v"));
    }
    assertEquals(0, machine.history().cachedAfter());
    for (int i = 0; i < 20; i++) {
      Recorder one = new Recorder();
      WatchQuery query = query("k4%03d".formatted(i), 1, false);
      watches.put(one, new Subscription(query, WatchPermit.full(new ClientId("ann", 0)), one));
    }
    watches.values().forEach(loop::begin);
    run();
    assertFalse(disk.isEmpty(), "the watches share a read");
  }

  @Test
  void theyGetTheirChangesAndBecomeSyncedThoughAWriteComesDuringEachRead() {
    for (int reads = 0; !disk.isEmpty(); reads++) {
      assertTrue(reads < 20, "the watches chase the writes");
      apply(put("other", "v"));
      loop.dispatch();
      disk.remove().run();
      run();
    }
    int key = 4_000;
    for (var watch : watches.entrySet()) {
      assertEquals(List.of((key + 1) + " PUT k" + key++), watch.getKey().changes());
      assertEquals(Subscription.State.SYNCED, watch.getValue().state());
    }
  }

  @Test
  void aCompactionDuringTheReadEndsThem() {
    apply(new Command.Compact(3_000));
    while (!disk.isEmpty()) {
      disk.remove().run();
      run();
    }
    watches.keySet().forEach(one -> assertInstanceOf(WatchSignal.Compacted.class, one.last()));
  }
}
