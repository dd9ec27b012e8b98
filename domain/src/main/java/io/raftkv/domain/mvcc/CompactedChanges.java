package io.raftkv.domain.mvcc;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a compaction has taken from the history while open watches may still need them.
 * The apply thread adds changes, and the thread of the watches reads and releases them.
 */
public final class CompactedChanges {
  private final ConcurrentSkipListMap<Long, Changes> kept = new ConcurrentSkipListMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private volatile long keptAfter = Long.MAX_VALUE;

  CompactedChanges() {}

  /** Keeps the changes if watches may need them, unless the kept ones have this size already. */
  void offer(@Nullable Changes changes, long bytesMax) {
    if (changes != null && changes.revision() > keptAfter && bytes.get() < bytesMax) {
      bytes.addAndGet(changes.approximateBytes());
      kept.put(changes.revision(), changes);
      release(); // the last watch may have ended meanwhile
    }
  }

  /** Keeps only the changes after this revision from now on; none for {@code Long.MAX_VALUE}. */
  public void keepAfter(long revision) {
    keptAfter = revision;
    release();
  }

  private void release() {
    Map<Long, Changes> unneeded = kept.headMap(keptAfter, true);
    for (long revision : unneeded.keySet()) {
      Changes removed = kept.remove(revision);
      if (removed != null) {
        bytes.addAndGet(-removed.approximateBytes());
      }
    }
  }

  /** Returns the changes of the revision, or null if they are not kept. */
  public @Nullable Changes at(long revision) {
    return kept.get(revision);
  }
}
