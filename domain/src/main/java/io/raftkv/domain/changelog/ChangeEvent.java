package io.raftkv.domain.changelog;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.ShardEntry;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An effect of a command other than the change of a key. */
public sealed interface ChangeEvent {
  record LeaseGranted(long id, long timeToLiveMillis, @Nullable LeaseOwner owner)
      implements ChangeEvent {
    /** Rejects impossible numbers. */
    public LeaseGranted {
      if (id == 0 || timeToLiveMillis <= 0) {
        throw new IllegalArgumentException("a lease has an id and a positive time to live");
      }
    }
  }

  /**
   * The end of a lease. Its keys in the first group leave in the same record, and those in shards
   * later.
   */
  record LeaseEnded(long id) implements ChangeEvent {}

  /** A change of the auth state that has succeeded. */
  record AccessChanged(AccessChange change) implements ChangeEvent {}

  /** The end of all tokens, by {@code AuthState.endTokens}. */
  record TokensEnded(long leastEpoch) implements ChangeEvent {}

  /**
   * A compaction of the first group's history.
   *
   * @param revision negative if the compacted history before {@code -revision} is also dropped
   */
  record Compacted(long revision) implements ChangeEvent {}

  /** A range that no split may cut from now on, or its new quota. */
  record KeptTogether(ShardEntry.NoSplitRange keys) implements ChangeEvent {}

  /** The end of a {@link KeptTogether}. */
  record SplitAllowed(KeyRange range) implements ChangeEvent {}

  /** An event that changes no data, and only orders the records of different groups. */
  sealed interface Ordering extends ChangeEvent {}

  /** The group has given keys away. The record comes before that with {@link Acquired}. */
  record Released(RangeTransfer transfer) implements Ordering {}

  record Acquired(RangeTransfer transfer) implements Ordering {}

  /**
   * The commit of a transaction over several shards. In the change log, the record has the keys of
   * all shards.
   *
   * @param secondaries the other groups in which the transaction writes
   */
  record Committed(UUID id, List<Long> secondaries) implements Ordering {
    public Committed {
      secondaries = List.copyOf(secondaries);
    }
  }

  /**
   * A secondary has written its part of a transaction. In the change log, the record has no keys.
   *
   * @param prepared the group's revision when it locked the keys; 0 if that was before all its kept
   *     records
   */
  record Resolved(UUID id, long prepared) implements Ordering {}

  /** Returns the {@link BatchFormat} that the event needs. */
  default int format() {
    return switch (this) {
      case AccessChanged(AccessChange change) -> change.format();
      case LeaseGranted(_, _, LeaseOwner owner) when owner != null -> owner.format();
      default -> OldestRelease.FORMAT;
    };
  }

  /** Returns the newest {@link #format} of the events. */
  static int formatOf(List<ChangeEvent> events) {
    int format = OldestRelease.FORMAT;
    for (ChangeEvent event : events) {
      format = Math.max(format, event.format());
    }
    return format;
  }

  /** Returns the approximate size in memory and in a file, in bytes. */
  default int approximateBytes() {
    return 48
        + switch (this) {
          case AccessChanged(AccessChange change) -> change.approximateBytes();
          case LeaseGranted(_, _, LeaseOwner(Key root, _)) when root != null -> root.size();
          case Committed committed -> 8 * committed.secondaries().size();
          case KeptTogether kept -> kept.keys().range().boundBytes();
          case SplitAllowed allowed -> allowed.range().boundBytes();
          default -> 0;
        };
  }
}
