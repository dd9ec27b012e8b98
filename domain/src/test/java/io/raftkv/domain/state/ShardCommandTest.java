package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys move from one group to another, step by step, and nothing of them is lost. */
final class ShardCommandTest {
  private static final KeyRange MOVED = KeyRange.prefix("m".getBytes(StandardCharsets.UTF_8));
  private static final RangeTransfer OUT = new RangeTransfer(1, false);
  private static final Outcome REFUSED = new Outcome.ShardCommandRejected();

  private final LoggedState from = new LoggedState();
  private final LoggedState to = new LoggedState();

  private static Command.Put put(String key, String value, long lease) {
    return new Command.Put(Key.of(key), Value.of(value), 0, Precondition.NONE, lease);
  }

  private static TransferredKey transferredKey(Key key, VersionedValue v) {
    return new TransferredKey(
        key,
        v.isTombstone()
            ? null
            : new TransferredKey.Content(
                v.value(),
                v.version(),
                v.createRevision(),
                v.modRevision(),
                v.deadlineMillis(),
                v.lease()));
  }

  private static Command random(SplittableRandom random) {
    String key = List.of("a", "m", "m1", "m2", "m3", "z").get(random.nextInt(6));
    return switch (random.nextInt(5)) {
      case 0 -> new Command.Delete(Key.of(key), Precondition.NONE);
      case 1 -> put(key, "leased", 7);
      case 2 -> new Command.SetDeadline(Key.of(key), random.nextLong(5_000, 9_000));
      default -> put(key, "v" + random.nextInt(100), 0);
    };
  }

  /** The copy begins while the source is being written, and later changes follow. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aRangeMovesWithAllItsNumbers(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    assertInstanceOf(Outcome.LeaseGranted.class, from.apply(new Command.GrantLease(7, 60_000)));
    for (int i = 0; i < 50; i++) {
      from.apply(random(random));
    }
    long copied = from.machine.view().revision();
    List<TransferredKey> all = new ArrayList<>();
    from.machine
        .keySpace()
        .scan(MOVED, copied, false, e -> all.add(transferredKey(e.key(), e.versioned())));
    List<TransferredKey.LeaseCopy> leases = List.of(new TransferredKey.LeaseCopy(7, 60_000));
    to.apply(new ShardCommand.Ingest(1, leases, all, copied));
    to.checkImage();
    for (int i = 0; i < 50; i++) {
      from.apply(random(random));
    }
    Outcome.ShardCommandApplied released =
        assertInstanceOf(
            Outcome.ShardCommandApplied.class, from.apply(new ShardCommand.Release(1, OUT, MOVED)));
    for (long revision = copied + 1; revision < released.number(); revision++) {
      for (KeyChange change : from.changes(revision)) {
        if (MOVED.contains(change.key())) {
          TransferredKey later = transferredKey(change.key(), change.now());
          to.apply(new ShardCommand.Ingest(1, leases, List.of(later), revision));
        }
      }
    }
    to.apply(new ShardCommand.Acquire(1, OUT, MOVED, released.number()));
    assertEquals(from.content(MOVED), to.content(KeyRange.ALL));
    assertEquals(released.number(), to.machine.view().revision());
    List<String> kept = from.content(new KeyRange(null, true, Key.of("m"), false));
    assertTrue(
        assertInstanceOf(
                Outcome.ShardCommandApplied.class,
                from.apply(new ShardCommand.Discard(2, MOVED, 1)))
            .hasMore());
    from.apply(new ShardCommand.Discard(2, MOVED, 100));
    assertEquals(List.of(), from.content(MOVED));
    assertEquals(kept, from.content(new KeyRange(null, true, Key.of("m"), false)));
    from.checkImage();
    to.checkImage();
    assertEquals(
        new Outcome.Written(released.number() + 1, 1), to.apply(put("m-new", "goes on", 0)));
  }

  @Test
  void eachGroupServesItsOwnKeys() {
    from.apply(put("a", "1", 0));
    from.apply(put("m", "1", 0));
    from.apply(new ShardCommand.Release(1, OUT, MOVED));
    Outcome elsewhere = new Outcome.WrongShard();
    assertEquals(elsewhere, from.apply(put("m", "2", 0)));
    assertEquals(
        elsewhere, from.apply(new Command.Batch(List.of(put("a", "2", 0), put("m", "2", 0)))));
    assertEquals(
        elsewhere, from.apply(new Command.DeleteRange(List.of(KeyRange.ALL), 10, 10, false, 0)));
    assertInstanceOf(Outcome.Written.class, from.apply(put("a", "2", 0)));
    to.apply(new ShardCommand.Ingest(1, List.of(), List.of(), 2));
    assertEquals(elsewhere, to.apply(put("m", "2", 0)));
    to.apply(new ShardCommand.Acquire(1, OUT, MOVED, 2));
    assertInstanceOf(Outcome.Written.class, to.apply(put("m", "2", 0)));
    assertEquals(elsewhere, to.apply(put("a", "2", 0)));
  }

  /** A client may retry a write that was applied before the keys moved. */
  @Test
  void theSourceStillKnowsWhatItApplied() {
    Command.Idempotent once = new Command.Idempotent(new RequestId("c", 1), put("m", "1", 0), null);
    Outcome written = from.apply(once);
    from.apply(new ShardCommand.Release(1, OUT, MOVED));
    assertEquals(written, from.apply(once));
    assertEquals(written, from.machine.recall("c", 1, 0));
    Command.Idempotent later =
        new Command.Idempotent(new RequestId("c", 2), put("m", "2", 0), null);
    assertEquals(new Outcome.WrongShard(), from.apply(later));
    assertEquals(new Outcome.WrongShard(), from.apply(later), "it is not remembered");
    assertNull(from.machine.recall("c", 2, 0));
  }

  @Test
  void stepsOfAnEarlierEpochDoNothing() {
    to.apply(new ShardCommand.Discard(2, MOVED, 10));
    List<TransferredKey> late =
        List.of(
            new TransferredKey(
                Key.of("m"), new TransferredKey.Content(Value.EMPTY, 1, 1, 1, 0, 0)));
    assertEquals(REFUSED, to.apply(new ShardCommand.Ingest(1, List.of(), late, 5)));
    assertEquals(REFUSED, to.apply(new ShardCommand.Acquire(1, OUT, MOVED, 5)));
    to.apply(new ShardCommand.Ingest(2, List.of(), late, 5));
    to.apply(new ShardCommand.Acquire(2, OUT, MOVED, 5));
    assertEquals(
        REFUSED, to.apply(new ShardCommand.Ingest(2, List.of(), late, 5)), "it serves them");
    assertEquals(REFUSED, to.apply(new ShardCommand.Discard(2, MOVED, 10)));
    assertEquals(1, to.content(KeyRange.ALL).size());
  }

  /** A step can be repeated, or reach the group late, by way of a node that moved keys before. */
  @Test
  void lateStepsDoNotTakeKeysFromTheirGroup() {
    ShardCommand.Release release = new ShardCommand.Release(1, OUT, MOVED);
    from.apply(release);
    long revision = from.machine.view().revision();
    from.apply(release);
    assertEquals(revision, from.machine.view().revision());
    RangeTransfer back = new RangeTransfer(1, true);
    from.apply(new ShardCommand.Ingest(2, List.of(), List.of(), 5));
    from.apply(new ShardCommand.Acquire(2, back, MOVED, 5));
    assertEquals(REFUSED, from.apply(release));
    assertTrue(from.machine.ownership().ownedRanges().isAll());
    from.apply(new ShardCommand.Release(3, new RangeTransfer(2, false), MOVED));
    assertEquals(REFUSED, from.apply(new ShardCommand.Acquire(2, back, MOVED, 5)));
    assertEquals(REFUSED, from.apply(new ShardCommand.Discard(2, MOVED, 5)));
  }

  /** The group of a shard begins without keys, but the first group has them all. */
  @Test
  void aStepDoesNotTakeAllKeysFromTheFirstGroup() {
    from.apply(new ShardCommand.Add(MOVED, Map.of(), false));
    assertEquals(REFUSED, from.apply(new ShardCommand.Discard(1, MOVED, 10)));
    assertInstanceOf(Outcome.Written.class, from.apply(put("a", "1", 0)));
    assertInstanceOf(Outcome.Written.class, from.apply(put("m", "1", 0)));
  }

  /** The keys are still in the source, and its lease must not end without them. */
  @Test
  void releasedKeysLeaveTheSourceInSilence() {
    from.apply(new Command.GrantLease(7, 60_000));
    from.apply(put("m", "1", 7));
    from.apply(put("a", "1", 7));
    from.apply(new ShardCommand.Release(1, OUT, MOVED));
    long revision = from.machine.view().revision();
    assertEquals(
        new Outcome.LeasesEnded(revision + 1, 1, 1), from.apply(new Command.RevokeLease(7)));
    assertEquals(1, from.changes(revision + 1).size());
    assertEquals(List.of(), from.content(KeyRange.ALL));
    from.checkImage();
  }

  /**
   * The first group measures the time of all leases, and notifies the others when one has ended.
   */
  @Test
  void aShardHasCopiesOfLeases() {
    from.apply(new Command.GrantLease(7, 60_000));
    TransferredKey.LeaseCopy copy =
        new TransferredKey.LeaseCopy(7, from.lease().timeToLiveOfCopies());
    to.apply(new ShardCommand.CopyLease(copy));
    to.apply(new ShardCommand.CopyLease(copy));
    assertTrue(to.lease().isCopy());
    to.apply(put("m", "1", 7));
    from.apply(new Command.RevokeLease(7));
    from.apply(new Command.GrantLease(7, 60_000));
    TransferredKey.LeaseCopy later =
        new TransferredKey.LeaseCopy(7, from.lease().timeToLiveOfCopies());
    to.apply(new ShardCommand.CopyLease(later));
    assertEquals(List.of(), to.content(KeyRange.ALL), "the earlier lease has ended");
    to.apply(put("m", "2", 7));
    to.apply(new ShardCommand.EndCopies(List.of(copy)));
    assertEquals(1, to.content(KeyRange.ALL).size());
    to.apply(new ShardCommand.EndCopies(List.of(later)));
    assertEquals(List.of(), to.content(KeyRange.ALL));
    to.checkImage();
  }

  @Test
  void theShardMapKeepsShardsApart() {
    assertEquals(
        new Outcome.ShardCommandApplied(1, false),
        from.apply(new ShardCommand.Add(MOVED, Map.of("n1", "h:1"), false)));
    KeyRange within = KeyRange.prefix("m/".getBytes(StandardCharsets.UTF_8));
    assertEquals(REFUSED, from.apply(new ShardCommand.Add(within, Map.of(), false)));

    assertEquals(
        new Outcome.ShardCommandApplied(1, false),
        from.apply(new ShardCommand.SetStage(1, Shard.Stage.FILLING, true)));
    assertEquals(REFUSED, from.apply(new ShardCommand.Remove(1)), "keys may be on their way");
    ShardCommand back = new ShardCommand.SetStage(1, Shard.Stage.RETURNING, false);
    assertEquals(REFUSED, from.apply(back), "keys may be on their way");
    from.apply(new ShardCommand.SetStage(1, Shard.Stage.SERVING, false));
    assertEquals(REFUSED, from.apply(new ShardCommand.SetStage(1, Shard.Stage.FILLING, false)));
    from.checkImage();
    from.apply(new ShardCommand.SetStage(1, Shard.Stage.RETURNING, false));
    assertEquals(REFUSED, from.apply(new ShardCommand.Remove(1)));
    from.apply(new ShardCommand.SetStage(1, Shard.Stage.ENDED, false));
    assertEquals(
        new Outcome.ShardCommandApplied(2, false),
        from.apply(new ShardCommand.Add(within, Map.of(), false)));
    from.apply(new ShardCommand.Remove(1));
    assertEquals(2, from.machine.ownership().shards().getFirst().id());
    from.checkImage();
  }

  @Test
  void aShardFollowsTheAuthState() {
    User ann = new User(new UUID(1, 1), "ann", "h", Role.WRITE, Scope.ALL, false, false, 0, 1, 1);
    from.apply(new Command.ChangeAccess(new AccessChange.AddUser(ann)));
    List<AuthEntry> first = from.machine.authState().entries();
    to.apply(new ShardCommand.InstallAuthState(first));
    assertEquals(first, to.machine.authState().entries());
    from.apply(new Command.ChangeAccess(new AccessChange.SetDisabled(ann.id(), true, 2)));
    List<AuthEntry> second = from.machine.authState().entries();
    to.apply(new ShardCommand.InstallAuthState(second));
    to.apply(new ShardCommand.InstallAuthState(first)); // it comes late
    assertEquals(second, to.machine.authState().entries());
    to.checkImage();
  }

  @Test
  void aRangeIsTakenFromRanges() {
    KeyRanges rest = KeyRanges.ALL.without(MOVED);
    assertEquals(2, rest.parts().size());
    assertFalse(rest.contains(Key.of("m")) || rest.contains(Key.of("mz")));
    assertTrue(rest.contains(Key.of("l")) && rest.contains(Key.of("n")));
    assertTrue(rest.or(KeyRanges.of(List.of(MOVED))).isAll());
    assertEquals(KeyRanges.NONE, rest.without(KeyRange.ALL));
  }
}
