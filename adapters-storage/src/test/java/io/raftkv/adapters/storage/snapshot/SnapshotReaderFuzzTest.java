package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any snapshot with correct checksums is loaded and can be written again, or is refused. */
final class SnapshotReaderFuzzTest implements FuzzTarget<StateMachine> {
  private static final KeyRange RANGE = new KeyRange(Key.of("m"), true, Key.of("n"), false);
  private static final UUID ID = new UUID(1, 2);

  @Test
  void anySnapshotIsLoadedOrRefused() throws Exception {
    Fuzzer.run(this, 2_000);
  }

  private static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  /** Returns commands after which a snapshot has each kind of block. */
  private static List<Command> commands() {
    Command.Put put = new Command.Put(Key.of("a"), Value.of("x"), 9_000, Precondition.NONE, 7);
    Scope scope = Scope.of(List.of(Key.of("a")));
    KeyDigest digest = KeyDigest.wrap(new byte[KeyDigest.BYTES]);
    Permission permission = new Permission(Permission.Type.of(1), RANGE);
    return List.of(
        new Command.SetStoreId(5),
        new Command.GrantLease(7, 5_000, new LeaseOwner(Key.of("a"), null)),
        new Command.Idempotent(new RequestId("c", 1), put, null),
        new Command.Idempotent(new RequestId("c", 2), new Command.Batch(List.of(put, put)), null),
        new Command.Put(Key.of("b"), Value.EMPTY, 0, Precondition.NONE),
        new Command.Compact(1),
        new Command.ChangeAccess(
            new AccessChange.AddUser(
                new User(ID, "ann", "$", Role.WRITE, scope, false, false, 0, 1, 1))),
        new Command.ChangeAccess(
            new AccessChange.AddKey(new ApiKey(ID, digest, ID, "key", Role.WRITE, scope, 1, 0, 0))),
        new Command.ChangeAccess(
            new AccessChange.AddRole(new NamedRole("app", List.of(permission)))),
        new Command.ChangeAccess(new AccessChange.GrantRole(ID, "app", 2)),
        new Command.ShardOp(new ShardCommand.Add(RANGE, Map.of("n1", "h:1"), false)),
        new Command.ShardOp(new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(RANGE, 9))),
        new Command.ShardOp(new ShardCommand.RegisterLeases(1, List.of(7L))),
        new Command.TwoPhaseOp(new TwoPhaseCommand.Prepare(ID, 0, KeyRanges.ALL.without(RANGE))));
  }

  /** Returns the header and the blocks. */
  private static List<byte[]> write(StateMachine machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = machine.image()) {
      SnapshotWriter.write(image, 1, out);
    }
    byte[] bytes = out.toByteArray();
    int at = SnapshotFormat.HEADER_BYTES;
    List<byte[]> parts = new ArrayList<>(List.of(Arrays.copyOf(bytes, at)));
    while (at < bytes.length) {
      int length = SnapshotFormat.BLOCK_HEADER_BYTES + ByteBuffer.wrap(bytes).getInt(at + 1);
      parts.add(Arrays.copyOfRange(bytes, at, at + length));
      at += length;
    }
    return parts;
  }

  /** Returns the snapshot up to each block. That block takes all bytes that a mutation adds. */
  @Override
  public List<byte[]> samples() throws IOException {
    StateMachine machine = machine();
    var _ = machine.apply(new LogEntry(1, new CommandBatch(1, commands())));
    List<byte[]> parts = write(machine);
    List<byte[]> samples = new ArrayList<>();
    byte[] before = parts.getFirst();
    for (byte[] block : parts.subList(1, parts.size() - 1)) {
      byte[] sample = SnapshotBytes.concat(before, block);
      samples.add(ByteBuffer.wrap(sample).putInt(before.length + 1, Integer.MAX_VALUE).array());
      before = SnapshotBytes.concat(before, block);
    }
    assertEquals(7, samples.size(), "the kinds of blocks");
    return samples;
  }

  @Override
  public byte[] repair(byte[] input) {
    return SnapshotBytes.withChecksums(input);
  }

  /** Loads the snapshot twice: the state's hash, which the header must state, is a checksum too. */
  @Override
  public @Nullable StateMachine parse(byte[] input) throws IOException {
    StateCheck state = new StateCheck();
    try {
      var _ = SnapshotReader.load(source(input), state);
    } catch (MalformedBytesException refused) {
      if (!String.valueOf(refused.getMessage()).matches(".*(keys instead of|another hash).*")) {
        return null;
      }
    }
    int end = input.length - SnapshotFormat.BLOCK_HEADER_BYTES - SnapshotFormat.SHA256_BYTES;
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(input, end)).putLong(24, state.keys());
    bytes.putLong(32, 0); // at a later time the clients would expire, which changes the hash
    bytes.putLong(40, state.hash().high()).putLong(48, state.hash().low());
    return load(new SnapshotBytes(bytes.array()).fixHeaderChecksum().withEnd());
  }

  private static InputStream source(byte[] bytes) {
    return new ByteArrayInputStream(bytes);
  }

  private static StateMachine load(byte[] bytes) {
    StateMachine machine = machine();
    StateLoader loader = machine.loader();
    machine.install(
        loader, assertDoesNotThrow(() -> SnapshotReader.load(source(bytes), loader)).view());
    return machine;
  }

  @Override
  public void check(StateMachine machine) throws IOException {
    byte[] written = write(machine).stream().reduce(new byte[0], SnapshotBytes::concat);
    assertEquals(machine.view(), load(written).view());
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (1 << 20) + 200L * inputBytes;
  }
}
