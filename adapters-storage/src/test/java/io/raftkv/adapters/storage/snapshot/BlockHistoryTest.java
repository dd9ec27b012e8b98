package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.HistoryRepair;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyReader;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a history in blocks with a state that keeps all its versions in the heap. */
final class BlockHistoryTest {
  private static final long NO_LIMIT = 1L << 40;
  private static final int KEYS = 60;

  private final StateMachine model =
      new StateMachine(new Retention(NO_LIMIT, NO_LIMIT), ChangeListener.NONE);
  private final BlockReplica replica =
      new BlockReplica(new Retention(NO_LIMIT, 4_000, NO_LIMIT, NO_LIMIT));
  private final BlockReplica other =
      new BlockReplica(new Retention(NO_LIMIT, 200_000, NO_LIMIT, NO_LIMIT));
  private final StateMachine state = replica.state;
  private SplittableRandom random = new SplittableRandom(0);
  private long index;

  private static Key key(int number) {
    return Key.of("k" + (100_000 + number));
  }

  private Command.Change put(int number) {
    return new Command.Put(
        key(number),
        Value.of(random.nextLong() + "v".repeat(random.nextInt(100))),
        0,
        Precondition.NONE);
  }

  private KeyRange anyRange() {
    int from = random.nextInt(KEYS);
    return new KeyRange(
        key(from), random.nextBoolean(), key(from + random.nextInt(KEYS)), random.nextBoolean());
  }

  private void apply(Command command) {
    index++;
    LogEntry entry = new LogEntry(index, new CommandBatch(10 * index, List.of(command)));
    Stream.of(model, state, other.state).forEach(machine -> machine.apply(entry));
  }

  private void deleteAll(int from, int to) {
    apply(
        new Command.Batch(
            IntStream.range(from, to)
                .<Command.Change>mapToObj(i -> new Command.Delete(key(i), Precondition.NONE))
                .toList()));
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      int number = random.nextInt(KEYS);
      switch (random.nextInt(12)) {
        case 0 -> deleteAll(number, number + random.nextInt(1, 20));
        case 1 -> apply(new Command.Batch(random.ints(20, 0, KEYS).mapToObj(this::put).toList()));
        case 2, 3 -> apply(new Command.SetDeadline(key(number), NO_LIMIT + i));
        case 4 -> apply(new Command.GrantLease(index + 1, 5_000));
        default -> apply(put(number));
      }
      if (random.nextBoolean()) {
        replica.pack();
        other.pack();
      }
    }
  }

  private static Object content(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() ? "absent" : version.content();
  }

  private static List<Object> scan(KeyReader keys, KeyRange range, long revision, boolean reverse) {
    if (keys instanceof PastKeys past) {
      var _ = past.expecting((int) revision % 40);
    }
    List<Object> found = new ArrayList<>(List.of(keys.count(range, revision)));
    keys.scan(
        range,
        revision,
        reverse,
        entry -> found.add(List.of(entry.key(), content(entry.versioned()))));
    return found;
  }

  private void assertReads(long revision, KeyRange range) {
    boolean reverse = random.nextBoolean();
    assertEquals(
        scan(model.counter(), range, revision, reverse),
        scan(state.past(), range, revision, reverse),
        "at " + revision);
    Key key = key(random.nextInt(KEYS));
    VersionedValue newest = model.keySpace().newest(key);
    assertEquals(
        content(newest == null ? null : newest.at(revision)),
        content(state.past().get(key, revision)));
  }

  @Test
  void pagesOfScatteredKeysDecodeNoCachedBlockAgain() {

    Map<Object, byte[]> cache = new HashMap<>();
    replica.cache = cache;
    write(1_000);
    long revision = state.view().revision();
    write(3_000);
    cache.clear();
    assertReads(revision, KeyRange.ALL);
    long tables =
        cache.keySet().stream().filter(key -> key.toString().startsWith("Places")).count();
    assertTrue(tables > 3, tables + " blocks have a table");
    Map<Object, byte[]> before = Map.copyOf(cache);
    for (int first = 0; first < KEYS; first += 3) {
      KeyRange page = new KeyRange(key(first), true, key(first + 3), false);
      assertEquals(
          scan(model.counter(), page, revision, false), scan(state.past(), page, revision, false));
    }
    before.forEach((key, bytes) -> assertSame(bytes, cache.get(key), "no table is made anew"));
    for (long any = 1; any < state.view().revision(); any += 97) {
      assertReads(any, anyRange());
    }
  }

  private static List<Object> describe(Changes changes, KeyChange change) {
    return List.of(
        changes.revision(),
        changes.atMillis(),
        change.kind(),
        change.key(),
        content(change.now()),
        content(change.before()));
  }

  private void assertAllSince(long floor) {
    long newest = model.view().revision();
    for (long revision = floor; revision <= newest; revision += random.nextInt(1, 10)) {
      assertReads(revision, anyRange());
    }
    KeyRange range = anyRange();
    List<Object> expected = new ArrayList<>();
    for (Changes changes : model.history().backFrom(newest).subList(0, (int) (newest - floor))) {
      changes.changes().reversed().stream()
          .filter(change -> range.contains(change.key()))
          .forEach(change -> expected.add(describe(changes, change)));
      assertEquals(changes.revision(), state.past().revisionAt(changes.atMillis() + 9));
    }
    List<Object> found = new ArrayList<>();
    state
        .past()
        .reader()
        .visitBack(
            List.of(range),
            floor,
            newest,
            piece -> found.add(describe(piece.changes(), piece.changes().changes().getFirst())));
    assertEquals(expected, found);
  }

  private static List<ChangeRecord> changeLog(StateMachine of, long batchBytes) {
    List<ChangeRecord> records = new ArrayList<>();
    GroupChanges batch = null;
    while (batch == null || batch.end() == ChangeBatch.End.PARTIAL) {
      batch =
          Objects.requireNonNull(
              of.changeLog()
                  .after(
                      0,
                      batch == null ? ChangeCursor.afterEntry(0, 0) : batch.to(),
                      batchBytes,
                      0));
      batch.inMemory().records().forEach(record -> records.add(record.withHash(0)));
    }
    return records;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void everyRevisionIsReadableAfterRestarts(long seed) throws Exception {
    random = new SplittableRandom(seed);
    for (int round = 0; round < 3; round++) {
      replica.restart();
      write(200);
    }
    assertEquals(0, state.history().floor());
    assertAllSince(0);
    assertEquals(changeLog(model, NO_LIMIT), changeLog(state, 5_000));
  }

  @Test
  void aRevisionMaySpanManyBlocksAndASnapshot() throws Exception {
    apply(new Command.Batch(IntStream.range(0, 12_000).mapToObj(this::put).toList()));
    deleteAll(0, 12_000);
    state.packer().packBlock();
    replica.restart();
    write(10);

    assertReads(1, KeyRange.ALL);
    assertReads(2, KeyRange.ALL);
  }

  @Test
  void aWalkThroughALargeFolderHasEachChangeWhereItIsDenseAndWhereItIsSparse() {
    int keys = 12_000;
    for (int round = 0; round < 60; round++) {
      int from = round % 20 < 5 ? keys : 0; // in these rounds, only one key lies in the folder
      IntStream numbers =
          IntStream.concat(IntStream.of(round), random.ints(2_500, from, from + keys));
      apply(new Command.Batch(numbers.distinct().mapToObj(this::put).toList()));
      replica.pack();
    }
    KeyRange folder = new KeyRange(key(0), true, key(keys), false);
    for (int[] span : new int[][] {{0, 60}, {7, 44}, {21, 24}, {30, 31}}) {
      List<Object> expected = new ArrayList<>();
      for (Changes changes : model.history().backFrom(span[1]).subList(0, span[1] - span[0])) {
        changes.changes().reversed().stream()
            .filter(change -> folder.contains(change.key()))
            .forEach(change -> expected.add(List.of(changes.revision(), change.key())));
      }
      List<Object> found = new ArrayList<>();
      state
          .past()
          .reader()
          .visitBack(
              List.of(folder),
              span[0],
              span[1],
              piece ->
                  found.add(
                      List.of(
                          piece.changes().revision(), piece.changes().changes().getFirst().key())));
      assertTrue(expected.equals(found), () -> found.size() + " of " + expected.size());
    }
  }

  @Test
  void blocksInTheHeapAreNotHeldASecondTime() {
    StateMachine small =
        new StateMachine(
            new Retention(NO_LIMIT, 256 << 20),
            RequestLimits.STANDARD,
            GroupValues.off(),
            ChangeListener.NONE);
    for (int i = 1; i <= 20_000; i++) {
      small.apply(new LogEntry(i, new CommandBatch(i, List.of(put(i % KEYS)))));
      while (small.packer().isDue()) {
        small.packer().packBlock();
      }
    }
    assertTrue(
        small.history().cachedAfter() > 10_000, "cached after " + small.history().cachedAfter());
    assertEquals(0, small.history().floor());
    assertEquals(1, small.past().count(KeyRange.ALL, 1));
  }

  @Test
  void aFullHistoryDropsItsOldestBlocks() {
    state.retain(new Retention(NO_LIMIT, 30_000));
    write(1_000);

    assertTrue(state.history().floor() > 0 && state.history().blockBytes() <= 30_000);
    assertEquals(state.history().floor(), state.history().evicted());
    assertAllSince(state.history().floor());
  }

  @Test
  void theLimitInRevisionsIsExact() {
    state.retain(new Retention(100, 20_000, NO_LIMIT, NO_LIMIT));
    for (int i = 0; i < 300; i++) {
      write(1);
      assertEquals(Math.max(0, state.view().revision() - 100), state.history().floor());
    }
    assertAllSince(state.history().floor());
  }

  @Test
  void theKeysThatHaveMovedAwayKeepTheirPast() throws Exception {
    write(100);
    long last = state.view().revision();
    List<Object> expected = scan(model.counter(), KeyRange.ALL, last, false);
    apply(
        new Command.ShardOp(
            new ShardCommand.Release(1, new RangeTransfer(1, false), KeyRange.ALL)));
    apply(new Command.ShardOp(new ShardCommand.Discard(1, KeyRange.ALL, 1_000)));
    replica.restart();

    assertEquals(0, state.view().keys());
    assertEquals(expected, scan(state.past(), KeyRange.ALL, last, false));
    assertEquals(last + 1, state.past().floor(List.of(KeyRange.ALL)));
  }

  /** Returns the keys that the history's parts hold. */
  private String storedText() {
    StringBuilder text = new StringBuilder();
    Mark at = state.history().first();
    for (HistoryPart part : replica.parts()) {
      if (part instanceof HistoryPart.Block block) {
        replica
            .codec()
            .records(block.value(), at, block.to())
            .forEach(
                record ->
                    record.changes().changes().forEach(change -> text.append(change.key().utf8())));
        at = block.to();
      } else if (part instanceof HistoryPart.Page page) {
        replica.codec().entries(page.value()).forEach(entry -> text.append(entry.key().utf8()));
      }
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 5, 50, 200})
  void aCompactionKeepsWhatAnErasureRemoves(int laterCommands) {
    write(100);
    apply(put(777));
    deleteAll(777, 778);
    long compacted = state.view().revision();
    write(laterCommands);
    var _ =
        state.apply(
            new LogEntry(
                ++index, new CommandBatch(10 * index, List.of(new Command.Compact(compacted)))));
    state.eraseDropped();
    assertAllSince(0);
    assertTrue(storedText().contains("k100777"));

    apply(Command.Expire.droppingHistory(Long.MAX_VALUE));
    assertEquals(compacted, state.history().readFloor());
    state.eraseDropped();

    assertFalse(storedText().contains("k100777"));
    assertEquals(compacted, state.history().floor());
    assertAllSince(compacted);
  }

  @Test
  void aDamagedBlockCostsOnlyItsRevisions() {
    for (int i = 0; i < 300; i++) {
      apply(new Command.Put(key(i % 5), Value.of("v" + i), 0, Precondition.NONE));
      replica.pack();
    }
    HistoryPart.Block block = (HistoryPart.Block) replica.parts().get(20);
    BlockReplica.placeOf(block.value()).isDamaged = true;

    long last = block.to().revision();
    DamagedHistoryException damage =
        assertThrows(
            DamagedHistoryException.class,
            () -> state.past().reader().cursorAfter(last - 1).next());
    assertEquals(last, damage.lastRevision());
    for (long revision = 1; revision <= 300; revision++) {
      if (revision < damage.firstRevision() || revision >= last) {
        assertReads(revision, KeyRange.ALL);
      }
    }
  }

  @Test
  void aReplicaWithOtherBlocksReplacesAllDamagedOnes() {
    write(400);
    assertTrue(
        state.forEachStored(
            value -> BlockReplica.placeOf(value).isDamaged = BlockReplica.placeOf(value).isBlock));
    HistoryRepair repair = state.historyRepair();
    List<HistoryRepair.Damage> blocks = repair.blocks(value -> !value.isReadable());
    assertTrue(blocks.size() > 50);

    for (HistoryRepair.Damage block : blocks) {
      Value copy =
          Objects.requireNonNull(other.state.valueOf(block.name(), HistoryRepair.OF_BLOCK));
      assertTrue(block.fits(copy));
      assertEquals(block.equals(blocks.getFirst()), blocks.getFirst().fits(copy));
      block.replace(copy);
    }
    assertReads(100, KeyRange.ALL); // with the damaged index
    assertFalse(repair.repairPages(value -> !value.isReadable()).isEmpty());

    assertTrue(state.forEachStored(value -> assertTrue(value.isReadable())));
    assertAllSince(0);
  }

  @Test
  void aShortDiskEndsOnlyTheOldestBlockAndSaysWhy() {
    write(400);
    ChangeHistory history = state.history();
    long kept = history.diskBytes();
    assertNull(history.pollEarlyEnd());

    long dropped = history.dropOldestBlock();

    assertTrue(dropped > 0 && history.diskBytes() > 0);
    assertEquals(kept - dropped, history.diskBytes());
    assertEquals(EarlyEnd.DISK, history.pollEarlyEnd());
    assertNull(history.pollEarlyEnd());
    assertAllSince(history.readFloor());
  }
}
