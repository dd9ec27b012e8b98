package io.raftkv.domain.mvcc;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

/** Immutable lists of changes as one list, which copies none of its {@link RemovedKeys}. */
public final class JoinedChanges extends AbstractList<KeyChange> implements RandomAccess {
  private final List<List<KeyChange>> parts;

  /** The position of each part's first change, and then the size. */
  private final int[] starts;

  /** Joins lists, none of which is empty. */
  public JoinedChanges(List<? extends List<KeyChange>> parts) {
    this.parts = List.copyOf(parts);
    starts = new int[parts.size() + 1];
    for (int i = 0; i < parts.size(); i++) {
      starts[i + 1] = starts[i] + parts.get(i).size();
    }
  }

  @Override
  public int size() {
    return starts[parts.size()];
  }

  @Override
  public KeyChange get(int position) {
    int found = Arrays.binarySearch(starts, position);
    int part = found >= 0 ? found : -found - 2;
    return parts.get(part).get(position - starts[part]);
  }

  /** Returns the sum of {@link KeyChange#approximateBytes()}. */
  static long approximateBytes(List<KeyChange> changes) {
    long bytes = 0;
    if (changes instanceof RemovedKeys removed) {
      bytes = removed.approximateBytes();
    } else if (changes instanceof JoinedChanges joined) {
      for (List<KeyChange> part : joined.parts) {
        bytes += approximateBytes(part);
      }
    } else {
      for (KeyChange change : changes) {
        bytes += change.approximateBytes();
      }
    }
    return bytes;
  }
}
