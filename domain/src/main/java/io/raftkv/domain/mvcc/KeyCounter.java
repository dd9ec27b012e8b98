package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.KeyRange;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a range without visiting them. For an earlier revision, the counter takes back
 * the changes since then. Any thread may count.
 */
public final class KeyCounter implements KeyReader {
  /** The most revisions to take back. Beyond that, a visit of the keys takes no longer. */
  private static final long TAKEN_BACK_MAX = 50_000;

  private final KeySpace keySpace;
  private final LongFunction<@Nullable Changes> history;

  public KeyCounter(KeySpace keySpace, LongFunction<@Nullable Changes> history) {
    this.keySpace = keySpace;
    this.history = history;
  }

  public KeySpace keySpace() {
    return keySpace;
  }

  /**
   * Returns the number of keys that the range had at the revision, which must have been published.
   * The caller checks {@link KeySpace#floor()} afterwards, as after a scan.
   */
  @Override
  public long count(KeyRange range, long revision) {
    KeySpace.Counted counted = keySpace.counted();
    if (counted.revision() - revision > TAKEN_BACK_MAX) {
      return visit(range, revision);
    }
    long count = counted.count(range);
    for (long later = counted.revision(); later > revision; later--) {
      Changes changes = history.apply(later);
      if (changes == null) {
        return visit(range, revision); // the history begins later, or skips revisions
      }
      if (changes.changes() instanceof JoinedChanges many && many.size() > count) {
        return visit(range, revision);
      }
      for (KeyChange change : changes.changes()) {
        count -= range.contains(change.key()) ? change.keysAdded() : 0;
      }
    }
    return count;
  }

  @Override
  public void scan(KeyRange range, long revision, boolean reverse, Predicate<KeyEntry> visitor) {
    keySpace.scan(range, revision, reverse, visitor);
  }

  /** Returns the number of keys in the range at some recent revision. */
  public long estimate(KeyRange range) {
    return keySpace.counted().count(range);
  }

  private long visit(KeyRange range, long revision) {
    long[] count = new long[1];
    keySpace.scan(range, revision, false, _ -> ++count[0] > 0);
    return count[0];
  }
}
