package io.raftkv.domain.state;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * The revisions after which a group's change log was read lately. All reads of one interval count
 * as one, so that a frequent reader does not displace a slow one. Not thread-safe.
 */
final class RecentReads {
  private static final int INTERVALS = 16;
  private static final long INTERVAL_MILLIS = 400;

  private final Deque<Long> revisions = new ArrayDeque<>(); // the lowest of each interval
  private long lastInterval;
  private long oldestRevision = Long.MAX_VALUE;

  void add(long revision, long atMillis) {
    long interval = atMillis / INTERVAL_MILLIS;
    boolean isSame = interval == lastInterval && !revisions.isEmpty();
    revisions.add(isSame ? Math.min(revisions.removeLast(), revision) : revision);
    lastInterval = interval;
    if (revisions.size() > INTERVALS) {
      revisions.remove();
    }
    oldestRevision = Collections.min(revisions);
  }

  /** Returns the lowest revision; {@code Long.MAX_VALUE} if nobody has read. */
  long oldestRevision() {
    return oldestRevision;
  }
}
