package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.DeadlineIndex.Deadline;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Extends the deadlines of a group's keys after the store's time has jumped forward. Those
 * deadlines may come from a clock that was behind, and each key must keep the lifetime that its
 * writer asked for. Each key is written again with its later deadline, so that restarts, backups
 * and standbys have it too. Thread-safe.
 */
final class DeadlineCorrection {
  /** The time in which all members have seen a jump, so that none corrects a key again. */
  private static final long LEADER_WAIT_MILLIS = StoreClock.TOLERANCE.toMillis();

  /**
   * The time after which a follower steps in, since a leader that has just started knows no jump.
   */
  private static final long FOLLOWER_WAIT_MILLIS = 3 * LEADER_WAIT_MILLIS;

  private static final int KEYS_PER_COMMAND = 64;
  private static final long BYTES_PER_COMMAND = 128 << 10;

  private final StateMachine state;
  private final GroupCommit log;
  private final List<Jump> jumps = new ArrayList<>(); // guarded by this
  private long seenMicros = Long.MIN_VALUE; // guarded by this

  /** Whether the last look at the time found keys with a deadline. Guarded by this. */
  private boolean isWatching;

  private boolean wasIdle; // guarded by this

  /** The last deadline that the present pass has looked at. Guarded by this. */
  private @Nullable Deadline last;

  /** Whether the present pass has left out a key. Guarded by this. */
  private boolean isIncomplete;

  /** A jump of a size to a time, when the group had reached a revision. */
  private record Jump(long millis, long toMillis, long revision) {
    /** A deadline that had passed at once is older, even if its write was still under way. */
    boolean concerns(Deadline deadline) {
      return deadline.revision() <= revision || deadline.atMillis() <= toMillis;
    }
  }

  DeadlineCorrection(StateMachine state, GroupCommit log) {
    this.state = state;
    this.log = log;
  }

  /** Notes new jumps, and returns the time by which keys may expire until they are corrected. */
  synchronized long note(StoreClock.Expiry now) {
    for (StoreClock.Correction one : now.corrections()) {
      if (one.atMicros() > seenMicros) {
        seenMicros = one.atMicros();
        // After an earlier jump, the revision of that moment is unknown.
        boolean isNew = isWatching || (one.isOfStart() && !wasIdle);
        jumps.add(new Jump(one.millis(), one.toMillis(), isNew ? state.view().revision() : 0));
        last = null;
      }
    }
    isWatching = true;
    if (now.millis() == StoreClock.UNKNOWN || now.isPaused()) {
      return StoreClock.UNKNOWN;
    }
    // A jump that was taken back has made no deadline too early.
    jumps.removeIf(jump -> now.millis() < jump.toMillis() - jump.millis() / 2);
    return now.millis() - jumps.stream().mapToLong(Jump::millis).sum();
  }

  /** Notes that no key has a deadline, so that no jump until now concerns any. */
  synchronized void forget() {
    jumps.clear();
    last = null;
    seenMicros = Long.MIN_VALUE;
    isWatching = false;
    wasIdle = true;
  }

  /** Proposes the corrections that are due, one command after the other. Does not block. */
  CompletableFuture<?> propose(long nowMillis, boolean leads) {
    List<TxnTree.Step> steps =
        next(nowMillis - (leads ? LEADER_WAIT_MILLIS : FOLLOWER_WAIT_MILLIS));
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return log.submit(
            new Command.OrderedTxn(new TxnTree(List.of(), steps, List.of()), steps.size()))
        .thenCompose(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.OrderedTxnApplied _)) {
                return propose(nowMillis, leads);
              }
              leaveOut();
              return CompletableFuture.completedFuture(null);
            });
  }

  private synchronized void leaveOut() {
    isIncomplete = true;
  }

  private synchronized List<TxnTree.Step> next(long dueMillis) {
    if (state.role().refusesWrites()) {
      jumps.clear(); // a standby has the deadlines of its primary
    }
    if (jumps.isEmpty() || dueMillis < jumps.getLast().toMillis()) {
      return List.of();
    }
    List<TxnTree.Step> steps = new ArrayList<>();
    long bytes = 0;
    Iterator<Deadline> deadlines = state.deadlines().after(last).iterator();
    while (deadlines.hasNext() && steps.size() < KEYS_PER_COMMAND && bytes < BYTES_PER_COMMAND) {
      Deadline deadline = deadlines.next();
      last = deadline;
      long owed =
          jumps.stream().filter(one -> one.concerns(deadline)).mapToLong(Jump::millis).sum();
      VersionedValue version = owed == 0 ? null : state.keySpace().newest(deadline.key());
      if (version == null) {
        continue;
      }
      if (state.ownership().isFree(deadline.key())) {
        steps.add(extension(deadline, owed, version.lease()));
        bytes += 2L * deadline.key().size();
      } else {
        isIncomplete = true; // it moves, or has an intent
      }
    }
    if (steps.isEmpty()) {
      if (!isIncomplete) {
        jumps.clear();
      }
      isIncomplete = false;
      last = null;
    }
    return steps;
  }

  private static TxnTree.Step extension(Deadline deadline, long millis, long lease) {
    TxnTree.Condition unchanged =
        new TxnTree.Condition(
            KeyRange.of(deadline.key()),
            Comparison.Relation.EQUAL,
            new Comparison.Operand.ModRevision(deadline.revision()));
    long later = Math.min(deadline.atMillis(), Long.MAX_VALUE - millis) + millis;
    TxnTree.Step write =
        new TxnTree.Write.Rewrite(deadline.key(), null, new TxnTree.Lifetime(later, lease));
    return new TxnTree.Step.Nested(new TxnTree(List.of(unchanged), List.of(write), List.of()));
  }
}
