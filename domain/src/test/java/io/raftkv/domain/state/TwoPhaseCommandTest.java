package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TxnIntent;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests one group's part in two-phase commit. */
final class TwoPhaseCommandTest {
  private static final UUID ID = new UUID(1, 2);
  private static final Key KEY = Key.of("k");
  private static final KeyRanges KEYS = KeyRanges.of(List.of(KeyRange.of(KEY)));
  private static final List<Mutation> EDITS = List.of(new Mutation.Put(KEY, Value.of("new"), 0, 0));
  private static final TwoPhaseCommand TAKE = new TwoPhaseCommand.Prepare(ID, 1, KEYS);
  private static final TwoPhaseCommand OTHER = new TwoPhaseCommand.Prepare(new UUID(3, 4), 1, KEYS);
  private static final TwoPhaseCommand COMMIT =
      new TwoPhaseCommand.Commit(ID, EDITS, List.of(new TxnIntent.ShardWrites(2, EDITS)), null);
  private static final TwoPhaseCommand ABORT = new TwoPhaseCommand.Resolve(ID, List.of());
  private static final Outcome WAITS = new Outcome.WrongShard();
  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final LoggedState group = new LoggedState();

  @BeforeEach
  void prepareAKeyWithADeadlineAndALease() {
    assertEquals(WAITS, group.apply(TAKE), "a new group has no keys");
    group.apply(new ShardCommand.Acquire(1, new RangeTransfer(1, false), KeyRange.ALL, 0));
    group.apply(new Command.GrantLease(7, 1_000));
    group.apply(new Command.Put(KEY, Value.of("old"), 5, Precondition.NONE, 7));
    done(group.apply(TAKE));
  }

  @AfterEach
  void intentsSurviveASnapshot() {
    group.checkImage();
  }

  private static Outcome.ShardCommandApplied done(Outcome outcome) {
    return assertInstanceOf(Outcome.ShardCommandApplied.class, outcome);
  }

  private VersionedValue now() {
    return Objects.requireNonNull(group.machine.keySpace().newest(KEY));
  }

  @Test
  void nothingElseChangesAKeyWithAnIntent() {
    assertEquals(WAITS, group.apply(new Command.Delete(KEY, Precondition.NONE)));
    assertEquals(
        WAITS, group.apply(new Command.DeleteRange(List.of(KeyRange.ALL), 9, 99, false, 0)));
    assertEquals(WAITS, group.apply(new Command.RevokeLease(7)));
    assertEquals(WAITS, group.apply(OTHER));
    group.apply(new Command.Expire(List.of(new Command.ExpiredKey(KEY, now().modRevision()))));
    Command end =
        new Command.EndLeases(1, List.of(new Command.OverdueLease(7, group.lease().grantIndex())));
    group.apply(end);
    assertFalse(now().isTombstone());
    assertInstanceOf(
        Outcome.Written.class,
        group.apply(new Command.Put(Key.of("k2"), Value.EMPTY, 0, Precondition.NONE)));
    done(group.apply(ABORT));
    group.apply(end);
    assertTrue(now().isTombstone());
  }

  @Test
  void anAbortedTransactionCannotCommit() {
    done(group.apply(ABORT));
    assertEquals(REFUSED, group.apply(COMMIT));
    assertEquals(1, now().version());
  }

  @Test
  void aCommittedTransactionCannotBeAborted() {
    done(group.apply(COMMIT));
    assertEquals(REFUSED, group.apply(ABORT));
    assertEquals(Value.of("new"), now().value());
    done(group.apply(OTHER)); // the keys of the primary are free
  }

  @Test
  void mutationsThatArriveTwiceAreAppliedOnce() {
    done(group.apply(new TwoPhaseCommand.Resolve(ID, EDITS)));
    done(group.apply(new TwoPhaseCommand.Resolve(ID, EDITS)));
    assertEquals(2, now().version());
  }

  @Test
  void aKeyWhoseLeaseEndedAfterTheDecisionIsGone() {
    done(
        group.apply(
            new TwoPhaseCommand.Resolve(ID, List.of(new Mutation.Put(KEY, Value.EMPTY, 0, 8)))));
    assertTrue(now().isTombstone());
  }

  @Test
  void keysMoveOnlyOnceTheirTransactionsAreOver() {
    ShardCommand release = new ShardCommand.Release(2, new RangeTransfer(1, true), KeyRange.ALL);
    assertTrue(done(group.apply(release)).hasMore());
    done(group.apply(COMMIT));
    assertEquals(WAITS, group.apply(OTHER), "new claims must not starve the move");
    assertTrue(done(group.apply(release)).hasMore(), "other groups still need the decision");
    done(group.apply(new TwoPhaseCommand.Forget(ID)));
    assertFalse(done(group.apply(release)).hasMore());
    assertFalse(group.machine.ownership().owns(KEY));
  }
}
