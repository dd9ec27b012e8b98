package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.DiskInputStream;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A state has the newest version of the format only if it has what 1.3.0 does not know. */
final class NewestVersionTest {
  private static final RequestId ID = new RequestId("c", 1);

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final SnapshotFolder folder = new SnapshotFolder(disk.folder("snapshots"));
  private final StateMachine machine = machine();
  private long index;

  private static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  private Outcome apply(Command command) {
    return machine
        .apply(new LogEntry(++index, new CommandBatch(index, List.of(command))))
        .getFirst();
  }

  private SnapshotFolder.Stored write() throws IOException {
    try (StateImage image = machine.image()) {
      return folder.writeSeed(image, new SnapshotHeader(image.view(), 7), List.of(), () -> {});
    }
  }

  private int version(SnapshotFolder.Stored stored) {
    return Objects.requireNonNull(disk.contents("snapshots").get(stored.name()))[7];
  }

  static Stream<Command> commands() {
    return Stream.of(
        new Command.Compact(1),
        new Command.Idempotent(
            ID,
            new Command.Put(
                Key.of("k".repeat(70_000)), Value.of("1"), Command.NO_DEADLINE, Precondition.NONE),
            null),
        new Command.Idempotent(
            ID, new Command.DeleteRange(List.of(KeyRange.ALL), 9, 9, false, 0), null),
        new Command.Idempotent(
            ID,
            new Command.OrderedTxn(
                new TxnTree(List.of(), List.of(new TxnTree.Write.Delete(KeyRange.ALL)), List.of()),
                9),
            null));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void newThingsSurviveARestartAndARestore(Command command) throws Exception {
    apply(new Command.SetStoreId(5));
    apply(new Command.Put(Key.of("a"), Value.of("1"), Command.NO_DEADLINE, Precondition.NONE));
    assertEquals(17, version(write()));
    Outcome first = apply(command);
    SnapshotFolder.Stored stored = write();
    assertEquals(17, version(stored));

    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    AppliedState view = folder.load(stored, loader).view();
    restarted.install(loader, view);
    assertEquals(machine.view(), restarted.view());
    Outcome again =
        restarted.apply(new LogEntry(9, new CommandBatch(9, List.of(command)))).getFirst();
    assertEquals(
        first instanceof Outcome.Compacted ? new Outcome.AlreadyCompacted(1) : first, again);

    SnapshotAdoption.Adopted seed =
        new SnapshotAdoption(folder)
            .ofSeed(new DiskInputStream(disk.folder("snapshots").openToRead(stored.name())), true);
    StateMachine restored = machine();
    loader = restored.loader();
    view = folder.load(seed.stored(), loader).view();
    restored.install(loader, view);
    assertTrue(view.restored());
    assertEquals(Command.NO_STORE_ID, view.storeId());
    assertEquals(machine.view().hash(), restored.view().hash());
  }

  private void change(AccessChange change) {
    assertInstanceOf(Outcome.AccessChanged.class, apply(new Command.ChangeAccess(change)));
  }

  @Test
  void shardsSurviveARestart() throws Exception {
    apply(new Command.Put(Key.of("a"), Value.of("1"), Command.NO_DEADLINE, Precondition.NONE));
    KeyRange moved = KeyRange.prefix("m/".getBytes(StandardCharsets.UTF_8));
    apply(new Command.ShardOp(new ShardCommand.Add(moved, Map.of("n1", "host:7000"), false)));
    apply(new Command.ShardOp(new ShardCommand.Release(1, new RangeTransfer(1, false), moved)));
    SnapshotFolder.Stored stored = write();
    assertEquals(17, version(stored));
    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    restarted.install(loader, folder.load(stored, loader).view());
    assertEquals(machine.ownership().shards(), restarted.ownership().shards());
    assertEquals(machine.ownership().ownedRanges(), restarted.ownership().ownedRanges());
    assertFalse(restarted.ownership().owns(Key.of("m/a")));
  }

  @Test
  void namedRolesAndEnabledAuthSurviveARestart() throws Exception {
    User root =
        new User(new UUID(1, 1), "root", "$hash", Role.ADMIN, Scope.ALL, false, false, 0, 1, 1);
    change(new AccessChange.CreateFirstAdmin(root, null));
    assertEquals(17, version(write()));
    Permission permission = new Permission(Permission.Type.WRITE, KeyRange.of(Key.of("a")));
    change(new AccessChange.AddRole(new NamedRole("app", List.of(permission))));
    change(new AccessChange.GrantRole(root.id(), "app", 1));
    change(new AccessChange.EnableAuth(new AuthEnabled("s".repeat(43))));
    SnapshotFolder.Stored stored = write();
    assertEquals(17, version(stored));
    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    AppliedState view = folder.load(stored, loader).view();
    restarted.install(loader, view);
    assertEquals(machine.authState().entries(), restarted.authState().entries());
    assertTrue(restarted.authState().isAuthEnabled());
    SnapshotAdoption.Adopted seed =
        new SnapshotAdoption(folder)
            .ofSeed(new DiskInputStream(disk.folder("snapshots").openToRead(stored.name())), true);
    assertEquals(machine.authState().entries(), seed.authState().entries());
  }

  private boolean hasShards(SnapshotFolder.Stored stored) throws IOException {
    byte[] bytes = Objects.requireNonNull(disk.contents("snapshots").get(stored.name()));
    return SnapshotReader.hasShards(new BufferedInputStream(new ByteArrayInputStream(bytes)));
  }

  @Test
  void holdersOfLeasesAndTenanciesNeedVersion19() throws Exception {
    apply(new Command.GrantLease(1, 5_000, new LeaseOwner(null, new UUID(1, 2))));
    assertEquals(19, version(write()));
    apply(new Command.RevokeLease(1));
    Tenancy tenancy =
        new Tenancy(
            new UUID(3, 4),
            5,
            List.of(new Tenancy.Start(KeyRange.prefix(new byte[] {'t'}), 6, true)));
    Scope scope = Scope.rootedAt(Key.of("t")).withTenancy(tenancy);
    apply(
        new Command.ChangeAccess(
            new AccessChange.AddUser(
                new User(new UUID(1, 2), "acme", "", Role.WRITE, scope, false, false, 0, 1, 1))));
    assertEquals(19, version(write()));
    apply(new Command.GrantLease(2, 5_000, LeaseOwner.of(new UUID(1, 2), scope)));

    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    restarted.install(loader, folder.load(write(), loader).view());
    assertEquals(machine.leases().all(), restarted.leases().all());
    assertEquals(machine.authState().entries(), restarted.authState().entries());
  }

  @Test
  void ownersOfLeasesSurviveARestartAndARestore() throws Exception {
    apply(new Command.GrantLease(1, 5_000));
    assertEquals(17, version(write()));
    apply(new Command.GrantLease(2, 5_000, LeaseOwner.NO_ROOT));
    apply(new Command.GrantLease(3, 5_000, new LeaseOwner(Key.of("t/"), null)));
    SnapshotFolder.Stored stored = write();
    assertEquals(17, version(stored));
    assertFalse(hasShards(stored));

    SnapshotAdoption.Adopted seed =
        new SnapshotAdoption(folder)
            .ofSeed(new DiskInputStream(disk.folder("snapshots").openToRead(stored.name())), true);
    StateMachine restored = machine();
    StateLoader loader = restored.loader();
    restored.install(loader, folder.load(seed.stored(), loader).view());
    assertEquals(machine.leases().all(), restored.leases().all());
    assertEquals(MemoryEstimate.LEASE_BYTES, restored.leases().bytesOfRoots(KeyRange.ALL));

    apply(
        new Command.ShardOp(
            new ShardCommand.Add(KeyRange.of(Key.of("m")), Map.of("n1", "h:1"), false)));
    assertTrue(hasShards(write()));
    apply(new Command.Put(Key.of("a"), Value.of("1"), Command.NO_DEADLINE, Precondition.NONE));
    apply(new Command.Compact(1));
    assertTrue(hasShards(write()));
  }

  @Test
  void requiredFencesSurviveARestart() throws Exception {
    apply(new Command.ShardOp(new ShardCommand.RequireFences()));
    SnapshotFolder.Stored stored = write();
    assertEquals(17, version(stored));
    assertTrue(hasShards(stored));
    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    restarted.install(loader, folder.load(stored, loader).view());
    assertTrue(restarted.ownership().requiresFences());
  }

  @Test
  void aRequestWithoutAFingerprintKeepsVersion17() throws IOException {
    apply(
        new Command.Idempotent(
            ID,
            new Command.Put(Key.of("a"), Value.of("1"), Command.NO_DEADLINE, Precondition.NONE),
            null));
    assertEquals(17, version(write()));
  }

  @Test
  void fingerprintsAndUuidsSurviveARestart() throws Exception {
    Command put = new Command.Put(Key.of("a"), Value.EMPTY, Command.NO_DEADLINE, Precondition.NONE);
    List<RequestId> ids =
        List.of(ID.withFingerprint(5), RequestId.of(new UUID(1, 2)).withFingerprint(-6));
    apply(new Command.Idempotent(new RequestId("c", 2), put, null));
    List<Outcome> first =
        ids.stream().map(id -> apply(new Command.Idempotent(id, put, null))).toList();
    SnapshotFolder.Stored stored = write();
    assertEquals(19, version(stored));
    assertFalse(hasShards(stored));

    StateMachine restarted = machine();
    StateLoader loader = restarted.loader();
    restarted.install(loader, folder.load(stored, loader).view());
    assertEquals(first, ids.stream().map(id -> restarted.recall(null, id)).toList());
    for (RequestId id : ids) {
      assertEquals(new Outcome.RequestIdReused(), restarted.recall(null, id.withFingerprint(9)));
    }
  }
}
