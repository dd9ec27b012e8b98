package io.raftkv.application.group;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.history.EarlyEnd;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes the compacted values of one group from this node's disk: from the value files, the
 * snapshots and the log. For one thread; the methods block.
 */
public final class ValueEraser {
  /** The pause after each step, which leaves the disk to the clients. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The most entries to append. A log that keeps more does so by the user's wish. */
  private static final long ENTRIES_MAX = 10_000;

  private static final int PADDING_KEY_BYTES = 32 << 10;
  private static final int PADDING_KEYS = 8;

  private final Group group;
  private final ValueLog values;

  /** The contents at the beginning of the last erasure; null unless that was complete. */
  private @Nullable Contents erased;

  /** The end of an erasure. */
  public enum Result {
    COMPLETE,
    /** Some value files have stayed, since they have a damaged value or a reader. */
    FILES_LEFT,
    /** A write or a snapshot has failed, so the erasure must be tried again. */
    FAILED
  }

  /** A summary of keys and history. It has no log index, since other nodes pad the log too. */
  private record Contents(long revision, StateDigest hash, long compacted, long floor) {}

  ValueEraser(Group group, ValueLog values) {
    this.group = group;
    this.values = values;
  }

  /**
   * Returns whether the rest of the node's disk is reserved for deletions. Any thread may call
   * this.
   */
  public boolean isDiskLow() {
    return values.isDiskLow();
  }

  /** Works as {@link ValueLog#diskShortage}. Any thread may call this. */
  public long diskShortage() {
    return values.diskShortage();
  }

  /**
   * Erases all values that are compacted by now. No replica keeps their history, or it could send
   * it back.
   */
  public Result erase() throws IOException, InterruptedException {
    return eraseAfter(Command.Expire.droppingHistory(Long.MAX_VALUE));
  }

  private Result eraseAfter(Command.Expire entry) throws IOException, InterruptedException {
    erased = null;
    // The first snapshot waits for the compaction to arrive here, and for a running snapshot.
    if (!group.takeSnapshotAfter(entry).join()) {
      return Result.FAILED;
    }
    Contents before = contents();
    if (!(group.dropCompacted()
        && rewriteFiles(() -> true)
        && padLog()
        && group.replaceSnapshots())) {
      return Result.FAILED;
    }
    if (values.unerasedFiles() > 0) {
      return Result.FILES_LEFT;
    }
    erased = before;
    return Result.COMPLETE;
  }

  /**
   * Works as {@link #erase}, for only the values that the history has dropped. Writes nothing if
   * the group is unchanged since a complete erasure by this process.
   */
  public Result eraseIfChanged() throws IOException, InterruptedException {
    // A replica that lags would seem unchanged.
    if (group.readGate().whenReadable(ReadConsistency.LINEARIZABLE).join().refusal() != null) {
      return Result.FAILED;
    }
    return contents().equals(erased) ? Result.COMPLETE : eraseAfter(new Command.Expire(List.of()));
  }

  /** Removes the files that the last erasure has left to readers which have ended since. */
  public Result removeLeftFiles() {
    return group.takeNewSnapshot().join() && values.unerasedFiles() == 0
        ? Result.COMPLETE
        : Result.FILES_LEFT;
  }

  private Contents contents() {
    StateMachine state = group.stateMachine();
    AppliedState view = state.view();
    return new Contents(
        view.revision(), view.hash(), state.compacted(), state.history().readFloor());
  }

  /**
   * Frees the room of compacted values, until the disk has enough. Returns false if it must be
   * tried again.
   */
  public boolean freeRoom() throws IOException, InterruptedException {
    group.historyCompactor().dropCompacted(Long.MAX_VALUE, EarlyEnd.DISK);
    boolean isDropped = group.dropCompacted();
    return rewriteFiles(() -> diskShortage() > 0) && group.replaceSnapshots() && isDropped;
  }

  private boolean rewriteFiles(BooleanSupplier isWanted) throws IOException, InterruptedException {
    values.markFiles();
    try {
      // A file is removed one snapshot after it was emptied. Only then is there room for the next.
      int stalls = 0;
      for (int left = values.markedFiles(); left > 0 && isWanted.getAsBoolean(); ) {
        if (!group.takeNewSnapshot().join()) {
          return false;
        }
        int now = values.markedFiles();
        stalls = now < left ? 0 : stalls + 1;
        if (stalls > Group.SNAPSHOTS) {
          return false;
        }
        left = now;
        if (left > 0) {
          group.environment().scheduler().sleep(PAUSE);
          if (values.isDiskLow()) { // a client may have compacted more meanwhile
            group.historyCompactor().dropCompacted(Long.MAX_VALUE, EarlyEnd.DISK);
          }
          var _ = group.dropCompacted();
        }
      }
      return true;
    } finally {
      values.unmarkFiles();
    }
  }

  /** Appends entries that change nothing, until no present entry is a part of the log's tail. */
  private boolean padLog() {
    ReplicatedLog.Tail tail = group.replication().log().tail();
    // No key has the revision 0, so nothing expires.
    var never = new Command.ExpiredKey(Key.wrap(new byte[PADDING_KEY_BYTES]), 0);
    Command large = new Command.Expire(Collections.nCopies(PADDING_KEYS, never));
    Command small = new Command.Expire(List.of());
    // One more, since a segment ends only where the next entry does not fit.
    long largeEntries =
        tail.bytes() == 0 ? 0 : Math.ceilDiv(tail.bytes(), PADDING_KEYS * PADDING_KEY_BYTES) + 1;
    boolean isPadded =
        append(large, largeEntries) && append(small, Math.min(tail.entries(), ENTRIES_MAX));
    group.replication().log().releaseEntries();
    return isPadded;
  }

  private boolean append(Command command, long entries) {
    for (long i = 0; i < entries; i++) {
      if (!(group.commit().submit(command).join() instanceof WriteReply.Applied)) {
        return false;
      }
    }
    return true;
  }
}
