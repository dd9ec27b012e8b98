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
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches whose changes have left the heap. */
final class WatchBlocksTest extends WatchLoopTestCase {
  private static final int KEYS = 3_000;

  private final CountedBlocks blocks;
  private final List<String> written = new ArrayList<>();
  private final Recorder watcher = new Recorder();

  WatchBlocksTest() {
    CountedBlocks store = new CountedBlocks();
    super(
        new StateMachine(
            new Retention(1 << 20, 64 << 10, 1 << 20, 1 << 30),
            RequestLimits.STANDARD,
            store,
            ChangeListener.NONE));
    blocks = store;
  }

  private void writeAll() {
    for (int i = 0; i < KEYS; i++) {
      String key = "k%04d".formatted(i);
      apply(put(key, "v"));
      written.add(machine.view().revision() + " PUT " + key);
    }
  }

  private void deleteAll() {
    apply(new Command.DeleteRange(List.of(KeyRange.ALL), KEYS, Long.MAX_VALUE, true, 0));
    for (int i = 0; i < KEYS; i++) {
      written.add("%d DELETE k%04d".formatted(machine.view().revision(), i));
    }
  }

  private void finishReads() {
    run();
    while (!disk.isEmpty() || !timers.isEmpty()) {
      assertTrue(disk.size() <= WatchReads.READS_MAX);
      (disk.isEmpty() ? timers : disk).remove().run();
      int before = blocks.reads;
      run();
      assertEquals(before, blocks.reads, "the thread of the watches has read a block");
      assertTrue(reads.bytes() <= WatchReads.BYTES_MAX);
    }
  }

  private Recorder watchFrom(String prefix, long revision) {
    Recorder recorder = new Recorder();
    begin(query(prefix, revision, false), recorder);
    finishReads();
    return recorder;
  }

  @Test
  void aWatchFromThePastAndOneThatTheHeapHasPassedGetEverything() {
    Subscription live = begin(query("", 0, false), watcher);
    writeAll();
    deleteAll();
    writeAll();
    assertTrue(machine.history().cachedAfter() > KEYS + 1);
    assertEquals(written, watchFrom("", 1).changes());
    assertEquals(written, watcher.changes());
    assertEquals(Subscription.State.SYNCED, live.state());
    assertEquals(0, reads.bytes());
  }

  @Test
  void aNarrowWatchReadsOnlyItsBlocksAndLearnsWhereARevisionEnds() {
    writeAll();
    deleteAll();
    writeAll();
    Recorder narrow = watchFrom("k1500", 1);
    assertEquals(
        List.of("1501 PUT k1500", "3001 DELETE k1500", "4502 PUT k1500"), narrow.changes());
    assertEquals(3, blocks.reads);
    WatchSignal.Changed end = (WatchSignal.Changed) narrow.delivered.get(3);
    assertEquals(3001, end.of().revision());
    assertFalse(end.hasMore());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1024, 2999, KEYS, 999_999})
  void resumesWithinALargeRevision(int delivered) {
    writeAll();
    deleteAll();
    writeAll();
    begin(
        new WatchQuery(KeyRange.ALL, Set.of(), KEYS + 1, delivered, false, Duration.ZERO), watcher);
    finishReads();
    assertEquals(written.subList(KEYS + Math.min(delivered, KEYS), 3 * KEYS), watcher.changes());
  }

  @Test
  void aLiveWatchFinishesALargeRevisionFromBlocks() {
    writeAll();
    written.clear();
    begin(query("", 0, false), watcher);
    deleteAll();
    loop.dispatch();
    assertEquals(HistoryRecord.PIECE_CHANGES, watcher.changes().size());
    writeAll();
    finishReads();
    assertEquals(written, watcher.changes());
  }

  @Test
  void stalledWatchesShareBoundedMemoryAndLoseNothing() {
    writeAll();
    Map<Recorder, Subscription> stalled = new LinkedHashMap<>();
    for (int i = 0; i < 400; i++) {
      Recorder one = new Recorder();
      KeyRange own = new KeyRange(null, true, Key.of("z" + i), false); // equal watches would share
      WatchQuery query = new WatchQuery(own, Set.of(), 1, 0, false, Duration.ofHours(1));
      stalled.put(one, begin(query, WatchPermit.full(new ClientId("ann", i)), one));
      one.ready = false;
      finishReads();
    }
    assertEquals(written, watchFrom("", 1).changes());
    assertTrue(reads.bytes() > WatchReads.BYTES_MAX / 2);
    stalled.values().stream().skip(1).forEach(loop::cancel);
    assertEquals(0, reads.bytes(), "the oldest result has made room");
    Recorder first = stalled.keySet().iterator().next();
    first.ready = true;
    stalled.values().forEach(loop::ready);
    finishReads();
    assertEquals(written, first.changes());
  }

  @Test
  void damageEndsOnlyTheWatchesThatNeedTheBlock() {
    writeAll();
    blocks.damagedRevision = 1_000;
    Recorder all = watchFrom("", 1);
    WatchSignal.Damaged damaged = assertInstanceOf(WatchSignal.Damaged.class, all.last());
    assertEquals(written.subList(0, (int) damaged.firstRevision() - 1), all.changes());
    assertEquals(
        written.subList((int) damaged.lastRevision(), KEYS),
        watchFrom("", damaged.lastRevision() + 1).changes());
    assertEquals(written.subList(2_000, KEYS), watchFrom("k2", 1).changes());
  }

  @Test
  void aCompactionEndsAWatchAlthoughTheBlocksStay() {
    writeAll();
    begin(query("", 1, false), watcher);
    apply(new Command.Compact(2_000));
    finishReads();
    assertEquals(
        List.of(new WatchSignal.Opened(0), new WatchSignal.Compacted(1, 2_000)), watcher.delivered);
  }

  @Test
  void whatWasReadAheadIsNotShownAfterItsRightsAreGone() {
    writeAll();
    List<KeyRange> visible = new ArrayList<>(List.of(KeyRange.ALL));
    WatchPermit permit =
        new WatchPermit() {
          @Override
          public boolean isCurrent() {
            return false;
          }

          @Override
          public Verdict authorize(KeyRange asked) {
            return new Verdict.Visible(visible);
          }
        };
    begin(query("", 1, false), permit, watcher);
    visible.set(0, KeyRange.of(Key.of("k0007")));
    finishReads();
    assertEquals(List.of("8 PUT k0007"), watcher.changes());
  }

  @Test
  void initialKeysComeFromTheHistoryOnceTheKeySpaceLacksThem() {
    writeAll();
    watcher.ready = false;
    Subscription watch = begin(query("", 0, true), watcher);
    writeAll();
    assertTrue(machine.keySpace().floor() > KEYS);
    watcher.ready = true;
    loop.ready(watch);
    finishReads();
    List<String> seen = new ArrayList<>();
    for (WatchSignal signal : watcher.delivered) {
      if (signal instanceof WatchSignal.Initial part) {
        part.entries()
            .forEach(one -> seen.add(one.versioned().modRevision() + " PUT " + one.key().utf8()));
      }
    }
    seen.addAll(watcher.changes());
    assertEquals(written, seen);
  }

  private Recorder beginAs(String user, int port, String prefix, long revision) {
    Recorder recorder = new Recorder();
    begin(query(prefix, revision, false), WatchPermit.full(new ClientId(user, port)), recorder);
    return recorder;
  }

  @Test
  void aQuietClientsReadsPassThoseOfAFlood() {
    writeAll();
    for (int port = 0; port < 500; port++) {
      var _ = beginAs("greedy", port, "", 1);
    }
    Recorder quiet = beginAs("quiet", 0, "k0007", 1);
    for (int i = 0; i < WatchReads.READS_MAX + 2; i++) {
      disk.remove().run();
      run();
    }
    assertEquals(List.of("8 PUT k0007"), quiet.changes());
  }

  @Test
  void theReadsOfCancelledWatchesAreDropped() {
    writeAll();
    Stream.generate(() -> begin(query("", 1, false), watcher))
        .limit(500)
        .toList()
        .forEach(loop::cancel);
    disk.remove().run(); // a connection has one read at a time
    run();
    assertTrue(disk.isEmpty());
    assertEquals(0, reads.bytes());
  }

  @Test
  void watchesOfAConnectionShareBlocksAndEachGetsItsOwnChanges() {
    writeAll();
    deleteAll();
    writeAll();
    Map<Recorder, List<String>> expected = new LinkedHashMap<>();
    int alone = 0;
    for (boolean isAlone : List.of(true, false)) {
      alone = blocks.reads;
      for (int i = 0; i < 200; i++) {
        String prefix = "k%03d".formatted(i * 7 % 300);
        int skipped = i * 131 % KEYS;
        expected.put(
            beginAs("ann", isAlone ? i : 0, prefix, skipped + 1L),
            written.stream().skip(skipped).filter(one -> one.contains(prefix)).toList());
        if (isAlone) {
          finishReads();
        }
      }
      finishReads();
    }
    expected.forEach((recorder, changes) -> assertEquals(changes, recorder.changes()));
    assertTrue(blocks.reads - alone < alone, blocks.reads + " reads, of them alone " + alone);
  }

  @Test
  void aFleetOfWatchesOnOneConnectionReadsEachBlockAboutOnce() {
    writeAll();
    writeAll();
    var _ = watchFrom("", 1);
    int alone = blocks.reads;
    for (int i = 0; i < 300; i++) {
      var _ = beginAs("ann", 0, "k%03d".formatted(i), 1);
    }
    finishReads();
    assertTrue(blocks.reads - alone <= alone * 3 / 2, blocks.reads + " reads, alone " + alone);
  }

  @Test
  void aFleetOfConnectionsSharesItsReads() {
    writeAll();
    var _ = watchFrom("", 1);
    int alone = blocks.reads;
    Map<Recorder, String> fleet = new LinkedHashMap<>();
    for (int port = 0; port < 60; port++) {
      String prefix = port % 2 == 0 ? "" : "k" + port % 3;
      fleet.put(beginAs("ann", port, prefix, 1), prefix);
    }
    finishReads();
    fleet.forEach(
        (one, prefix) ->
            assertEquals(
                written.stream().filter(line -> line.contains(prefix)).toList(), one.changes()));
    assertTrue(blocks.reads - alone < 10 * alone, blocks.reads + " reads, alone " + alone);
  }

  /** Opens equal watches from the first revision. The first one has a read of its own. */
  private Map<Recorder, Subscription> beginFleet(int watches) {
    Map<Recorder, Subscription> fleet = new LinkedHashMap<>();
    for (int i = 0; i < watches; i++) {
      Recorder one = new Recorder();
      fleet.put(one, begin(query("k0", 1, false), one));
    }
    return fleet;
  }

  private void finishOneRead() {
    disk.remove().run();
    run();
  }

  @Test
  void equalWatchesShareTheMemoryOfAReadUntilTheLastHasTakenIt() {
    writeAll();
    Map<Recorder, Subscription> fleet = beginFleet(500);
    finishOneRead();
    fleet.keySet().forEach(one -> one.ready = false);
    finishOneRead();
    long held = reads.bytes();
    assertTrue(held > 0 && held < 64 << 10, held + " bytes");

    fleet.values().stream().limit(499).forEach(loop::cancel);
    assertEquals(held, reads.bytes());
    fleet.values().forEach(loop::cancel);
    assertEquals(0, reads.bytes());
  }

  @Test
  void equalWatchesThatTakeTheirStepsOneAfterTheOtherStayTogether() {
    writeAll();
    Map<Recorder, Subscription> fleet = beginFleet(50);
    int readsDone = 0;
    for (; !disk.isEmpty(); readsDone++) {
      fleet.keySet().forEach(one -> one.ready = false);
      finishOneRead();
      fleet.forEach(
          (one, watch) -> {
            one.ready = true;
            loop.ready(watch);
            run();
          });
    }
    fleet.keySet().forEach(one -> assertEquals(written.subList(0, 1_000), one.changes()));
    assertTrue(readsDone < 30, readsDone + " reads");
  }

  @Test
  void stalledWatchesHoldUpTheOthersOfTheirConnectionOnlyOnce() {
    writeAll();
    List<Recorder> fleet = List.copyOf(beginFleet(20).keySet());
    for (int start = 1; start < 900; start += 150) {
      Recorder stalled = new Recorder();
      begin(query("k0", start, false), stalled);
      stalled.ready = false;
    }
    int periods = 0;
    while (!disk.isEmpty() || !timers.isEmpty()) {
      periods += disk.isEmpty() && fleet.get(1).changes().size() < 1_000 ? 1 : 0;
      (disk.isEmpty() ? timers : disk).remove().run();
      run();
    }
    assertEquals(written.subList(0, 1_000), fleet.get(1).changes());
    assertEquals(2, periods, "one in which the others get on, and one in which none does");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void equalWatchesWithRandomStartsAndKindsGetExactlyTheirChanges(int seed) {
    Random random = new Random(seed);
    writeAll();
    deleteAll();
    writeAll();
    Map<Recorder, List<String>> expected = new LinkedHashMap<>();
    for (int i = 0; i < 30; i++) {
      int skipped = random.nextInt(written.size());
      String first = written.get(skipped);
      long start = Long.parseLong(first, 0, first.indexOf(' '), 10);
      int delivered = first.contains("DELETE") ? skipped - KEYS : 0;
      Set<KeyChange.Kind> kinds = i % 3 == 0 ? Set.of(KeyChange.Kind.DELETE) : Set.of();
      Recorder one = new Recorder();
      begin(new WatchQuery(KeyRange.ALL, kinds, start, delivered, false, Duration.ofHours(1)), one);
      expected.put(
          one,
          written.stream()
              .skip(skipped)
              .filter(line -> kinds.isEmpty() || line.contains("DELETE"))
              .toList());
    }
    finishReads();
    expected.forEach((recorder, changes) -> assertEquals(changes, recorder.changes()));
    assertEquals(0, reads.bytes());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void watchesWithRandomRangesStartsAndPausesGetExactlyTheirChanges(int seed) {
    Random random = new Random(seed);
    writeAll();
    deleteAll();
    writeAll();
    Map<Recorder, Subscription> watches = new LinkedHashMap<>();
    Map<Recorder, Predicate<String>> shown = new LinkedHashMap<>();
    for (int i = 0; i < 150; i++) {
      String prefix = "k%04d".formatted(random.nextInt(KEYS)).substring(0, random.nextInt(2, 6));
      long start = random.nextInt(1, 2 * KEYS);
      Recorder one = new Recorder();
      WatchPermit permit = WatchPermit.full(new ClientId("ann", i % 2));
      watches.put(one, begin(query(prefix, start, false), permit, one));
      shown.put(
          one,
          line -> line.contains(prefix) && Long.parseLong(line, 0, line.indexOf(' '), 10) >= start);
      one.ready = random.nextInt(4) > 0;
      if (random.nextInt(8) == 0 && !disk.isEmpty()) {
        disk.remove().run();
        run();
      }
    }
    finishReads();
    deleteAll();
    loop.dispatch();
    watches.forEach(
        (one, watch) -> {
          one.ready = true;
          loop.ready(watch);
        });
    finishReads();
    shown.forEach(
        (one, test) -> assertEquals(written.stream().filter(test).toList(), one.changes()));
    assertEquals(0, reads.bytes());
  }

  @Test
  void damageInASharedReadEndsOnlyTheWatchesThatNeedTheBlock() {
    writeAll();
    blocks.damagedRevision = 1_000;
    Map<Recorder, Recorder> pairs = new LinkedHashMap<>();
    for (int i = 0; i < 10; i++) {
      pairs.put(beginAs("ann", 0, "k2", 1_000), beginAs("ann", 0, "", 1_000));
    }
    finishReads();
    pairs.forEach(
        (narrow, all) -> {
          assertEquals(written.subList(2_000, KEYS), narrow.changes());
          assertInstanceOf(WatchSignal.Damaged.class, all.last());
        });
  }
}
