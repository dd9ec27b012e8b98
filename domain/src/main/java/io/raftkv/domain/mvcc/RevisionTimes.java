package io.raftkv.domain.mvcc;

/**
 * The times of the revisions that can still be read, in milliseconds since the epoch. Any thread
 * may use it.
 *
 * @param published the revision of a view
 * @param nowMillis the replicated time of that view
 */
public record RevisionTimes(KeySpace keys, ChangeHistory history, long published, long nowMillis) {
  /** Stands for a revision that is no longer kept, or not known for certain. */
  public static final long GONE = -1;

  /** Returns the revision that was the newest at the time, or {@link #GONE}. */
  public long revisionAt(long millis) {
    long found = millis >= nowMillis ? published : history.revisionAt(millis, published);
    KeySpace.Start start = keys.start();
    if (start.millis() <= millis && start.revision() <= published) {
      found = Math.max(found, start.revision());
    }
    return reachedMillis(found) <= millis && found >= floor() ? found : GONE;
  }

  /** Returns the oldest time that has a revision. */
  public long oldestMillis() {
    long floor = floor();
    return Math.min(reachedMillis(floor), reachedMillis(history.afterBump(floor + 1)));
  }

  private long floor() {
    return Math.max(keys.floor(), history.floor());
  }

  /** Returns the earliest time by which the store had certainly reached the revision. */
  private long reachedMillis(long revision) {
    KeySpace.Start start = keys.start();
    return Math.min(
        history.millisOf(revision),
        start.revision() == revision ? Math.min(start.millis(), nowMillis) : nowMillis);
  }
}
