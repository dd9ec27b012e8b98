package io.raftkv.domain.state;

import io.raftkv.domain.hash.AppliedState;
import java.util.Arrays;

/** The short state hashes after a group's latest log entries. Thread-safe. */
final class RecentHashes {
  /** The part of the history's limit that keeps one hash. The arrays take 32 bytes for it. */
  private static final int HISTORY_BYTES_PER_HASH = 1_024;

  private static final int KEPT_MAX = 1 << 20;

  private long[] indexes = {}; // of the entries that have changed the hash
  private long[] hashes = {};
  private int size;

  synchronized void add(AppliedState view, long historyBytes) {
    long hash = view.hash().shortForm();
    if (size > 0 && hashes[size - 1] == hash) {
      return;
    }
    if (size == hashes.length) {
      int kept = Math.min(size, Math.clamp(historyBytes / HISTORY_BYTES_PER_HASH, 1, KEPT_MAX));
      indexes = Arrays.copyOfRange(indexes, size - kept, size + kept + 1);
      hashes = Arrays.copyOfRange(hashes, size - kept, size + kept + 1);
      size = kept;
    }
    indexes[size] = view.appliedIndex();
    hashes[size++] = hash;
  }

  /** Returns the hash after this entry, or the newest for a future entry; 0 if it is not kept. */
  synchronized long after(long index) {
    int found = Arrays.binarySearch(indexes, 0, size, index);
    int last = found >= 0 ? found : -found - 2;
    return last < 0 ? 0 : hashes[last];
  }
}
