package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A state that is loaded with its history answers for the past as its source does. */
final class HistorySnapshotTest {
  private static final Retention AMPLE = new Retention(1_000, 1 << 20);
  private static final long LEASE = 7;

  private static StateMachine machine(Retention retention) {
    return new StateMachine(
        retention, RequestLimits.STANDARD, ValueStore.HEAP, ChangeListener.NONE);
  }

  private static void apply(StateMachine machine, Command... commands) {
    long index = machine.view().appliedIndex() + 1;
    var _ = machine.apply(new LogEntry(3, index, new CommandBatch(10 * index, List.of(commands))));
    machine.history().dropBefore(machine.compacted()); // this format has no compacted history
  }

  private static Command.Put put(String key, String value) {
    return new Command.Put(Key.of(key), Value.of(value), 0, Precondition.NONE);
  }

  private static Command.Change change(SplittableRandom random) {
    Key key = Key.of("k" + random.nextInt(6));
    Precondition precondition =
        random.nextInt(4) == 0 ? new Precondition.Exists() : Precondition.NONE;
    return random.nextInt(3) == 0
        ? new Command.Delete(key, precondition)
        : new Command.Put(
            key,
            Value.of("v".repeat(1_000 * random.nextInt(4)) + random.nextInt(100)),
            random.nextInt(2) * 99_999L,
            precondition,
            random.nextInt(4) == 0 ? LEASE : Command.NO_LEASE);
  }

  private static Command command(SplittableRandom random, StateMachine machine) {
    Key key = Key.of("k" + random.nextInt(6));
    VersionedValue newest = machine.keySpace().newest(key);
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> new Command.Batch(Stream.generate(() -> change(random)).limit(4).toList());
      case 3 -> new Command.SetDeadline(key, random.nextInt(1_000));
      case 4 -> new Command.GrantLease(LEASE, 60_000);
      case 5 -> new Command.RevokeLease(LEASE);
      case 6 ->
          new Command.Expire(
              List.of(new Command.ExpiredKey(key, newest == null ? 1 : newest.modRevision())));
      case 7 -> new Command.Compact(Math.max(0, machine.view().revision() - random.nextInt(200)));
      case 8, 9 -> sent(new UUID(random.nextLong(), random.nextLong()), change(random));
      default -> change(random);
    };
  }

  private static Command sent(UUID user, Command command) {
    return new Command.Authenticated(
        new AuthContext(new Actor(user, new Credential.Certificate()), 0), command);
  }

  private static byte[] snapshot(StateMachine machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = machine.image()) {
      var _ =
          SnapshotWriter.write(
              image, new SnapshotHeader(image.view(), 1), List.of(), image.changes(), out);
    }
    return out.toByteArray();
  }

  private static InputStream source(byte[] bytes) {
    return new ByteArrayInputStream(bytes);
  }

  private static StateMachine copy(StateMachine from, StateMachine into, HistoryEntry... more)
      throws IOException, MalformedBytesException {
    StateLoader loader = into.loader();
    SnapshotHeader header =
        new SnapshotReader(source(snapshot(from))).open(SnapshotReader.WITHOUT_FILES).load(loader);
    Stream.of(more).forEach(loader::add);
    into.install(loader, header.view());
    return into;
  }

  private static String describe(@Nullable VersionedValue version) {
    if (version == null) {
      return "none";
    }
    return version.isTombstone()
        ? "removed at " + version.modRevision()
        : version.content().toString();
  }

  /** Returns all that watches, reads and counts get from this revision on. */
  private static List<Object> past(StateMachine machine, long floor) {
    List<Object> seen = new ArrayList<>();
    for (long at = floor; at <= machine.view().revision(); at++) {
      machine
          .keySpace()
          .scan(
              KeyRange.ALL,
              at,
              false,
              one -> seen.add(List.of(one.key(), one.versioned().content())));
      seen.add(machine.counter().count(KeyRange.ALL, at));
      if (at > floor) {
        Changes changes = Objects.requireNonNull(machine.history().at(at));
        seen.add(HistoryEntry.Revision.of(changes));
        for (KeyChange one : changes.changes()) {
          seen.add(
              Arrays.asList(
                  one.kind(),
                  one.key(),
                  one.conditional(),
                  describe(one.now()),
                  describe(one.before())));
        }
      }
    }
    return seen;
  }

  private static void assertSamePast(StateMachine expected, StateMachine actual, String when) {
    assertEquals(expected.view(), actual.view(), when);
    assertEquals(expected.history().floor(), actual.history().floor(), when);
    assertEquals(expected.history().bytes(), actual.history().bytes(), when);
    // The limit in bytes drops the versions of keys a few at a time.
    long floor =
        Math.max(
            expected.keySpace().floor(),
            Math.max(actual.keySpace().floor(), actual.history().floor()));
    assertEquals(past(expected, floor), past(actual, floor), when);
  }

  @Test
  void randomHistoriesSurviveAnyNumberOfSnapshotsAndAreFreedInTheEnd() throws Exception {
    for (long seed = 0; seed < 150; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Retention retention =
          seed % 3 == 0
              ? new Retention(20, 1 << 20)
              : seed % 3 == 1 ? new Retention(1_000, 100_000) : AMPLE;
      StateMachine running = machine(retention);
      StateMachine restarted = machine(retention);
      for (int round = 0; round < 4; round++) {
        for (int i = random.nextInt(40); i > 0; i--) {
          Command[] commands = {command(random, running), command(random, running)};
          apply(running, commands);
          apply(restarted, commands);
        }
        assertSamePast(running, restarted, "before a snapshot, with seed " + seed);
        restarted = copy(restarted, machine(retention));
        assertSamePast(running, restarted, "after a snapshot, with seed " + seed);
        assertTrue(restarted.keySpace().floor() <= restarted.history().floor() + 1, "seed " + seed);
      }
      assertFreed(restarted);
    }
  }

  private static void assertFreed(StateMachine machine) {
    machine.retain(new Retention(0, 0));
    machine.keySpace().trim(machine.view().revision());
    assertEquals(0, machine.keySpace().historyBytes());
    long[] versions = new long[1];
    machine.keySpace().forEachVersion((_, _) -> versions[0]++);
    assertEquals(machine.view().keys(), versions[0]);
  }

  private static StateMachine withUpdates(int count) {
    StateMachine machine = machine(AMPLE);
    for (int i = 1; i <= count; i++) {
      apply(machine, put("k", "v" + i));
    }
    return machine;
  }

  @Test
  void aRevisionKeepsItsTimeAndItsAuthor() throws Exception {
    StateMachine source = machine(AMPLE);
    UUID user = new UUID(4, 5);
    apply(source, sent(user, put("k", "a")), put("k", "b"));
    StateMachine loaded = copy(source, machine(AMPLE));
    assertEquals(
        new HistoryEntry.Revision(1, 1, 3, 10, 1, user),
        HistoryEntry.Revision.of(Objects.requireNonNull(loaded.history().at(1))));
    assertNull(Objects.requireNonNull(loaded.history().at(2)).author());
  }

  @Test
  void aCompactionStillRefusesOlderReads() throws Exception {
    StateMachine source = withUpdates(10);
    apply(source, new Command.Compact(6));
    StateMachine loaded = copy(source, machine(AMPLE));
    assertEquals(6, loaded.keySpace().floor());
    assertEquals(5, loaded.history().floor());
  }

  @Test
  void aNodeWithLessRoomTakesTheNewestRevisions() throws Exception {
    StateMachine source = withUpdates(50);
    StateMachine loaded = copy(source, machine(new Retention(5, 1 << 20)));
    assertEquals(45, loaded.keySpace().floor());
    assertEquals(past(source, 45), past(loaded, 45));

    loaded = copy(source, machine(new Retention(1_000, 1_000)));
    assertTrue(loaded.history().bytes() <= 1_000 && loaded.keySpace().historyBytes() <= 1_200);
    assertEquals(past(source, loaded.history().floor()), past(loaded, loaded.history().floor()));

    StateMachine emptied = machine(AMPLE);
    apply(emptied, put("large", "v".repeat(2_000)));
    apply(emptied, new Command.Delete(Key.of("large"), Precondition.NONE));
    assertEquals(0, copy(emptied, machine(new Retention(1_000, 1_000))).history().bytes());
  }

  /** Watches need the journal of a move to get past it, and no snapshot has that. */
  @Test
  void theHistoryEndsAtTheLastMoveOfKeys() throws Exception {
    StateMachine source = withUpdates(3);
    KeyRange moved = KeyRange.of(Key.of("k"));
    apply(
        source,
        new Command.ShardOp(new ShardCommand.Release(1, new RangeTransfer(1, false), moved)));
    assertEquals(4, copy(source, machine(AMPLE)).history().floor());
    apply(source, put("other", "x"));
    StateMachine loaded = copy(source, machine(AMPLE));
    assertEquals(4, loaded.keySpace().floor());
    assertEquals(past(source, 4), past(loaded, 4));
  }

  @Test
  void anIncompleteOrContradictoryRevisionEndsTheHistory() throws Exception {
    StateMachine source = withUpdates(10);
    source.retain(new Retention(3, 1 << 20));
    source.history().trim();
    HistoryEntry fitting =
        new HistoryEntry.Change(KeyChange.Kind.PUT, Key.of("k"), false, null, false);
    HistoryEntry removal =
        new HistoryEntry.Change(KeyChange.Kind.DELETE, Key.of("k"), false, null, false);
    HistoryEntry unknown =
        new HistoryEntry.Change(KeyChange.Kind.PUT, Key.of("x"), false, null, false);
    assertEquals(6, copy(source, machine(AMPLE), revision(7, 1), fitting).history().floor());

    for (HistoryEntry[] more :
        List.of(
            new HistoryEntry[] {revision(7, 2), fitting},
            new HistoryEntry[] {revision(7, 2), fitting, revision(6, 1), fitting},
            new HistoryEntry[] {revision(6, 1), unknown},
            new HistoryEntry[] {revision(7, 1), removal},
            new HistoryEntry[] {revision(7, 1), unknown, revision(7, 1), fitting},
            new HistoryEntry[] {fitting})) {
      StateMachine loaded = copy(source, machine(AMPLE), more);
      assertEquals(7, loaded.keySpace().floor(), Arrays.toString(more));
      assertEquals(past(source, 7), past(loaded, 7));
      assertFreed(loaded);
    }
  }

  private static HistoryEntry revision(long revision, int changes) {
    return new HistoryEntry.Revision(revision, 1, 1, 1, changes, null);
  }

  @Test
  void aSnapshotWithHistoryIsNoBackup() throws IOException {
    byte[] snapshot = snapshot(withUpdates(2));
    assertThrows(
        MalformedSnapshotException.class,
        () -> SnapshotReader.load(source(snapshot), new StateCheck()));
  }
}
