package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules for all kinds of commands and outcomes that the compiler cannot check. */
final class EveryCommandTest {
  /** The kinds that each format has brought. Nodes rely on them, so a line never changes. */
  private static final List<String> KINDS_BY_FORMAT =
      List.of(
          "Put Delete Batch Txn SetDeadline Expire Idempotent Authenticated SetStoreId ChangeAccess"
              + " CreateFirstAdmin ResetAdmin AddUser DeleteUser SetRole SetScope SetDisabled"
              + " SetPassword AddKey DeleteKey Revoke RecordKeyUse",
          "GrantLease RevokeLease EndLeases DeleteRange OrderedTxn Compact BumpRevision",
          "AddRole DeleteRole GrantPermission RevokePermission GrantRole RevokeRole EnableAuth"
              + " DisableAuth",
          "ShardOp Add SetStage SetReplicas Merge KeepTogether AllowSplit Remove Release Ingest"
              + " Acquire Discard CopyLease RegisterLeases EndCopies InstallAuthState"
              + " TwoPhaseOp Prepare Commit Resolve Forget PausePrepares",
          "Append AmendAuthState Renumber Cancel KeepExpired",
          "RequireFences RecordOutcome",
          "StandbyOp Follow Demote Promote EndRole Advance BeginCopy Copy CopyAuthState Replay"
              + " LeaseGranted LeaseEnded AccessChanged TokensEnded Compacted Released Acquired"
              + " Committed Resolved",
          "TakeOver CompactOwn KeptTogether SplitAllowed",
          "" /* only pieces of records */,
          "CheckpointLeases",
          "" /* only negative ids of leases */,
          "Labeled",
          "UpdateUser",
          "SparingLocks");

  private static final Key KEY = Key.of("k");
  private static final Command.Put PUT = new Command.Put(KEY, Value.of("v"), 9, Precondition.NONE);
  private static final Command.Delete DELETE = new Command.Delete(KEY, Precondition.NONE);
  private static final RequestId ID = new RequestId("c", 1);
  private static final AuthContext SENDER =
      new AuthContext(new Actor(new UUID(1, 2), new Credential.Certificate()), 0);

  /** The commands that come before each example. */
  private static final List<Command> BEFORE = List.of(PUT, new Command.GrantLease(7, 100));

  private final StateMachine primary = newState();

  /** Returns a command of each kind, except for steps. Each succeeds after {@link #BEFORE}. */
  static Stream<Command> examples() {
    return Stream.of(
        PUT,
        DELETE,
        new Command.Batch(List.of(DELETE)),
        new Command.Txn(List.of(), List.of(PUT), List.of()),
        new Command.DeleteRange(List.of(KeyRange.ALL), 9, 99, true, 0),
        new Command.OrderedTxn(
            new TxnTree(List.of(), List.of(new TxnTree.Write.Put(PUT)), List.of()), 9),
        new Command.SetDeadline(KEY, 99),
        new Command.SparingLocks(PUT),
        new Command.Idempotent(ID, PUT, null),
        new Command.Idempotent(ID.withFingerprint(-7), PUT, null),
        new Command.Idempotent(ID.withFingerprint(7), PUT, new Fence(3, new RequestId("d", 1))),
        new Command.Authenticated(SENDER, PUT),
        new Command.Labeled(new ChangeLabel(new ChangeId(1, 2), "größer"), null, PUT),
        new Command.ChangeAccess(new AccessChange.AddRole(new NamedRole("r", List.of()))),
        new Command.Compact(1),
        new Command.BumpRevision(9),
        new Command.GrantLease(8, 100),
        new Command.RevokeLease(7),
        new Command.EndLeases(1, List.of(new Command.OverdueLease(7, 2))),
        new Command.Expire(List.of(new Command.ExpiredKey(KEY, 1))),
        new Command.SetStoreId(5));
  }

  static Stream<Command> keyCommands() {
    return examples().filter(Command.KeyCommand.class::isInstance);
  }

  /**
   * Returns the steps of shards, of transactions over shards, and of standbys, and a checkpoint.
   * The change log carries none of them.
   */
  private static Stream<Command> steps() {
    return Stream.of(
            ShardCodecTest.commands(),
            Stream.<Command>of(
                new Command.CheckpointLeases(1, 3, List.of(new Command.LeaseTime(7, 2, 50)))),
            Stream.of(new ShardCommand.KeepExpired(), new ShardCommand.RequireFences())
                .<Command>map(Command.ShardOp::new),
            Stream.of(recording(new Outcome.KeyNotFound()))
                .flatMap(one -> Stream.of(one, one.forOldestRelease())),
            StandbyFormatsTest.allCommands().commands().stream(),
            StandbyFormatsTest.laterCommands().commands().stream(),
            StandbyFormatsTest.pieceCommands().commands().stream())
        .flatMap(commands -> commands);
  }

  private static List<Command> allCommands() {
    Stream<Command> random =
        BatchCodecTest.randomBatches().limit(2_000).flatMap(batch -> batch.commands().stream());
    return Stream.concat(Stream.concat(examples(), steps()), random).toList();
  }

  private static Command recording(Outcome outcome) {
    var recorded = new TwoPhaseCommand.RecordedOutcome("c", 1, outcome, 7);
    return new Command.TwoPhaseOp(new TwoPhaseCommand.RecordOutcome(KeyRanges.NONE, recorded));
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(EveryCommandTest::kinds)
        : Stream.of(type);
  }

  private static void assertCovers(Stream<Class<?>> kinds, Stream<?> examples) {
    Set<Class<?>> covered = examples.map(Object::getClass).collect(Collectors.toSet());
    assertEquals(
        List.of(), kinds.filter(kind -> !covered.contains(kind)).toList(), "these need an example");
  }

  @Test
  void everyKindHasAnExample() {
    assertCovers(kinds(Command.class), Stream.concat(examples(), steps()));
    assertCovers(kinds(Outcome.class), OutcomeCodecTest.outcomes().stream());
  }

  @Test
  void everyKindSurvivesItsEncodingInItsFormat() throws Exception {

    Map<Class<?>, Integer> oldest = new HashMap<>();
    for (Command command : allCommands()) {
      CommandBatch batch = new CommandBatch(1, List.of(command));
      byte[] bytes = BatchCodecTest.encode(batch);
      assertEquals(batch, BatchDecoder.decode(ByteBuffer.wrap(bytes)));
      noteRecords(command, bytes[0], oldest);
    }

    Map<String, Integer> known = new TreeMap<>();
    for (int i = 0; i < KINDS_BY_FORMAT.size(); i++) {
      for (String name : KINDS_BY_FORMAT.get(i).split(" ", -1)) {
        known.put(name, Math.max(i + 1, OldestRelease.FORMAT));
      }
    }
    Stream.of(
            Command.class,
            AccessChange.class,
            ShardCommand.class,
            TwoPhaseCommand.class,
            StandbyCommand.class,
            StandbyCommand.Step.class,
            ChangeEvent.class)
        .flatMap(EveryCommandTest::kinds)
        .forEach(
            kind -> {
              String name = kind.getSimpleName();
              assertTrue(oldest.containsKey(kind), name + " needs an example");
              assertTrue(known.containsKey(name), name + " needs a new format, and a new line");
              assertEquals(known.get(name), oldest.get(kind), "the format of " + name);
            });
    assertEquals(KINDS_BY_FORMAT.size(), BatchFormat.NEWEST);
  }

  @Test
  void noFormatIsBelowThatOfTheOldestRelease() {
    for (Command command : allCommands()) {
      assertFalse(OldestRelease.isAfter(command.format()), command::toString);
    }
    assertEquals(OldestRelease.FORMAT, Command.formatOf(List.of()));
  }

  /** Notes the oldest format in which each record occurs, at any depth. */
  private static void noteRecords(@Nullable Object value, int format, Map<Class<?>, Integer> oldest)
      throws ReflectiveOperationException {
    if (value instanceof List<?> elements) {
      for (Object element : elements) {
        noteRecords(element, format, oldest);
      }
    } else if (value instanceof Record) {
      oldest.merge(value.getClass(), format, Math::min);
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        noteRecords(component.getAccessor().invoke(value), format, oldest);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("examples")
  void onlyAKeyCommandHasARequestIdAndNoInternalOneHasASender(Command command) throws Exception {
    assertEquals(
        command instanceof Command.KeyCommand,
        isDecoded(new Command.Idempotent(ID, PUT, null), command));
    assertEquals(
        !(command instanceof Command.Internal
            || command instanceof Command.Authenticated
            || command instanceof Command.Labeled),
        isDecoded(new Command.Authenticated(SENDER, PUT), command));
  }

  /** Returns whether the decoder takes the wrapper with the command in place of its put. */
  private static boolean isDecoded(Command wrapper, Command command) throws Exception {
    byte[] outer = BatchCodecTest.encode(new CommandBatch(1, List.of(wrapper)));
    byte[] inner = BatchCodecTest.encode(new CommandBatch(1, List.of(command)));
    int size = BatchEncoder.size(command);
    ByteBuffer bytes = ByteBuffer.allocate(outer.length + size);
    bytes.put(outer, 0, outer.length - BatchEncoder.size(PUT));
    bytes.put(inner, inner.length - size, size);
    try {
      return BatchDecoder.decode(bytes.flip()).commands().size() == 1;
    } catch (MalformedBatchException _) {
      return false;
    }
  }

  @ParameterizedTest
  @MethodSource("keyCommands")
  void aKeyCommandWritesOnlyTheKeysThatItStates(Command.KeyCommand command) {
    apply(primary, BEFORE);
    Outcome outcome = apply(primary, List.of(command));

    long revision = assertInstanceOf(Outcome.KeysChanged.class, outcome).revision();
    assertNotEquals(1, revision, "the example must change a key");
    List<KeyChange> changes = Objects.requireNonNull(primary.history().at(revision)).changes();
    assertTrue(changes.size() <= command.keysWritten());
    for (KeyChange change : changes) {
      assertTrue(
          command
              .accesses()
              .anyMatch(
                  one -> one.action() == Action.WRITE_KEYS && one.range().contains(change.key())));
    }
  }

  @ParameterizedTest
  @MethodSource("keyCommands")
  void aRetryGetsTheSameOutcomeAndChangesNothing(Command command) {
    apply(primary, BEFORE);
    List<Command> request = List.of(new Command.Idempotent(ID, command, null));
    Outcome outcome = apply(primary, request);
    long revision = primary.view().revision();

    assertEquals(outcome, primary.recall(null, ID));
    assertEquals(outcome, apply(primary, request));
    assertEquals(revision, primary.view().revision());
  }

  @Test
  void theStateKeepsEachOutcomeThatARetryMustGet() {
    for (Outcome outcome : OutcomeCodecTest.outcomes()) {
      if (DedupRules.isFinal(outcome)) {
        StateMachine state = newState();
        apply(state, List.of(recording(outcome)));
        assertEquals(outcome, state.recall("c", 1, 7));
      }
    }
  }

  /** Both states apply each command at the same index, so that their leases are equal. */
  @ParameterizedTest
  @MethodSource("examples")
  void theChangeLogCarriesTheWholeEffect(Command example) {
    StateMachine standby = newState();
    apply(standby, List.of(new Command.StandbyOp(new StandbyCommand.Follow(5, 1, false))));
    apply(primary, List.of(DELETE));
    ChangeCursor at = ChangeCursor.afterEntry(0, 0);
    StandbyState role =
        new StandbyState(StandbyState.Role.FOLLOWING, 5, 1, ChangePosition.of(Map.of(0L, at)), 0);

    for (List<Command> commands : List.of(BEFORE, List.of(example.unwrapped()))) {
      assertFalse(apply(primary, commands) instanceof Outcome.Failure, "the example must succeed");
      GroupChanges changes = Objects.requireNonNull(primary.changeLog().after(0, at, 1 << 20, 0));
      var replay = new StandbyCommand.Replay(changes.records(), false);
      apply(standby, List.of(new Command.StandbyOp(new StandbyCommand.Advance(1, role, replay))));
      at = changes.to();
    }

    assertEquals(
        primary.view().hash(),
        standby.view().hash(),
        "an effect on anything but keys needs a ChangeEvent");
  }

  private static StateMachine newState() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  /** Applies the commands as the next entry, and returns the last outcome. */
  private static Outcome apply(StateMachine state, List<Command> commands) {
    long index = state.view().appliedIndex() + 1;
    return state.apply(new LogEntry(1, index, new CommandBatch(1, commands))).getLast();
  }
}
