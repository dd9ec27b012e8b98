package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChangeJournalTest {
  private static final ChangeCursor START = ChangeCursor.afterEntry(0, 0);
  private static final StandbyState FOLLOWING =
      new StandbyState(StandbyState.Role.FOLLOWING, 5, 1, ChangePosition.of(Map.of(0L, START)), 0);

  private final LoggedState primary = new LoggedState();
  private final LoggedState standby = new LoggedState();

  private static Command.Put put(String key, long lease) {
    return new Command.Put(Key.of(key), Value.of("v"), 0, Precondition.NONE, lease);
  }

  private static Command.Delete delete(String key) {
    return new Command.Delete(Key.of(key), Precondition.NONE);
  }

  private GroupChanges read(ChangeCursor after, long bytesMax) {
    return Objects.requireNonNull(primary.machine.changeLog().after(0, after, bytesMax, 0));
  }

  private Outcome replay(long token, List<ChangeRecord> records) {
    return standby.apply(
        new Command.StandbyOp(
            new StandbyCommand.Advance(
                token, FOLLOWING, new StandbyCommand.Replay(records, false))));
  }

  @BeforeEach
  void follow() {
    standby.apply(new Command.StandbyOp(new StandbyCommand.Follow(5, 1, false)));
  }

  @Test
  void aStandbyGetsTheSameStateAndEventsRecordByRecord() {
    List<Command> commands =
        List.of(
            put("a", 0),
            new Command.GrantLease(7, 100),
            new Command.GrantLease(8, 100),
            put("b", 7),
            put("c", 8),
            new Command.Batch(
                List.of(delete("a"), put("a", 0), put("a", 0), put("brief", 0), delete("brief"))),
            new Command.SetDeadline(Key.of("a"), 99),
            new Command.RevokeLease(8),
            new Command.ChangeAccess(new AccessChange.AddRole(new NamedRole("r", List.of()))));
    var _ = primary.machine.apply(new LogEntry(1, 1, new CommandBatch(500, commands)));

    ChangeCursor at = START;
    for (int i = 0; i < commands.size(); i++) {
      GroupChanges next = read(at, 1);
      assertEquals(1, next.records().size());
      replay(1, next.records());
      at = next.to();
    }

    assertEquals(List.of(), read(at, 1).records());
    assertEquals(primary.content(KeyRange.ALL), standby.content(KeyRange.ALL));
    assertEquals(List.of(7L), standby.machine.leases().all().stream().map(Lease::id).toList());
    assertEquals(primary.machine.authState().entries(), standby.machine.authState().entries());
    assertEquals(
        effects(read(START, 1 << 20)),
        effects(Objects.requireNonNull(standby.machine.changeLog().after(0, START, 1 << 20, 0))));
    standby.checkImage();
  }

  private static List<?> effects(GroupChanges changes) {
    return changes.records().stream()
        .map(
            record ->
                List.of(record.end().revision(), record.atMillis(), record.keys(), record.events()))
        .toList();
  }

  @Test
  void aReaderStillGetsWhatAClientHasJustCompactedOrSkipped() {
    List.of(
            put("a", 0),
            put("a", 0),
            put("a", 0),
            new Command.Compact(3),
            put("a", 0),
            new Command.BumpRevision(9),
            put("b", 0))
        .forEach(primary::apply);

    replay(1, read(START, 1 << 20).records());

    assertEquals(primary.content(KeyRange.ALL), standby.content(KeyRange.ALL));
    assertEquals(3, standby.machine.compacted());
  }

  @Test
  void evictedKeysAndEventsAreAGap() {
    LongStream.rangeClosed(1, 20_000).forEach(id -> primary.apply(new Command.GrantLease(id, 100)));
    assertNull(primary.machine.changeLog().after(0, START, 1, 0));

    ChangeCursor later = read(ChangeCursor.afterEntry(0, 20_000), 1).to();
    LongStream.rangeClosed(1, 12_000).forEach(_ -> primary.apply(put("a", 0)));
    assertNull(primary.machine.changeLog().after(0, later, 1, 0));
  }

  @Test
  void aPrimaryThatHasLostWritesHasAGapEvenAfterItHasUsedTheirRevisionsAgain() {
    primary.apply(put("lost", 0));
    ChangeCursor seen = read(ChangeCursor.afterEntry(1, 1), 1).to(); // as after a backup
    LoggedState rolledBack = new LoggedState();
    assertNull(rolledBack.machine.changeLog().after(0, seen, 1, 0));

    List.of(delete("none"), put("a", 0), put("b", 0)).forEach(rolledBack::apply);
    assertNull(rolledBack.machine.changeLog().after(0, seen.withHash(0), 1, 0));
  }

  private static void assertContradicts(LoggedState fork, ChangeCursor seen) {
    GroupChanges changes = Objects.requireNonNull(fork.machine.changeLog().after(0, seen, 1, 0));
    assertTrue(changes.to().contradicts(seen));
    assertEquals(List.of(), changes.records());
  }

  @Test
  void theHashShowsALostLeaseBeforeAndAfterItsEntryIsUsedAgain() {
    LoggedState fork = new LoggedState();
    List.of(primary, fork).forEach(state -> state.apply(put("a", 0)));
    primary.apply(new Command.GrantLease(7, 100));
    primary.apply(put("b", 0));
    ChangeCursor seen = read(read(START, 1).to(), 1).to(); // within a backlog
    assertContradicts(fork, seen);

    List.of(new Command.GrantLease(8, 100), put("b", 0)).forEach(fork::apply);
    assertContradicts(fork, seen);
  }

  @Test
  void theHashShowsAForkWhoseHistoryIsCompacted() {
    primary.apply(put("lost", 0));
    ChangeCursor seen = read(START, 1).to();
    LoggedState fork = new LoggedState();
    for (LoggedState state : List.of(primary, fork)) {
      LongStream.range(0, 100).forEach(_ -> state.apply(put("a", 0)));
      state.apply(new Command.Compact(100));
      state.machine.history().dropBefore(100);
      LongStream.range(0, 11_000).forEach(_ -> state.apply(delete("none"))); // 11 s pass
      state.apply(put("a", 0));
    }

    assertNull(primary.machine.changeLog().after(0, seen, 1, 0));
    assertContradicts(fork, seen);
  }

  @Test
  void onlyTheLatestHashesAreKept() {
    primary.apply(put("a", 0));
    ChangeCursor first = read(START, 1).to();
    LongStream.range(0, 1_000).forEach(_ -> primary.apply(put("a", 0)));
    assertEquals(first.hash(), primary.machine.withTimeAndHash(first).hash());

    LongStream.range(0, 2_000).forEach(_ -> primary.apply(put("a", 0)));
    assertEquals(0, primary.machine.withTimeAndHash(first).hash());
  }

  @Test
  void aShardThatHasGivenItsKeysBackDoesNotPassForOneThatAwaitsThem() {
    primary.apply(new ShardCommand.Ingest(1, List.of(), List.of(), 5));
    assertEquals(ChangeCursor.NEW_GROUP, read(ChangeCursor.NEW_GROUP, 1).to());
    primary.apply(new ShardCommand.Acquire(1, new RangeTransfer(3, false), KeyRange.ALL, 5));
    primary.apply(new ShardCommand.Release(2, new RangeTransfer(3, true), KeyRange.ALL));
    assertEquals(2, read(ChangeCursor.NEW_GROUP, 1 << 20).records().size());

    StateMachine restarted = new LoggedState().machine;
    StateLoader loader = restarted.loader();
    primary.machine.ownership().entries().forEach(loader::add);
    restarted.install(loader, primary.machine.view());
    assertNull(restarted.changeLog().after(3, ChangeCursor.NEW_GROUP, 1, 0));
  }

  @Test
  void aStandbyTakesNoWriteAndNoLateStep() {
    primary.apply(put("a", 0));
    assertEquals(new Outcome.ShardCommandRejected(), replay(2, read(START, 1).records()));
    for (Command command :
        List.of(
            put("a", 0),
            new Command.GrantLease(1, 1),
            new Command.Idempotent(new RequestId("c", 1), put("a", 0), null),
            new Command.ChangeAccess(new AccessChange.DisableAuth()),
            new Command.ShardOp(new ShardCommand.Add(KeyRange.ALL, Map.of(), false)))) {
      assertEquals(new Outcome.NotPrimary(), standby.apply(command));
    }
    assertNull(standby.machine.recall("c", 1, 0));
    assertEquals(0, standby.machine.view().revision());
  }

  @Test
  void aPrimaryHandsOverToOneSuccessorOnly() {
    assertInstanceOf(
        Outcome.ShardCommandApplied.class,
        primary.apply(new Command.StandbyOp(new StandbyCommand.Demote(5))));
    assertInstanceOf(
        Outcome.ShardCommandRejected.class,
        primary.apply(new Command.StandbyOp(new StandbyCommand.Demote(6))));
    assertEquals(ChangeBatch.End.FINAL, read(START, 1).end());
  }

  /** Ends a lease with many keys. Returns the place before that, which the standby has reached. */
  private ChangeCursor revokeLargeLease() {
    primary.apply(new Command.GrantLease(7, 100));
    primary.apply(
        new Command.Batch(
            IntStream.range(0, 3_000)
                .<Command.Change>mapToObj(i -> put("k" + i, i % 10 == 0 ? 0 : 7))
                .toList()));
    GroupChanges filled = read(START, 1 << 20);
    replay(1, filled.records());
    primary.apply(new Command.RevokeLease(7));
    return filled.to();
  }

  private GroupChanges readPiece(ChangeCursor after, long bytesMax) {
    return Objects.requireNonNull(primary.machine.changeLog().after(0, after, bytesMax, 100_000));
  }

  @Test
  void overlappingPiecesTakeEffectTogetherWithTheirRecord() {
    GroupChanges next = readPiece(revokeLargeLease(), 9_000);
    assertTrue(next.records().getFirst().isPiece());
    while (next.end() == ChangeBatch.End.PARTIAL) {
      assertTrue(next.records().getFirst().approximateBytes() < 10_000);
      replay(1, next.records());
      replay(1, next.records().getFirst().split(4_000));
      assertEquals(3_000, standby.machine.view().keys());
      next = readPiece(next.to(), 9_000);
    }
    replay(1, next.records());

    assertEquals(primary.content(KeyRange.ALL), standby.content(KeyRange.ALL));
    assertEquals(
        effects(read(START, 1 << 20)),
        effects(Objects.requireNonNull(standby.machine.changeLog().after(0, START, 1 << 20, 0))));
    assertEquals(FOLLOWING, standby.machine.role().state());
    standby.checkImage();
  }

  @Test
  void aPromotionDropsThePiecesOfAnUnfinishedRecord() {
    replay(1, readPiece(revokeLargeLease(), 9_000).records());
    standby.apply(new Command.StandbyOp(new StandbyCommand.Promote(true)));

    assertEquals(3_000, standby.machine.view().keys());
    assertEquals(List.of(), Objects.requireNonNull(standby.machine.role().state()).pieces());
  }

  @Test
  void aPieceOfALostRevisionIsNotContinued() {
    ChangeCursor own = readPiece(revokeLargeLease(), 9_000).to();
    ChangeCursor lost =
        new ChangeCursor(
            own.revision(), own.revisionMillis() - 1, own.index(), 0, own.hash(), own.offset());

    assertNull(primary.machine.changeLog().after(0, lost, 9_000, 100_000));
    assertNull(primary.machine.changeLog().after(0, own.withOffset(2_700), 9_000, 100_000));
    assertTrue(
        readPiece(ChangePosition.of(Map.of(0L, lost)).beforeLastRevisions().first(), 1)
            .to()
            .contradicts(lost));
  }

  @Test
  void aDropOfHistoryIsTheLastRecordOfItsEntry() {
    List<Command> commands =
        List.of(
            put("a", 0),
            new Command.Compact(1),
            Command.Expire.droppingHistory(9),
            new Command.GrantLease(7, 100));
    var _ = primary.machine.apply(new LogEntry(1, 1, new CommandBatch(500, commands)));

    assertEquals(
        List.of(new ChangeEvent.Compacted(-1)), read(START, 1 << 20).records().getLast().events());
  }

  @Test
  void aPositionIsPublishedOnlyWithItsRevision() {
    StandbyRole role = standby.machine.role();
    List<Boolean> published = new ArrayList<>();
    standby.duringPut = () -> published.add(role.isPublished(FOLLOWING));
    primary.apply(put("a", 0));

    replay(1, read(START, 1 << 20).records());

    standby.duringPut.run();
    assertEquals(List.of(false, true), published);
  }
}
