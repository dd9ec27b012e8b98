package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command.ExpiredKey;
import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys that have a deadline. The apply thread writes while any number of threads read. */
public final class DeadlineIndex {
  private static final Comparator<Deadline> BY_TIME =
      Comparator.comparingLong(Deadline::atMillis)
          .thenComparingLong(Deadline::revision)
          .thenComparing(Deadline::key);

  private final ConcurrentSkipListSet<Deadline> deadlines = new ConcurrentSkipListSet<>(BY_TIME);
  private volatile @Nullable KeySpace authority;

  public DeadlineIndex() {}

  /** The deadline of a key, and the revision that has set it. */
  public record Deadline(long atMillis, long revision, Key key) {
    boolean isOf(@Nullable VersionedValue version) {
      return version != null
          && version.deadlineMillis() == atMillis
          && version.modRevision() == revision;
    }
  }

  /** Hides the entries that the key space contradicts; null if no entry is outdated. */
  public void checkAgainst(@Nullable KeySpace keys) {
    authority = keys;
  }

  public boolean isEmpty() {
    return deadlines.isEmpty();
  }

  /** Returns at most {@code atMost} keys whose deadline has passed, the earliest deadline first. */
  public List<ExpiredKey> due(long nowMillis, int atMost) {
    return due(nowMillis, atMost, Long.MAX_VALUE, _ -> true);
  }

  /**
   * Works as {@link #due(long, int)}, and skips the keys that are not wanted.
   *
   * @param bytesMax the size of the keys after which no more follow
   */
  public List<ExpiredKey> due(long nowMillis, int atMost, long bytesMax, Predicate<Key> isWanted) {
    List<ExpiredKey> due = new ArrayList<>();
    long bytes = 0;
    KeySpace keys = authority;
    for (Deadline deadline : deadlines) {
      if (deadline.atMillis() > nowMillis || due.size() == atMost || bytes >= bytesMax) {
        break;
      }
      if ((keys == null || deadline.isOf(keys.newest(deadline.key())))
          && isWanted.test(deadline.key())) {
        due.add(new ExpiredKey(deadline.key(), deadline.revision()));
        bytes += deadline.key().size();
      }
    }
    return due;
  }

  /** Returns the deadlines that follow the given one, in order; all of them for null. */
  public Stream<Deadline> after(@Nullable Deadline last) {
    KeySpace keys = authority;
    return (last == null ? deadlines : deadlines.tailSet(last, false))
        .stream().filter(deadline -> keys == null || deadline.isOf(keys.newest(deadline.key())));
  }

  public void add(Key key, VersionedValue versioned) {
    if (versioned.hasDeadline()) {
      deadlines.add(new Deadline(versioned.deadlineMillis(), versioned.modRevision(), key));
    }
  }

  public void remove(Key key, VersionedValue versioned) {
    if (versioned.hasDeadline()) {
      deadlines.remove(new Deadline(versioned.deadlineMillis(), versioned.modRevision(), key));
    }
  }
}
