package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads snapshots in versions that nothing writes any more. The last writer of those versions made
 * each file from the state that {@link #state} returns.
 */
final class KeptSnapshotsTest {
  private static final Path KEPT = Path.of("src/test/resources/older-snapshots");

  private static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  private static Command put(String key, long lease) {
    return new Command.Put(Key.of(key), Value.of("v"), 0, Precondition.NONE, lease);
  }

  /** Returns a state with what the version has brought. */
  static StateMachine state(int version) {
    Command grant = new Command.GrantLease(7, 5_000);
    Command owned = new Command.GrantLease(8, 6_000, new LeaseOwner(Key.of("t/"), null));
    Command deletion = new Command.DeleteRange(List.of(KeyRange.of(Key.of("a"))), 9, 9, false, 0);
    NamedRole role =
        new NamedRole("app", List.of(new Permission(Permission.Type.WRITE, KeyRange.ALL)));
    List<Command> commands = new ArrayList<>(List.of(new Command.SetStoreId(5), put("a", 0)));
    commands.addAll(
        switch (version) {
          case 6 ->
              List.of(
                  grant,
                  put("b", 7),
                  new Command.Compact(1),
                  new Command.Idempotent(new RequestId("c", 1), deletion, null));
          case 7 -> List.of(new Command.ChangeAccess(new AccessChange.AddRole(role)));
          case 8 ->
              List.of(
                  new Command.ShardOp(
                      new ShardCommand.Add(KeyRange.of(Key.of("m")), Map.of("n1", "h:1"), false)));
          case 9 -> List.of(grant, owned, put("t/b", 8));
          case 10 -> List.of(new Command.ShardOp(new ShardCommand.RequireFences()));
          case 16 ->
              List.of(
                  grant,
                  owned,
                  new Command.CheckpointLeases(3, 1, List.of(new Command.LeaseTime(7, 3, 2_000))));
          default -> List.of();
        });
    StateMachine machine = machine();
    for (int i = 0; i < commands.size(); i++) {
      var _ = machine.apply(new LogEntry(3, i + 1, new CommandBatch(1, List.of(commands.get(i)))));
    }
    return machine;
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7, 8, 9, 10, 16})
  void aKeptSnapshotHasItsState(int version) throws Exception {
    byte[] bytes = Files.readAllBytes(KEPT.resolve("snapshot-" + version + ".rkv"));
    assertEquals(version, bytes[7]);
    StateMachine read = machine();
    StateLoader loader = read.loader();
    read.install(loader, SnapshotReader.load(new ByteArrayInputStream(bytes), loader).view());

    StateMachine expected = state(version);
    assertEquals(version == 5 ? expected.view().asRestored() : expected.view(), read.view());
    assertEquals(expected.compacted(), read.compacted());
    assertEquals(expected.leases().all(), read.leases().all());
    assertEquals(expected.authState().entries(), read.authState().entries());
    assertEquals(expected.ownership().shards(), read.ownership().shards());
    RequestId id = new RequestId("c", 1);
    assertEquals(expected.recall(null, id), read.recall(null, id));
  }
}
