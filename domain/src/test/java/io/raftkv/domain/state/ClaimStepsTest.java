package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Claim;
import io.raftkv.domain.shard.Edit;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.ShardStep;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The part of one group in a transaction over several shards. */
final class ClaimStepsTest {
  private static final UUID ID = new UUID(1, 2);
  private static final Key KEY = Key.of("k");
  private static final KeyRanges KEYS = KeyRanges.of(List.of(KeyRange.of(KEY)));
  private static final List<Edit> EDITS = List.of(new Edit.Put(KEY, Value.of("new"), 0, 0));
  private static final ClaimStep TAKE = new ClaimStep.Take(ID, 1, KEYS);
  private static final ClaimStep OTHER = new ClaimStep.Take(new UUID(3, 4), 1, KEYS);
  private static final ClaimStep COMMIT =
      new ClaimStep.Commit(ID, EDITS, List.of(new Claim.Share(2, EDITS)), null);
  private static final ClaimStep ABORT = new ClaimStep.Settle(ID, List.of());
  private static final Outcome WAITS = new Outcome.Elsewhere();
  private static final Outcome REFUSED = new Outcome.ShardStepRefused();

  private final LoggedState group = new LoggedState();

  @BeforeEach
  void claimAKeyWithADeadlineAndALease() {
    assertEquals(WAITS, group.apply(TAKE), "a new group has no keys");
    group.apply(new ShardStep.Hold(1, new Move(1, false), KeyRange.ALL, 0));
    group.apply(new Command.GrantLease(7, 1_000));
    group.apply(new Command.Put(KEY, Value.of("old"), 5, Precondition.NONE, 7));
    done(group.apply(TAKE));
  }

  @AfterEach
  void claimsSurviveASnapshot() {
    group.checkImage();
  }

  private static Outcome.ShardStepDone done(Outcome outcome) {
    return assertInstanceOf(Outcome.ShardStepDone.class, outcome);
  }

  private VersionedValue now() {
    return Objects.requireNonNull(group.machine.keySpace().newest(KEY));
  }

  @Test
  void nothingElseChangesAClaimedKey() {
    assertEquals(WAITS, group.apply(new Command.Delete(KEY, Precondition.NONE)));
    assertEquals(
        WAITS, group.apply(new Command.DeleteRange(List.of(KeyRange.ALL), 9, 99, false, 0)));
    assertEquals(WAITS, group.apply(new Command.RevokeLease(7)));
    assertEquals(WAITS, group.apply(OTHER));
    group.apply(new Command.Expire(List.of(new Command.Lapsed(KEY, now().modRevision()))));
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
    done(group.apply(OTHER)); // the keys of the home are free
  }

  @Test
  void editsThatArriveTwiceAreMadeOnce() {
    done(group.apply(new ClaimStep.Settle(ID, EDITS)));
    done(group.apply(new ClaimStep.Settle(ID, EDITS)));
    assertEquals(2, now().version());
  }

  @Test
  void aKeyWhoseLeaseEndedAfterTheDecisionIsGone() {
    done(group.apply(new ClaimStep.Settle(ID, List.of(new Edit.Put(KEY, Value.EMPTY, 0, 8)))));
    assertTrue(now().isTombstone());
  }

  @Test
  void keysMoveOnlyOnceTheirTransactionsAreOver() {
    ShardStep release = new ShardStep.Release(2, new Move(1, true), KeyRange.ALL);
    assertTrue(done(group.apply(release)).hasMore());
    done(group.apply(COMMIT));
    assertEquals(WAITS, group.apply(OTHER), "new claims must not starve the move");
    assertTrue(done(group.apply(release)).hasMore(), "other groups still need the decision");
    done(group.apply(new ClaimStep.Forget(ID)));
    assertFalse(done(group.apply(release)).hasMore());
    assertFalse(group.machine.territory().holds(KEY));
  }
}
