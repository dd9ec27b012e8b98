package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.access.DirectoryHead;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Claim;
import io.raftkv.domain.shard.Edit;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardStep;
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
  private static final List<Edit> EDITS =
      List.of(
          new Edit.Put(Key.of("a"), Value.of("v"), 1, 2),
          new Edit.Put(Key.of("b"), null, 3, 4),
          new Edit.Delete(RANGE));
  private static final List<Claim.Share> OWED =
      List.of(new Claim.Share(2, EDITS), new Claim.Share(0, List.of()));

  static Stream<Command> commands() {
    return Stream.concat(
        steps().map(Command.ForShards::new),
        Stream.of(
                new ClaimStep.Take(ID, 5, KeyRanges.ALL.without(RANGE)),
                new ClaimStep.Commit(ID, EDITS, OWED, null),
                new ClaimStep.Commit(
                    ID,
                    List.of(),
                    OWED,
                    new ClaimStep.Answer("c", 6, new Outcome.BatchApplied(7, List.of(8L)))),
                new ClaimStep.Settle(ID, EDITS),
                new ClaimStep.Forget(ID),
                new ClaimStep.Pause(9))
            .map(Command.ForClaims::new));
  }

  private static Stream<ShardStep> steps() {
    Arrival.LeaseCopy lease = new Arrival.LeaseCopy(7, 60_000);
    return Stream.of(
        new ShardStep.Add(RANGE, NODES),
        new ShardStep.Advance(3, Shard.Stage.SERVING, true),
        new ShardStep.Remove(4),
        new ShardStep.Renumber(4, 5),
        new ShardStep.Cancel(4, 6),
        new ShardStep.Append(5, Key.of("a"), 6, Value.of("part")),
        new ShardStep.AmendDirectory(-7, List.of(new DirectoryHead(2)), List.of(ANN, ANN)),
        new ShardStep.Lend(3, List.of(7L, 8L)),
        new ShardStep.Add(RANGE, NODES, true),
        new ShardStep.Merge(3, 4),
        new ShardStep.KeepTogether(new ShardEntry.Together(RANGE, 9)),
        new ShardStep.LetSplit(RANGE),
        new ShardStep.Place(3, NODES),
        new ShardStep.Release(6, new Move(3, true), RANGE),
        new ShardStep.Adopt(
            5,
            List.of(lease),
            List.of(
                new Arrival(Key.of("a"), new Arrival.Content(Value.of("v"), 1, 2, 3, 4, 7)),
                new Arrival(Key.of("ab"), null)),
            9),
        new ShardStep.Hold(6, new Move(3, false), RANGE, 10),
        new ShardStep.Discard(7, KeyRange.ALL, 500),
        new ShardStep.CopyLease(lease),
        new ShardStep.EndCopies(List.of(lease, lease)),
        new ShardStep.AdoptDirectory(List.of(new DirectoryHead(3), ANN)));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void aStepSurvivesItsEncoding(Command step) throws Exception {
    CommandBatch batch = new CommandBatch(8, List.of(step));
    ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, bytes);
    assertEquals(0, bytes.remaining());
    boolean isFifth =
        step instanceof Command.ForShards(ShardStep inner)
            && List.of("Renumber", "Cancel", "Append", "AmendDirectory")
                .contains(inner.getClass().getSimpleName());
    assertEquals(isFifth ? BatchFormat.FIFTH : BatchFormat.FOURTH, bytes.get(0));
    assertEquals(batch, BatchDecoder.decode(bytes.flip()));
    for (int length = 0; length < bytes.limit(); length++) {
      ByteBuffer beginning = bytes.slice(0, length);
      assertThrows(MalformedBatchException.class, () -> BatchDecoder.decode(beginning));
    }
  }

  @Test
  void theStepThatKeepsLapsedKeysNeedsTheFifthFormat() throws Exception {
    CommandBatch batch =
        new CommandBatch(8, List.of(new Command.ForShards(new ShardStep.KeepLapsed())));
    ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
    BatchEncoder.encode(batch, bytes);
    assertEquals(BatchFormat.FIFTH, bytes.get(0));
    assertEquals(batch, BatchDecoder.decode(bytes.flip()));
  }

  @Test
  void fencesHaveFixedBytesInTheSixthFormat() throws Exception {
    Command delete = new Command.Delete(Key.of("q"), Precondition.NONE);
    RequestId id = new RequestId("c", 2);
    ClaimStep.Answer answer = new ClaimStep.Answer("c", 2, new Outcome.KeyNotFound());
    Map<Command, String> golden =
        Map.of(
            new Command.Once(id, delete, new Fence(3, null)),
            "23 0163 0000000000000002 0000000000000003 00 02 000171 00",
            new Command.Once(id, delete, new Fence(3, new RequestId("d", 4))),
            "23 0163 0000000000000002 0000000000000003 01 0164 0000000000000004 02 000171 00",
            new Command.ForShards(new ShardStep.RequireFences()),
            "18 26",
            new Command.ForClaims(new ClaimStep.Remember(KeyRanges.NONE, answer)),
            "19 06 00000000 0163 0000000000000002 07");
    for (Map.Entry<Command, String> one : golden.entrySet()) {
      CommandBatch batch = new CommandBatch(8, List.of(one.getKey()));
      ByteBuffer bytes = ByteBuffer.allocate(BatchEncoder.size(batch));
      BatchEncoder.encode(batch, bytes);
      assertEquals(
          ("06 0000000000000008 00000001" + one.getValue()).replace(" ", ""),
          HexFormat.of().formatHex(bytes.array()));
      assertEquals(batch, BatchDecoder.decode(bytes.flip()));
    }
  }

  static Stream<ShardEntry> entries() {
    return Stream.of(
        new ShardEntry.Holding(KeyRanges.ALL.without(RANGE), 3),
        new ShardEntry.Holding(KeyRanges.NONE, 0),
        new ShardEntry.LastId(4),
        new ShardEntry.KeepsLapsed(),
        new ShardEntry.RequiresFences(),
        new ShardEntry.Loan(7, 3),
        new ShardEntry.Together(RANGE, 5),
        new ShardEntry.Handover(RANGE, 1, 2, 3),
        new ShardEntry.ClaimGate(6, 7),
        new Claim(ID, 1, KeyRanges.ALL, OWED),
        new Shard(5, RANGE, Shard.Stage.FILLING, 2, 5, NODES, 4, true),
        new Shard(4, RANGE, Shard.Stage.RETURNING, 2, 5, NODES));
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
