package io.raftkv.adapters.raft;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps a leader's log for followers that lag behind its snapshots. With values on disk, snapshots
 * are cheap and frequent, but sending one means sending all values and the history. Thread-safe.
 */
final class LaggingFollowers {
  /** The time in which a follower must catch up. */
  static final Duration KEPT = Duration.ofMinutes(10);

  static final long LOG_BYTES_MAX = 512L << 20;

  private final LongSupplier nanoTime;
  private final Map<String, Long> deadlines = new HashMap<>();

  LaggingFollowers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Returns whether a log of this size costs less than a snapshot. Half of the value files may be
   * garbage.
   */
  static boolean isWorthKeeping(long logBytes, long valueFileBytes) {
    return logBytes < Math.min(LOG_BYTES_MAX, valueFileBytes / 2);
  }

  /**
   * Returns the last entry that the log may drop.
   *
   * @param oldest the last entry that no snapshot of this node needs
   * @param followers the last entry that each follower is known to have
   * @param hasRoom false gives the lagging followers up, until they have caught up by a snapshot
   */
  synchronized long purgeLimit(long oldest, Map<String, Long> followers, boolean hasRoom) {
    long now = nanoTime.getAsLong();
    long limit = oldest;
    deadlines.keySet().retainAll(followers.keySet());
    for (Map.Entry<String, Long> follower : followers.entrySet()) {
      String name = follower.getKey();
      if (follower.getValue() > oldest) {
        deadlines.remove(name);
      } else if (!hasRoom) {
        deadlines.put(name, now);
      } else if (deadlines.computeIfAbsent(name, _ -> now + KEPT.toNanos()) - now > 0) {
        // The next append names the term of the follower's last entry.
        limit = Math.min(limit, follower.getValue() - 1);
      }
    }
    return limit;
  }
}
