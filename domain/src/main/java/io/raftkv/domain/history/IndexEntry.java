package io.raftkv.domain.history;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The position of one change of a key. Entries are ordered by key, and then by position.
 *
 * @param existed whether the key existed before the change
 */
public record IndexEntry(Key key, long position, boolean existed)
    implements Comparable<IndexEntry> {
  private static final int OVERHEAD_BYTES = 64;

  /** Adds an entry for each change of the records. */
  static void collect(
      List<HistoryRecord> records, Predicate<Key> isWanted, Consumer<IndexEntry> into) {
    for (HistoryRecord record : records) {
      long position = record.from().position();
      for (KeyChange change : record.changes().changes()) {
        if (isWanted.test(change.key())) {
          into.accept(new IndexEntry(change.key(), position, change.before() != null));
        }
        position++;
      }
    }
  }

  /** Returns the approximate memory of the entry, in bytes. */
  long weight() {
    return (long) OVERHEAD_BYTES + key.size();
  }

  @Override
  public int compareTo(IndexEntry other) {
    int order = key.compareTo(other.key);
    return order != 0 ? order : Long.compare(position, other.position);
  }
}
