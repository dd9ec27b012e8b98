package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the change log from before the snapshot that a replica has started from. */
final class RestartedChangeLogTest {
  private static final ChangeCursor START = ChangeCursor.afterEntry(0, 0);

  private final BlockReplica replica = new BlockReplica(new Retention(1_000, 1 << 20));
  private final BlockReplica fork = new BlockReplica(new Retention(1_000, 1 << 20));

  private static Command put(String key) {
    return new Command.Put(Key.of(key), Value.of("v"), 0, Precondition.NONE);
  }

  private static void apply(BlockReplica to, long millis, Command... commands) {
    for (Command command : commands) {
      var _ =
          to.state.apply(
              new LogEntry(
                  to.state.view().appliedIndex() + 1, new CommandBatch(millis, List.of(command))));
    }
  }

  private GroupChanges read(ChangeCursor after) {
    return Objects.requireNonNull(replica.state.changeLog().after(0, after, 1 << 20, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheSameHistoryIsContinuedWithoutItsHash(boolean losesLease) throws Exception {
    apply(fork, 1, put("a"));
    apply(replica, 1, put("a"), losesLease ? new Command.GrantLease(7, 100) : put("lost"));
    ChangeCursor seen = read(START).to();
    for (BlockReplica one : List.of(replica, fork)) {
      apply(one, 2, put("b"), put("c"), new Command.Compact(3));
      one.restart();
    }

    assertEquals(3, read(seen).records().size());
    assertNull(fork.state.changeLog().after(0, seen, 1, 0));
  }

  /** Leaves an intent on the key, and one later write. Returns the revision before both. */
  private long prepare(UUID id, Key key) {
    apply(
        replica,
        1,
        new Command.ShardOp(new ShardCommand.Ingest(1, List.of(), List.of(), 5)),
        new Command.ShardOp(
            new ShardCommand.Acquire(
                1, new RangeTransfer(3, false), KeyRange.prefix(new byte[] {'a'}), 5)),
        put("a"),
        new Command.Delete(key, Precondition.NONE));
    long deleted = replica.state.view().revision();
    apply(
        replica,
        2,
        new Command.TwoPhaseOp(
            new TwoPhaseCommand.Prepare(id, 0, KeyRanges.of(List.of(KeyRange.of(key))))),
        put("another"));
    return deleted;
  }

  @Test
  void aPartialResultEndsAtAnOpenIntent() {
    UUID id = new UUID(1, 2);
    long prepared = prepare(id, Key.of("a"));
    apply(replica, 3, put("a1"), put("a2"));

    assertEquals(prepared, readInSmallParts().revision());
    assertEquals(prepared + 3, read(START).to().revision());
    apply(replica, 4, new Command.TwoPhaseOp(new TwoPhaseCommand.Resolve(id, List.of())));
    assertEquals(prepared + 3, readInSmallParts().revision());
  }

  private ChangeCursor readInSmallParts() {
    ChangeCursor at = START;
    for (int i = 0; i < 20; i++) {
      at = Objects.requireNonNull(replica.state.changeLog().after(0, at, 1, 0)).to();
    }
    return at;
  }

  @Test
  void aTransactionThatWasOpenAtTheSnapshotFollowsTheEarlierChangesOfItsKeys() throws Exception {
    UUID id = new UUID(1, 2);
    Key key = Key.of("a");
    long deleted = prepare(id, key);
    replica.restart();
    apply(
        replica,
        3,
        new Command.TwoPhaseOp(
            new TwoPhaseCommand.Resolve(id, List.of(new Mutation.Put(key, Value.of("v"), 0, 0)))));

    assertEquals(new ChangeEvent.Resolved(id, deleted), read(START).records().getLast().ordering());
  }
}
