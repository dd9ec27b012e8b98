package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.KeyRange;
import java.util.function.Predicate;

/**
 * A reader of the keys as they were at a revision. The caller checks the reader's floor afterwards.
 */
public interface KeyReader {
  /** Works as {@link KeySpace#scan}. */
  void scan(KeyRange range, long revision, boolean reverse, Predicate<KeyEntry> visitor);

  /** Returns the number of keys that the range had at the revision. */
  long count(KeyRange range, long revision);
}
