package io.raftkv.bootstrap.tools.dump;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.inspect.DumpSink;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the dump of every kind of command with a golden file for each format, since scripts read
 * both. {@code -Draftkv.rewrite=true} writes the files anew.
 */
final class DumpPrinterTest {
  private static final long TIME = 1_700_000_000_123L;
  private static final long LEASE = 0x7abc_0000_0000_00ffL;
  private static final UUID ID = new UUID(1, 2);
  private static final UUID OTHER_ID = new UUID(3, 4);
  private static final Key KEY = Key.of("a");
  private static final Key ODD_KEY = Key.of("k \"\\]=\n\t\u001b[2J\u00e9\u202e\ud83d\ude00");
  private static final Key BINARY_KEY = Key.wrap(new byte[] {'z', 0, -1, -61});
  private static final Value VALUE = Value.of("v \"\\\r\n\u007f\u00fc\u2028");
  private static final Value BINARY_VALUE = Value.wrap(new byte[] {-128, 'x', -2});
  private static final KeyRange RANGE = new KeyRange(ODD_KEY, true, BINARY_KEY, false);
  private static final List<KeyRange> RANGES =
      List.of(
          KeyRange.ALL,
          RANGE,
          new KeyRange(BINARY_KEY, false, null, false),
          new KeyRange(null, false, ODD_KEY, true));
  private static final Command.Put PUT =
      new Command.Put(KEY, Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE);
  private static final Command.Delete DELETE = new Command.Delete(ODD_KEY, Precondition.NONE);
  private static final List<Comparison.Operand> OPERANDS =
      List.of(
          new Comparison.Operand.Version(1),
          new Comparison.Operand.CreateRevision(2),
          new Comparison.Operand.ModRevision(3),
          new Comparison.Operand.Content(BINARY_VALUE),
          new Comparison.Operand.Lease(LEASE),
          new Comparison.Operand.Lease(Command.NO_LEASE));

  @ParameterizedTest
  @CsvSource({"false, text.txt", "true, json.txt"})
  void printsAsTheGoldenFileSays(boolean json, String name) throws IOException {
    StringWriter out = new StringWriter();
    for (boolean values : List.of(false, true)) {
      printEverything(new DumpPrinter(json ? new JsonFormat(out) : new TextFormat(out), values));
    }
    String printed = out.toString().replace(" \n", " $\n"); // editors drop blanks at a line's end
    Path golden = Path.of("src/test/resources/dump", name);
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.writeString(golden, printed, UTF_8);
    }
    assertEquals(Files.readString(golden, UTF_8), printed);
  }

  @Test
  void everyKindHasAnExample() {
    assertCovers(Command.class, commands());
    assertCovers(AccessChange.class, accessChanges());
    assertCovers(ShardCommand.class, shardCommands());
    assertCovers(TwoPhaseCommand.class, twoPhaseCommands());
  }

  private static void assertCovers(Class<?> type, List<?> examples) {
    Set<Class<?>> covered = examples.stream().map(Object::getClass).collect(Collectors.toSet());
    assertEquals(List.of(), kinds(type).filter(kind -> !covered.contains(kind)).toList());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(DumpPrinterTest::kinds)
        : Stream.of(type);
  }

  private static void printEverything(DumpSink sink) {
    sink.segment("wal/\u001b \"\u00e9.log");
    for (Command command : commands()) {
      sink.record(new LogEntry(2, 7, new CommandBatch(TIME, List.of(command))), 64, 6);
    }
    sink.segment("second.log");
    sink.record(new LogEntry(2, 8, new CommandBatch(0, List.of(PUT, DELETE))), 128, 7);
    StateDigest hash = new StateDigest(-1, 2);
    sink.snapshot("old.rkv", new SnapshotSummary(1, 2, 0, hash, Command.NO_STORE_ID, 0));
    sink.snapshot("new\n.rkv", new SnapshotSummary(9, 8, 3, hash, 0xabc, TIME));
    sink.lease(new Lease(1, 2, 3, null));
    sink.lease(new Lease(2, 9, 3).withCheckpoint(4, 5));
    sink.lease(new Lease(4, 5, 6, LeaseOwner.NO_ROOT));
    sink.lease(new Lease(LEASE, 7, 8, new LeaseOwner(BINARY_KEY, null)));
    sink.key(KEY, VersionedValue.copy(Value.EMPTY, 1, 2, 3, Command.NO_DEADLINE, Command.NO_LEASE));
    sink.key(ODD_KEY, VersionedValue.copy(BINARY_VALUE, 4, 5, 6, TIME, Command.NO_LEASE));
    sink.key(BINARY_KEY, VersionedValue.copy(VALUE, 7, 8, 9, Command.NO_DEADLINE, LEASE));
  }

  private static List<Command> commands() {
    AuthContext user = new AuthContext(new Actor(ID, new Credential.Certificate()), 1);
    Command retried = new Command.Idempotent(new RequestId("client-1", 5), PUT, null);
    List<Command> all = new ArrayList<>(keyCommands());
    all.addAll(transactions());
    all.addAll(
        List.of(
            retried,
            new Command.Authenticated(user, retried),
            new Command.Labeled(new ChangeLabel(new ChangeId(TIME, 7), "why"), null, PUT),
            new Command.SparingLocks(PUT),
            new Command.Compact(5),
            new Command.BumpRevision(6),
            new Command.SetStoreId(-2),
            new Command.GrantLease(1, 2, null),
            new Command.GrantLease(3, 4, LeaseOwner.NO_ROOT),
            new Command.GrantLease(LEASE, 5, new LeaseOwner(ODD_KEY, null)),
            new Command.RevokeLease(LEASE),
            new Command.RevokeLease(Command.NO_LEASE),
            new Command.CheckpointLeases(1, 2, List.of(new Command.LeaseTime(LEASE, 3, 4))),
            new Command.EndLeases(1, List.of()),
            new Command.EndLeases(
                2, List.of(new Command.OverdueLease(1, 2), new Command.OverdueLease(LEASE, 3)))));
    accessChanges().forEach(change -> all.add(new Command.ChangeAccess(change)));
    shardCommands().forEach(step -> all.add(new Command.ShardOp(step)));
    twoPhaseCommands().forEach(step -> all.add(new Command.TwoPhaseOp(step)));
    all.add(new Command.StandbyOp(new StandbyCommand.Demote(5)));
    StandbyState copying = new StandbyState(StandbyState.Role.COPYING, 5, 6, null, 0);
    all.add(
        new Command.StandbyOp(
            new StandbyCommand.Advance(1, copying, new StandbyCommand.BeginCopy(9))));
    return all;
  }

  private static List<Command> keyCommands() {
    return List.of(
        PUT,
        new Command.Put(ODD_KEY, VALUE, TIME, new Precondition.Exists(), LEASE),
        new Command.Put(BINARY_KEY, BINARY_VALUE, TIME, new Precondition.Absent()),
        DELETE,
        new Command.Delete(KEY, new Precondition.VersionIs(3)),
        new Command.Delete(KEY, new Precondition.RevisionIn(List.of(4L, 5L))),
        new Command.Delete(KEY, new Precondition.RevisionIn(List.of())),
        new Command.SetDeadline(KEY, TIME),
        new Command.SetDeadline(BINARY_KEY, Command.NO_DEADLINE),
        new Command.Batch(List.of(PUT, DELETE)),
        new Command.Expire(List.of()),
        new Command.Expire(
            List.of(new Command.ExpiredKey(ODD_KEY, 1), new Command.ExpiredKey(BINARY_KEY, 2))),
        new Command.DeleteRange(List.of(), 1, 2, false, 3),
        new Command.DeleteRange(RANGES, 4, 5, true, 6));
  }

  private static List<Command> transactions() {
    Comparison.Relation[] relations = Comparison.Relation.values();
    List<Comparison> comparisons = new ArrayList<>();
    List<TxnTree.Condition> conditions = new ArrayList<>();
    for (int i = 0; i < OPERANDS.size(); i++) {
      Comparison.Relation relation = relations[i % relations.length];
      comparisons.add(new Comparison(KEY, relation, OPERANDS.get(i)));
      conditions.add(
          new TxnTree.Condition(RANGES.get(i % RANGES.size()), relation, OPERANDS.get(i)));
    }
    TxnTree empty = new TxnTree(List.of(), List.of(), List.of());
    List<TxnTree.Step> writes =
        List.of(
            new TxnTree.Write.Put(PUT),
            new TxnTree.Write.Rewrite(KEY, null, null),
            new TxnTree.Write.Rewrite(KEY, VALUE, new TxnTree.Lifetime(TIME, LEASE)),
            new TxnTree.Write.Rewrite(
                KEY, null, new TxnTree.Lifetime(Command.NO_DEADLINE, Command.NO_LEASE)),
            new TxnTree.Write.Delete(KeyRange.ALL),
            new TxnTree.Write.Delete(RANGE));
    List<TxnTree.Step> nested =
        List.of(
            new TxnTree.Step.Nested(empty),
            new TxnTree.Step.Nested(new TxnTree(List.of(), List.of(), writes.subList(0, 2))));
    return List.of(
        new Command.Txn(List.of(), List.of(), List.of()),
        new Command.Txn(comparisons, List.of(PUT, DELETE), List.of(DELETE)),
        new Command.OrderedTxn(empty, 1),
        new Command.OrderedTxn(new TxnTree(conditions, writes, nested), 2));
  }

  private static List<AccessChange> accessChanges() {
    User user = new User(ID, "ann", "$2b$hash", Role.ADMIN, Scope.ALL, false, false, 1, 2, 3);
    KeyDigest digest = KeyDigest.wrap(new byte[KeyDigest.BYTES]);
    ApiKey key = new ApiKey(OTHER_ID, digest, ID, "ci", Role.ADMIN, Scope.ALL, 1, 2, 3);
    Permission permission = new Permission(Permission.Type.READ_WRITE, KeyRange.of(KEY));
    return List.of(
        new AccessChange.CreateFirstAdmin(user, key),
        new AccessChange.ResetAdmin(user),
        new AccessChange.AddUser(user),
        new AccessChange.DeleteUser(ID),
        new AccessChange.SetRole(ID, Role.ADMIN, TIME),
        new AccessChange.SetScope(ID, Scope.rootedAt(KEY), TIME),
        new AccessChange.SetDisabled(ID, true, TIME),
        new AccessChange.SetPassword(ID, "$2b$hash", 1, TIME),
        new AccessChange.AddKey(key),
        new AccessChange.DeleteKey(OTHER_ID),
        new AccessChange.Revoke(new RevokedToken(OTHER_ID, ID, TIME)),
        new AccessChange.RecordKeyUse(List.of(new AccessChange.Use(OTHER_ID, TIME))),
        new AccessChange.AddRole(new NamedRole("app", List.of(permission))),
        new AccessChange.DeleteRole("app"),
        new AccessChange.GrantPermission("app", permission),
        new AccessChange.RevokePermission("app", permission.range()),
        new AccessChange.GrantRole(ID, "app", TIME),
        new AccessChange.RevokeRole(ID, "app", TIME),
        new AccessChange.EnableAuth(new AuthEnabled("s".repeat(43))),
        new AccessChange.DisableAuth(),
        new AccessChange.UpdateUser(ID, user.privileges(), user.privileges(), TIME));
  }

  private static List<ShardCommand> shardCommands() {
    Map<String, String> replicas = Map.of("n2", "b:1", "n1", "a:1");
    RangeTransfer transfer = new RangeTransfer(1, false);
    TransferredKey.LeaseCopy lease = new TransferredKey.LeaseCopy(LEASE, 9);
    List<TransferredKey> keys =
        List.of(
            new TransferredKey(KEY, new TransferredKey.Content(VALUE, 1, 2, 3, 0, 0)),
            new TransferredKey(ODD_KEY, null));
    List<AuthEntry> entries = List.of(new NamedRole("app", List.of()));
    return List.of(
        new ShardCommand.Add(RANGE, replicas, false),
        new ShardCommand.SetStage(1, Shard.Stage.SERVING, false),
        new ShardCommand.SetReplicas(1, replicas),
        new ShardCommand.Merge(1, 2),
        new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(RANGE, 3)),
        new ShardCommand.AllowSplit(KeyRange.ALL),
        new ShardCommand.Remove(1),
        new ShardCommand.Renumber(1, 2),
        new ShardCommand.Cancel(1, 2),
        new ShardCommand.Release(2, transfer, RANGE),
        new ShardCommand.Ingest(2, List.of(lease), keys, 3),
        new ShardCommand.Append(2, KEY, 3, VALUE),
        new ShardCommand.Acquire(2, transfer, KeyRange.ALL, 3),
        new ShardCommand.Discard(2, RANGE, 3),
        new ShardCommand.CopyLease(lease),
        new ShardCommand.RegisterLeases(1, List.of(2L, 3L)),
        new ShardCommand.EndCopies(List.of(lease)),
        new ShardCommand.KeepExpired(),
        new ShardCommand.RequireFences(),
        new ShardCommand.InstallAuthState(entries),
        new ShardCommand.AmendAuthState(1, List.of(), entries));
  }

  private static List<TwoPhaseCommand> twoPhaseCommands() {
    var outcome = new TwoPhaseCommand.RecordedOutcome("c\n1", 2, new Outcome.Written(3, 4), 0);
    return List.of(
        new TwoPhaseCommand.Prepare(ID, 2, KeyRanges.ALL),
        new TwoPhaseCommand.Commit(ID, List.of(), List.of(), null),
        new TwoPhaseCommand.Resolve(ID, List.of()),
        new TwoPhaseCommand.Forget(ID),
        new TwoPhaseCommand.PausePrepares(5),
        new TwoPhaseCommand.RecordOutcome(KeyRanges.ALL, outcome));
  }
}
