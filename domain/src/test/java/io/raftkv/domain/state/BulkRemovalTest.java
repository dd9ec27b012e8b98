package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a replica that removes keys in bulk with one that removes them one by one. */
final class BulkRemovalTest {
  private static final int LEASES = 3;
  private static final Retention AMPLE = new Retention(1_000, 1 << 30);

  private final StateMachine plain = new StateMachine(AMPLE, ChangeListener.NONE);
  private final StateMachine bulk = new StateMachine(AMPLE, ChangeListener.NONE);
  private SplittableRandom random = new SplittableRandom(0);
  private int keys = 3_000;
  private long index;

  BulkRemovalTest() {
    plain.sliceKeys(Integer.MAX_VALUE);
    bulk.sliceKeys(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void bothReplicasShowTheSame(long seed) {
    random = new SplittableRandom(seed);
    keys = seed % 4 == 0 ? 3_000 : random.nextInt(20, 400);
    bulk.retain(new Retention(random.nextInt(1, 6), 1 << 30));
    int withLeftovers = 0;
    for (int step = 0; step < 120; step++) {
      long before = plain.view().revision();
      apply(Stream.generate(this::command).limit(random.nextInt(1, 4)).toArray(Command[]::new));
      withLeftovers += bulk.hasLeftovers() ? 1 : 0;
      compareIndexes();
      long now = plain.view().revision();
      compareKeys(KeyRange.ALL, now);
      compareKeys(range(), random.nextLong(bulk.keySpace().floor(), now + 1));
      for (long at = Math.max(before, bulk.history().floor()) + 1; at <= now; at++) {
        assertEquals(changes(plain, at), changes(bulk, at));
      }
      if (random.nextInt(40) == 0) {
        reloadBulk();
      }
    }
    assertTrue(withLeftovers > 0);
    apply(new Command.Compact(plain.view().revision()));
    assertTrue(bulk.dropCompacted());
    assertEquals(bulk.view().keys(), versions().size());
    while (bulk.hasLeftovers()) {
      bulk.cleanUp();
    }
    compareIndexes();
    assertEquals(0, bulk.keySpace().historyBytes());
  }

  @Test
  void aRevocationLeavesItsCleanupToLaterSlicesAndSparesNewKeys() {
    bulk.retain(new Retention(0, 0));
    apply(new Command.GrantLease(1, 1_000), fill(1));
    apply(new Command.RevokeLease(1));
    apply(new Command.GrantLease(1, 1_000), put(keys - 1, 0, 1));
    assertTrue(versions().size() > keys / 2);
    assertTrue(bulk.leases().estimateKeys(1, keys) > keys / 2);
    compareIndexes();
    while (bulk.hasLeftovers()) {
      bulk.cleanUp();
    }
    assertEquals(1, versions().size());
    assertEquals(List.of(key(keys - 1)), keysOf(bulk, 1));
  }

  @Test
  void anImageAfterALargeDeletionSurvivesItsCleanup() {
    bulk.retain(new Retention(0, 0, 10_000));
    apply(fill(Command.NO_LEASE));
    apply(delete(KeyRange.ALL, keys));
    try (StateImage image = bulk.image()) {
      apply(put(1, 0, 0), put(1, 0, 0));
      assertTrue(bulk.hasLeftovers());
      assertFalse(image.isVoid());
    }
  }

  @Test
  void anErasureReachesDeletedKeysThatHaveMoved() {
    apply(fill(Command.NO_LEASE), new Command.Compact(1), delete(KeyRange.ALL, keys));
    assertTrue(bulk.keySpace().dropMoved(2, key(100)::equals));
    assertEquals(1, versions().stream().filter(version -> !version.isTombstone()).count());
    assertNull(Objects.requireNonNull(bulk.keySpace().newest(key(99))).at(1));
    assertNotNull(Objects.requireNonNull(bulk.keySpace().newest(key(100))).at(1));
  }

  private void apply(Command... commands) {
    LogEntry entry = new LogEntry(1, ++index, new CommandBatch(index, List.of(commands)));
    assertEquals(plain.apply(entry), bulk.apply(entry));
    assertEquals(plain.view(), bulk.view());
    assertEquals(plain.bytes(), bulk.bytes());
  }

  private Command command() {
    long lease = random.nextLong(1, LEASES + 1);
    int limit = random.nextInt(4) == 0 ? random.nextInt(1, keys) : Integer.MAX_VALUE;
    return switch (random.nextInt(14)) {
      case 0 -> delete(range(), limit);
      case 1 ->
          new Command.OrderedTxn(
              new TxnTree(List.of(), Stream.generate(this::step).limit(4).toList(), List.of()),
              limit);
      case 2 -> new Command.RevokeLease(lease);
      case 3 ->
          new Command.EndLeases(
              1,
              plain.leases().all().stream()
                  .limit(2)
                  .map(one -> new Command.OverdueLease(one.id(), one.grantIndex()))
                  .toList());
      case 4, 5, 6, 7 -> new Command.GrantLease(lease, 1_000);
      case 8 -> new Command.Delete(key(random.nextInt(keys)), Precondition.NONE);
      case 9 -> put(random.nextInt(keys), 0, lease);
      default -> {
        long owner = plain.leases().get(lease) == null ? Command.NO_LEASE : lease;
        long deadline = random.nextInt(4) == 0 ? 5_000 : Command.NO_DEADLINE;
        int stride = random.nextBoolean() ? 1 : random.nextInt(2, 70);
        yield new Command.Batch(
            IntStream.iterate(random.nextInt(keys / 2), i -> i < keys, i -> i + stride)
                .limit(random.nextInt(1, keys))
                .<Command.Change>mapToObj(i -> put(i, deadline, owner))
                .toList());
      }
    };
  }

  private TxnTree.Step step() {
    return switch (random.nextInt(4)) {
      case 0 -> new TxnTree.Write.Put(put(random.nextInt(keys), 0, 0));
      case 1 -> new TxnTree.Write.Delete(KeyRange.of(key(random.nextInt(keys))));
      default -> new TxnTree.Write.Delete(range());
    };
  }

  private Command fill(long lease) {
    return new Command.Batch(
        IntStream.range(0, keys).<Command.Change>mapToObj(i -> put(i, 0, lease)).toList());
  }

  private static Command delete(KeyRange range, int limit) {
    return new Command.DeleteRange(List.of(range), limit, Long.MAX_VALUE, true, 3);
  }

  private Command.Put put(int number, long deadline, long lease) {
    Value value = Value.wrap(new byte[random.nextInt(200) == 0 ? 3_000 : random.nextInt(9)]);
    return new Command.Put(key(number), value, deadline, Precondition.NONE, lease);
  }

  private static Key key(int number) {
    return Key.of((10_000 + number) + (number % 50 == 7 ? "x".repeat(130) : ""));
  }

  private KeyRange range() {
    int from = random.nextInt(keys);
    return new KeyRange(
        random.nextInt(8) == 0 ? null : key(from),
        random.nextBoolean(),
        random.nextInt(8) == 0 ? null : key(from + random.nextInt(-3, keys / 2)),
        random.nextBoolean());
  }

  private void reloadBulk() {
    StateLoader loader = bulk.loader();
    try (StateImage image = bulk.image()) {
      image.leases().forEach(loader::add);
      image.scan(
          entry -> {
            VersionedValue v = entry.versioned();
            loader.add(
                entry.key(),
                v.value(),
                v.version(),
                v.createRevision(),
                v.modRevision(),
                v.deadlineMillis(),
                v.lease());
            return true;
          });
      bulk.install(loader, image.view());
    }
  }

  private void compareIndexes() {
    assertEquals(
        plain.deadlines().due(Long.MAX_VALUE, keys), bulk.deadlines().due(Long.MAX_VALUE, keys));
    KeyRanges ranges = KeyRanges.of(List.of(range(), range(), range()));
    for (long lease = 1; lease <= LEASES; lease++) {
      List<Key> expected = keysOf(plain, lease);
      assertEquals(expected, keysOf(bulk, lease));
      assertEquals(
          expected.stream().filter(key -> !ranges.contains(key)).findFirst().orElse(null),
          bulk.leases().firstKeyOutside(lease, ranges));
    }
  }

  private void compareKeys(KeyRange range, long revision) {
    List<List<?>> expected = scan(plain, range, revision);
    assertEquals(expected, scan(bulk, range, revision));
    assertEquals(expected.size(), bulk.counter().count(range, revision));
  }

  private List<VersionedValue> versions() {
    List<VersionedValue> all = new ArrayList<>();
    bulk.keySpace().forEachVersion((_, version) -> all.add(version));
    return all;
  }

  private static List<Key> keysOf(StateMachine machine, long lease) {
    List<Key> all = new ArrayList<>();
    machine.leases().keys(lease).forEach(all::add);
    return all;
  }

  private static List<List<?>> scan(StateMachine machine, KeyRange range, long revision) {
    List<List<?>> all = new ArrayList<>();
    machine
        .keySpace()
        .scan(
            range,
            revision,
            false,
            entry -> all.add(List.of(entry.key(), entry.versioned().modRevision())));
    return all;
  }

  private static List<List<?>> changes(StateMachine machine, long revision) {
    Changes changes = Objects.requireNonNull(machine.history().at(revision));
    List<List<?>> all = new ArrayList<>();
    all.add(List.of(changes.approximateBytes()));
    for (KeyChange change : changes.changes()) {
      VersionedValue before = change.before();
      all.add(
          List.of(
              change.kind(),
              change.key(),
              change.now().modRevision(),
              before == null ? 0 : before.modRevision()));
    }
    return all;
  }
}
