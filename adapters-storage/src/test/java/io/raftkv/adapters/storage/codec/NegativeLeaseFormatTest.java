package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lease may have any id, also in the formats that releases before 1.3.0 wrote. */
final class NegativeLeaseFormatTest {
  private static final Key KEY = Key.of("k");
  private static final UUID TXN = new UUID(1, 2);
  private static final ChangeCursor END = new ChangeCursor(1, 1, 1, 0);
  private static final ChangePosition AT =
      new ChangePosition(Map.of(0L, END), List.of(), List.of());

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
  void everyIdSurvivesInABatch(long lease) throws Exception {
    for (Command command : commands(lease)) {
      CommandBatch batch = new CommandBatch(1, List.of(command));
      byte[] bytes = BatchCodecTest.encode(batch);
      assertEquals(batch, BatchDecoder.decode(ByteBuffer.wrap(bytes)));
      bytes[0] = 11;
      assertEquals(batch, BatchDecoder.decode(ByteBuffer.wrap(bytes)));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
  void everyIdSurvivesInChanges(long lease) throws Exception {
    ChangeLogCodec codec = new ChangeLogCodec();
    for (ChangeRecord record : List.of(granted(lease), written(lease))) {
      ChangeBatch batch = new ChangeBatch(1, AT, AT, 1, ChangeBatch.End.CURRENT, List.of(record));
      byte[] bytes = codec.encode(batch);
      assertEquals(batch, codec.decodeBatch(ByteBuffer.wrap(bytes)));
      bytes[0] = (byte) (lease < 0 ? 4 : 2);
      assertEquals(batch, codec.decodeBatch(ByteBuffer.wrap(bytes)));
    }
  }

  private static List<Command> commands(long lease) {
    var put = new Command.Put(KEY, Value.EMPTY, 0, Precondition.NONE, lease);
    var rewrite = new TxnTree.Write.Rewrite(KEY, null, new TxnTree.Lifetime(0, lease));
    var nested = new TxnTree.Step.Nested(new TxnTree(List.of(), List.of(), List.of(rewrite)));
    var copy = new TransferredKey.LeaseCopy(lease, 1);
    List<TransferredKey> keys = List.of(new TransferredKey(KEY, content(lease)));
    List<Mutation> writes = List.of(new Mutation.Put(KEY, null, 0, lease));
    var elsewhere = new TxnIntent.ShardWrites(1, writes);
    return List.of(
        new Command.GrantLease(lease, 1),
        put,
        new Command.Batch(List.of(put)),
        new Command.Txn(List.of(), List.of(), List.of(put)),
        ordered(new TxnTree.Write.Put(put)),
        ordered(nested),
        new Command.ShardOp(new ShardCommand.CopyLease(copy)),
        new Command.ShardOp(new ShardCommand.EndCopies(List.of(copy))),
        new Command.ShardOp(new ShardCommand.Ingest(1, List.of(copy), List.of(), 1)),
        new Command.ShardOp(new ShardCommand.Ingest(1, List.of(), keys, 1)),
        new Command.TwoPhaseOp(new TwoPhaseCommand.Commit(TXN, writes, List.of(), null)),
        new Command.TwoPhaseOp(
            new TwoPhaseCommand.Commit(TXN, List.of(), List.of(elsewhere), null)),
        new Command.TwoPhaseOp(new TwoPhaseCommand.Resolve(TXN, writes)),
        advance(new StandbyCommand.Copy(granted(lease).events(), List.of())),
        advance(new StandbyCommand.Copy(List.of(), keys)),
        advance(new StandbyCommand.Replay(List.of(granted(lease)), false)),
        advance(new StandbyCommand.Replay(List.of(written(lease)), false)));
  }

  private static Command ordered(TxnTree.Step step) {
    return new Command.OrderedTxn(new TxnTree(List.of(), List.of(step), List.of()), 1);
  }

  private static Command advance(StandbyCommand.Step step) {
    var next = new StandbyState(StandbyState.Role.FOLLOWING, 1, 1, AT, 1);
    return new Command.StandbyOp(new StandbyCommand.Advance(1, next, step));
  }

  private static TransferredKey.Content content(long lease) {
    return new TransferredKey.Content(Value.EMPTY, 1, 1, 1, 0, lease);
  }

  private static ChangeRecord granted(long lease) {
    return new ChangeRecord(
        0, END, 1, null, List.of(), List.of(new ChangeEvent.LeaseGranted(lease, 1, null)));
  }

  private static ChangeRecord written(long lease) {
    return new ChangeRecord(
        0, END, 1, null, List.of(new KeyWrite(KeyWrite.Kind.PUT, KEY, content(lease))), List.of());
  }
}
