package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.shard.TxnIntent;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The steps and entries of shards survive their encoding, and no beginning of one is taken. */
final class ShardCodecTest {
  private static final KeyRange RANGE = new KeyRange(Key.of("a"), true, Key.of("b"), false);
  private static final Map<String, String> NODES = Map.of("n1", "h:1", "n2", "h:2");
  private static final User ANN =
      new User(new UUID(1, 2), "ann", "$", Role.WRITE, Scope.ALL, false, false, 0, 1, 1);

  private static final UUID ID = new UUID(3, 4);
  private static final List<Mutation> MUTATIONS =
      List.of(
          new Mutation.Put(Key.of("a"), Value.of("v"), 1, 2),
          new Mutation.Put(Key.of("b"), null, 3, 4),
          new Mutation.Delete(RANGE));
  private static final List<TxnIntent.ShardWrites> SECONDARY_WRITES =
      List.of(new TxnIntent.ShardWrites(2, MUTATIONS), new TxnIntent.ShardWrites(0, List.of()));

  static Stream<Command> commands() {
    return Stream.concat(
        steps().map(Command.ShardOp::new),
        Stream.of(
                new TwoPhaseCommand.Prepare(ID, 5, KeyRanges.ALL.without(RANGE)),
                new TwoPhaseCommand.Commit(ID, MUTATIONS, SECONDARY_WRITES, null),
                new TwoPhaseCommand.Commit(
                    ID,
                    List.of(),
                    SECONDARY_WRITES,
                    new TwoPhaseCommand.RecordedOutcome(
                        "c", 6, new Outcome.BatchApplied(7, List.of(8L)), 0)),
                new TwoPhaseCommand.Resolve(ID, MUTATIONS),
                new TwoPhaseCommand.Forget(ID),
                new TwoPhaseCommand.PausePrepares(9))
            .map(Command.TwoPhaseOp::new));
  }

  private static Stream<ShardCommand> steps() {
    TransferredKey.LeaseCopy lease = new TransferredKey.LeaseCopy(7, 60_000);
    return Stream.of(
        new ShardCommand.Add(RANGE, NODES, false),
        new ShardCommand.SetStage(3, Shard.Stage.SERVING, true),
        new ShardCommand.Remove(4),
        new ShardCommand.Renumber(4, 5),
        new ShardCommand.Cancel(4, 6),
        new ShardCommand.Append(5, Key.of("a"), 6, Value.of("part")),
        new ShardCommand.AmendAuthState(-7, List.of(new AuthRevision(2)), List.of(ANN, ANN)),
        new ShardCommand.RegisterLeases(3, List.of(7L, 8L)),
        new ShardCommand.Add(RANGE, NODES, true),
        new ShardCommand.Merge(3, 4),
        new ShardCommand.KeepTogether(new ShardEntry.NoSplitRange(RANGE, 9)),
        new ShardCommand.AllowSplit(RANGE),
        new ShardCommand.SetReplicas(3, NODES),
        new ShardCommand.Release(6, new RangeTransfer(3, true), RANGE),
        new ShardCommand.Ingest(
            5,
            List.of(lease),
            List.of(
                new TransferredKey(
                    Key.of("a"), new TransferredKey.Content(Value.of("v"), 1, 2, 3, 4, 7)),
                new TransferredKey(Key.of("ab"), null)),
            9),
        new ShardCommand.Acquire(6, new RangeTransfer(3, false), RANGE, 10),
        new ShardCommand.Discard(7, KeyRange.ALL, 500),
        new ShardCommand.CopyLease(lease),
        new ShardCommand.EndCopies(List.of(lease, lease)),
        new ShardCommand.InstallAuthState(List.of(new AuthRevision(3), ANN)));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void aStepSurvivesItsEncoding(Command step) throws Exception {
    CommandBatch batch = new CommandBatch(8, List.of(step));
    ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, bytes);
    assertEquals(0, bytes.remaining());
    assertEquals(OldestRelease.FORMAT, bytes.get(0));
    assertEquals(batch, BatchDecoder.decode(bytes.flip()));
    for (int length = 0; length < bytes.limit(); length++) {
      ByteBuffer beginning = bytes.slice(0, length);
      assertThrows(MalformedBatchException.class, () -> BatchDecoder.decode(beginning));
    }
  }

  @Test
  void theStepThatKeepsExpiredKeysSurvivesItsEncoding() throws Exception {
    CommandBatch batch =
        new CommandBatch(8, List.of(new Command.ShardOp(new ShardCommand.KeepExpired())));
    ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, bytes);

    assertEquals(batch, BatchDecoder.decode(bytes.flip()));
  }

  @Test
  void fencesHaveFixedBytesSinceTheSixthFormat() throws Exception {
    Command delete = new Command.Delete(Key.of("q"), Precondition.NONE);
    RequestId id = new RequestId("c", 2);
    TwoPhaseCommand.RecordedOutcome answer =
        new TwoPhaseCommand.RecordedOutcome("c", 2, new Outcome.KeyNotFound(), 0);
    Map<Command, String> golden =
        Map.of(
            new Command.Idempotent(id, delete, new Fence(3, null)),
            "23 0163 0000000000000002 0000000000000003 00 02 000171 00",
            new Command.Idempotent(id, delete, new Fence(3, new RequestId("d", 4))),
            "23 0163 0000000000000002 0000000000000003 01 0164 0000000000000004 02 000171 00",
            new Command.ShardOp(new ShardCommand.RequireFences()),
            "18 26",
            new Command.TwoPhaseOp(new TwoPhaseCommand.RecordOutcome(KeyRanges.NONE, answer)),
            "19 06 00000000 0163 0000000000000002 07");
    for (Map.Entry<Command, String> one : golden.entrySet()) {
      CommandBatch batch = new CommandBatch(8, List.of(one.getKey()));
      ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
      BatchEncoder.encode(batch, bytes);
      String rest = ("0000000000000008 00000001" + one.getValue()).replace(" ", "");
      assertEquals("0c" + rest, HexFormat.of().formatHex(bytes.array()));
      assertEquals(batch, BatchDecoder.decode(bytes.flip()));
      assertEquals(
          batch, BatchDecoder.decode(ByteBuffer.wrap(HexFormat.of().parseHex("06" + rest))));
    }
  }

  static Stream<ShardEntry> entries() {
    return Stream.of(
        new ShardEntry.OwnedRanges(KeyRanges.ALL.without(RANGE), 3),
        new ShardEntry.OwnedRanges(KeyRanges.NONE, 0),
        new ShardEntry.LastId(4),
        new ShardEntry.KeepsExpired(),
        new ShardEntry.RequiresFences(),
        new ShardEntry.LeaseShard(7, 3),
        new ShardEntry.NoSplitRange(RANGE, 5),
        new ShardEntry.CompletedTransfer(RANGE, 1, 2, 3),
        new ShardEntry.PrepareGate(6, 7),
        new TxnIntent(ID, 1, KeyRanges.ALL, SECONDARY_WRITES),
        new Shard(5, RANGE, Shard.Stage.FILLING, 2, 5, NODES, 4, true),
        new Shard(4, RANGE, Shard.Stage.RETURNING, 2, 5, NODES, 0, false));
  }

  @ParameterizedTest
  @MethodSource("entries")
  void anEntrySurvivesItsEncoding(ShardEntry entry) {
    ByteBuffer bytes = ByteBuffer.allocate(ShardEntryCodec.size(entry));
    ShardEntryCodec.encode(entry, bytes);
    assertEquals(0, bytes.remaining());
    assertEquals(entry, ShardEntryCodec.entry(bytes.flip()));
  }
}
