package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.adapters.storage.snapshot.SnapshotWriter;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.AuthStateCopy;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files in {@code snapshot-13} and the folders {@code batch-*} stand for the disks of users,
 * and never change.
 */
final class StandbyFormatsTest {
  private static final Path KEPT = Path.of("src/test/resources/snapshot-13");
  private static final UUID ID = new UUID(1, 2);
  private static final RangeTransfer MOVE = new RangeTransfer(3, true);
  private static final ChangePosition POSITION =
      new ChangePosition(
          Map.of(0L, new ChangeCursor(9, 8, 7, 6), 3L, ChangeCursor.NEW_GROUP),
          List.of(MOVE),
          List.of(new ChangePosition.Part(3, ID)));
  private static final StandbyState FOLLOWING =
      new StandbyState(StandbyState.Role.FOLLOWING, 5, 1, POSITION, 900);

  private final StateMachine state =
      new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);

  static ChangeBatch changes() {
    var content = new TransferredKey.Content(Value.of("v"), 2, 3, 10, 5_000, 7);
    List<KeyWrite> keys =
        Stream.of(KeyWrite.Kind.values())
            .map(
                kind ->
                    new KeyWrite(
                        kind,
                        Key.of(kind.name()),
                        kind.compareTo(KeyWrite.Kind.DELETE) < 0 ? content : null))
            .toList();
    List<ChangeEvent> events =
        List.of(
            new ChangeEvent.LeaseGranted(7, 100, LeaseOwner.NO_ROOT),
            new ChangeEvent.LeaseEnded(8),
            new ChangeEvent.AccessChanged(new AccessChange.AddRole(new NamedRole("r", List.of()))),
            new ChangeEvent.TokensEnded(4),
            new ChangeEvent.Compacted(9),
            new ChangeEvent.Released(MOVE),
            new ChangeEvent.Acquired(MOVE),
            new ChangeEvent.Committed(ID, List.of(3L)),
            new ChangeEvent.Resolved(ID, 2));
    return new ChangeBatch(
        5,
        POSITION,
        POSITION,
        950,
        ChangeBatch.End.FINAL,
        List.of(new ChangeRecord(0, new ChangeCursor(10, 940, 8, 1), 940, ID, keys, events)));
  }

  private static CommandBatch batch(StandbyCommand... commands) {
    return new CommandBatch(
        1_000, Stream.of(commands).<Command>map(Command.StandbyOp::new).toList());
  }

  private static StandbyCommand advance(StandbyCommand.Step step) {
    return new StandbyCommand.Advance(1, FOLLOWING, step);
  }

  static CommandBatch allCommands() {
    TransferredKey key =
        new TransferredKey(
            Key.of("DELETE"), new TransferredKey.Content(Value.of("old"), 1, 2, 2, 0, 8));
    return batch(
        new StandbyCommand.Follow(5, 1, true),
        advance(new StandbyCommand.BeginCopy(9)),
        advance(
            new StandbyCommand.Copy(
                List.of(new ChangeEvent.LeaseGranted(8, 100, null)), List.of(key))),
        advance(
            new StandbyCommand.CopyAuthState(
                AuthStateCopy.nextStep(List.of(), List.of(new AuthRevision(3)), 100))),
        advance(new StandbyCommand.Replay(changes().records(), false)),
        new StandbyCommand.Promote(true),
        new StandbyCommand.EndRole(StandbyState.Role.PROMOTED),
        new StandbyCommand.Demote(6));
  }

  private static ByteBuffer kept(String name) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(KEPT.resolve(name)));
  }

  /**
   * Returns a kept file's bytes with another format. Only the first byte of these files differs.
   */
  private static ByteBuffer keptAs(int format, String name) throws IOException {
    return kept(name).put(0, (byte) format);
  }

  private void load(UnaryOperator<AppliedState> view) throws Exception {
    StateLoader loader = state.loader();
    state.install(
        loader,
        view.apply(
            SnapshotReader.load(new ByteArrayInputStream(kept("snapshot.rkv").array()), loader)
                .view()));
  }

  @Test
  void keptBytesAreReadAndWrittenAsBefore() throws Exception {
    assertEquals(changes(), new ChangeLogCodec().decodeBatch(kept("changes")));

    assertEquals(allCommands(), BatchDecoder.decode(kept("batch-7")));
    assertEquals(keptAs(12, "batch-7"), new StorageBatchCodec().encode(allCommands()));
    assertEquals(7, kept("batch-7").get());
  }

  @Test
  void theKeptStandbyAppliesItsLogAsBefore() throws Exception {
    load(view -> view);
    assertEquals(FOLLOWING, state.role().state());

    List<Outcome> outcomes = state.apply(new LogEntry(1, 2, BatchDecoder.decode(kept("batch-7"))));

    assertTrue(outcomes.stream().allMatch(Outcome.ShardCommandApplied.class::isInstance));
    assertTrue(state.role().is(StandbyState.Role.DEMOTED));
    assertEquals(3, state.view().keys());
    assertEquals("8631ea72f9147f1ec79169e72a67319a", state.view().hash().hex());
  }

  /** Returns changes with all that the formats before batch 8 lack. */
  static ChangeBatch laterChanges() {
    KeyRange range = KeyRange.prefix(new byte[] {'k'});
    ChangeRecord first = changes().records().getFirst();
    return new ChangeBatch(
        5,
        POSITION,
        POSITION,
        950,
        ChangeBatch.End.CURRENT,
        List.of(
            first,
            new ChangeRecord(
                0,
                new ChangeCursor(10, 0, 9, 1),
                945,
                null,
                List.of(),
                List.of(
                    new ChangeEvent.KeptTogether(new ShardEntry.NoSplitRange(KeyRange.ALL, 0)),
                    new ChangeEvent.KeptTogether(new ShardEntry.NoSplitRange(range, 4_096)),
                    new ChangeEvent.SplitAllowed(KeyRange.ALL))),
            new ChangeRecord(
                3,
                new ChangeCursor(4, 930, 2, 0),
                930,
                ID,
                first.keys().subList(0, 1),
                List.of())));
  }

  static CommandBatch laterCommands() {
    return batch(
        advance(new StandbyCommand.Replay(laterChanges().records(), true)),
        new StandbyCommand.CompactOwn(20),
        new StandbyCommand.TakeOver(1));
  }

  @Test
  void laterKeptBytesAreReadWrittenAndAppliedAsBefore() throws Exception {
    ByteBuffer changes = kept("../batch-8/changes-2");
    ByteBuffer commands = kept("../batch-8/batch-8");
    assertEquals(
        keptAs(5, "../batch-8/changes-2"),
        ByteBuffer.wrap(new ChangeLogCodec().encode(laterChanges())));
    assertEquals(laterChanges(), new ChangeLogCodec().decodeBatch(changes));
    assertEquals(keptAs(12, "../batch-8/batch-8"), new StorageBatchCodec().encode(laterCommands()));
    assertEquals(8, commands.get(0));
    assertEquals(laterCommands(), BatchDecoder.decode(commands.duplicate()));
    load(view -> view);

    var _ = state.apply(new LogEntry(1, 2, BatchDecoder.decode(commands)));

    assertEquals(20, state.compacted());
    assertNull(state.role().state());
    assertEquals(1, state.ownership().map().noSplitRanges().size());
    assertEquals("d9c94ad99c0f16295f18cfa9774bcbd1", state.view().hash().hex());
  }

  @Test
  void aHashIsAPartOfANegativeGroupAndCountsOnlyAtItsEntry() throws Exception {
    ChangeLogCodec codec = new ChangeLogCodec();
    ChangePosition hashed = POSITION.withCursors((group, at) -> at.withHash(group == 0 ? 99 : 0));
    List<ChangePosition.Part> parts =
        List.of(new ChangePosition.Part(3, ID), new ChangePosition.Part(-1, new UUID(7, 99)));
    ChangePosition asEarlierVersionsSeeIt =
        new ChangePosition(POSITION.cursors(), POSITION.moving(), parts);
    ByteBuffer bytes = ByteBuffer.wrap(codec.encode(asEarlierVersionsSeeIt));
    assertEquals(bytes, ByteBuffer.wrap(codec.encode(hashed)));
    assertEquals(hashed, codec.decodePosition(bytes));

    Map<Long, ChangeCursor> later = Map.of(0L, ChangeCursor.afterEntry(9, 8));
    assertEquals(
        ChangePosition.of(later),
        codec.decodePosition(
            ByteBuffer.wrap(
                codec.encode(new ChangePosition(later, List.of(), parts.subList(1, 2))))));
  }

  @Test
  void aRestoredStandbyIsAPrimary() throws Exception {
    load(AppliedState::asRestored);
    assertNull(state.role().state());
  }

  @Test
  void keptChangesHaveTheirLabels() throws Exception {
    ChangeBatch plain = changes();
    ChangeLabel label = new ChangeLabel(new ChangeId(900, 77), "grüß dich");
    List<ChangeRecord> records =
        plain.records().stream()
            .map(
                each ->
                    new ChangeRecord(
                        each.group(),
                        each.end(),
                        each.atMillis(),
                        each.author(),
                        each.keys(),
                        each.events(),
                        label))
            .toList();
    ChangeBatch labeled =
        new ChangeBatch(
            plain.storeId(),
            plain.from(),
            plain.to(),
            plain.completeMillis(),
            plain.end(),
            records);
    ChangeLogCodec codec = new ChangeLogCodec();

    assertEquals(labeled, codec.decodeBatch(kept("../batch-12/changes-5")));
    assertEquals(kept("../batch-12/changes-5"), ByteBuffer.wrap(codec.encode(labeled)));
  }

  /** Returns a piece with the first two keys of {@link #changes}. */
  static ChangeBatch pieceChanges() {
    ChangeCursor end = new ChangeCursor(9, 940, 8, 0, 0, 2);
    List<KeyWrite> keys = changes().records().getFirst().keys().subList(0, 2);
    return new ChangeBatch(
        5,
        POSITION,
        ChangePosition.of(Map.of(0L, end)),
        940,
        ChangeBatch.End.PARTIAL,
        List.of(new ChangeRecord(0, end, 940, ID, keys, List.of())));
  }

  static CommandBatch pieceCommands() {
    return batch(
        new StandbyCommand.Advance(
            1,
            new StandbyState(StandbyState.Role.FOLLOWING, 5, 1, pieceChanges().to(), 940),
            new StandbyCommand.Replay(pieceChanges().records(), false)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keptPiecesWaitInASnapshotForTheirRecord(boolean isKept) throws Exception {
    ChangeLogCodec codec = new ChangeLogCodec();
    load(view -> view);
    var _ = state.apply(new LogEntry(1, 2, pieceCommands()));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    try (StateImage image = state.image()) {
      var _ = SnapshotWriter.write(image, 0, snapshot);
    }

    assertEquals(keptAs(5, "../batch-9/changes-3"), ByteBuffer.wrap(codec.encode(pieceChanges())));
    assertEquals(pieceChanges(), codec.decodeBatch(kept("../batch-9/changes-3")));
    assertEquals(kept("../batch-9/position-3"), ByteBuffer.wrap(codec.encode(pieceChanges().to())));
    assertEquals(pieceChanges().to(), codec.decodePosition(kept("../batch-9/position-3")));
    assertEquals(keptAs(12, "../batch-9/batch-9"), new StorageBatchCodec().encode(pieceCommands()));
    assertEquals(pieceCommands(), BatchDecoder.decode(kept("../batch-9/batch-9")));

    byte[] bytes = isKept ? kept("../batch-9/snapshot-15.rkv").array() : snapshot.toByteArray();
    AppliedState before = state.view();
    StateLoader loader = state.loader();
    state.install(loader, SnapshotReader.load(new ByteArrayInputStream(bytes), loader).view());
    assertEquals(before, state.view());
    assertEquals(0, state.view().keys());
    ChangeRecord whole = changes().records().getFirst();
    var rest =
        new StandbyCommand.Replay(List.of(whole.withKeys(whole.keys().subList(2, 5))), false);
    var _ = state.apply(new LogEntry(1, 3, batch(advance(rest))));
    assertEquals(3, state.view().keys());
    assertEquals(FOLLOWING, state.role().state());
  }
}
