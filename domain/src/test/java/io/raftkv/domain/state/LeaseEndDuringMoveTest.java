package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A leased key is removed with exactly one event, whenever the two groups hear of the end. */
final class LeaseEndDuringMoveTest {
  private static final Key KEY = Key.of("m");
  private static final KeyRange MOVED = KeyRange.of(KEY);
  private static final RangeTransfer MOVE = new RangeTransfer(1, false);
  private static final TransferredKey.LeaseCopy LEASE = new TransferredKey.LeaseCopy(7, 60_000);
  private static final int STEPS = 6;

  /** The two groups of one transfer, whose first epoch fails after the release. */
  private static final class Groups {
    final LoggedState from = new LoggedState();
    final LoggedState to = new LoggedState();

    Groups() {
      to.apply(new ShardCommand.Discard(1, MOVED, 10));
      for (LoggedState group : List.of(from, to)) {
        group.apply(new ShardCommand.KeepExpired());
        group.apply(new ShardCommand.CopyLease(LEASE));
      }
      from.apply(new Command.Put(KEY, Value.of("up"), 0, Precondition.NONE, LEASE.id()));
    }

    void step(int number, boolean isRepeated) {
      long epoch = isRepeated && number >= 3 ? 2 : 1;
      switch (number) {
        case 0 -> copy(epoch);
        case 1 -> from.apply(new ShardCommand.Release(epoch, MOVE, MOVED));
        case 2 -> {
          if (from.content(MOVED).isEmpty()) { // the last change before the release follows
            copy(epoch);
          }
        }
        case 3, 4 -> {
          if (isRepeated && number == 3) {
            to.apply(new ShardCommand.Discard(epoch, MOVED, 10));
          } else if (isRepeated) {
            copy(epoch);
          }
        }
        default -> to.apply(new ShardCommand.Acquire(epoch, MOVE, MOVED, revision(from)));
      }
      from.checkImage();
      to.checkImage();
    }

    private void copy(long epoch) {
      VersionedValue now = Objects.requireNonNull(from.machine.keySpace().newest(KEY));
      TransferredKey.Content content =
          now.isTombstone()
              ? null
              : new TransferredKey.Content(
                  now.value(),
                  now.version(),
                  now.createRevision(),
                  now.modRevision(),
                  now.deadlineMillis(),
                  now.lease());
      to.apply(
          new ShardCommand.Ingest(
              epoch, List.of(), List.of(new TransferredKey(KEY, content)), revision(from)));
    }

    List<KeyChange> removals() {
      List<KeyChange> removals = new ArrayList<>();
      for (LoggedState group : List.of(from, to)) {
        LongStream.rangeClosed(1, revision(group))
            .mapToObj(group.machine.history()::at)
            .filter(Objects::nonNull)
            .flatMap(changes -> changes.changes().stream())
            .filter(change -> change.now().isTombstone())
            .forEach(removals::add);
      }
      return removals;
    }
  }

  private static long revision(LoggedState group) {
    return group.machine.view().revision();
  }

  @Test
  void inEveryOrder() {
    for (int atSource = 0; atSource <= STEPS; atSource++) {
      for (int atTarget = 0; atTarget <= STEPS; atTarget++) {
        check(atSource, atTarget, false);
        check(atSource, atTarget, true);
      }
    }
  }

  private static void check(int atSource, int atTarget, boolean isRepeated) {
    Groups groups = new Groups();
    for (int step = 0; step <= STEPS; step++) {
      if (step == atSource) {
        groups.from.apply(new ShardCommand.EndCopies(List.of(LEASE)));
      }
      if (step == atTarget) {
        groups.to.apply(new ShardCommand.EndCopies(List.of(LEASE)));
      }
      if (step < STEPS) {
        groups.step(step, isRepeated);
      }
    }
    String order = "source " + atSource + ", target " + atTarget + ", repeated " + isRepeated;
    assertEquals(List.of(), groups.to.content(KeyRange.ALL), order);
    assertEquals(1, groups.removals().size(), order);
    VersionedValue before = Objects.requireNonNull(groups.removals().getFirst().before());
    assertEquals(Value.of("up"), before.value(), order);
    if (!isRepeated) {
      assertEquals(LEASE.id(), before.lease(), order);
      assertEquals(1, before.modRevision(), order);
    }
  }
}
