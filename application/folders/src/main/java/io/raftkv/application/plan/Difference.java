package io.raftkv.application.plan;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import org.jspecify.annotations.Nullable;

/**
 * One key of a plan. A version is null if the key is absent.
 *
 * @param wanted the version that the key is to get; only its value, deadline and lease count
 * @param obstacle null unless the key is skipped or left out
 * @param timeToLiveMillis the wanted time to live, which begins with the write; 0 if there is none
 */
public record Difference(
    Key key,
    @Nullable VersionedValue wanted,
    @Nullable VersionedValue now,
    Action action,
    @Nullable Obstacle obstacle,
    long timeToLiveMillis) {
  /** The step that a plan takes for a key. */
  public enum Action {
    /** Writes or deletes the key, unless it has changed since the plan. */
    WRITE,
    /** Writes the key even if it has changed, unless it has got a lease. */
    OVERWRITE,
    /** Nothing, since the key has the wanted state. The plan relies on that. */
    KEEP,
    /** Nothing, although the key differs. So the plan does only a part of its job. */
    SKIP,
    /** Nothing, since the key is no part of the job. */
    LEAVE_OUT
  }

  /** Returns the write that gives the key the wanted version. */
  public static Difference of(
      Key key, @Nullable VersionedValue wanted, @Nullable VersionedValue now) {
    return new Difference(key, wanted, now, Action.WRITE, null, 0);
  }

  /** Returns whether the value, deadline and lease are equal. Revisions differ between copies. */
  public static boolean areAlike(@Nullable VersionedValue one, @Nullable VersionedValue other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.lease() == other.lease()
        && one.deadlineMillis() == other.deadlineMillis()
        && one.value().equals(other.value());
  }

  /** Returns the size of a version's value in bytes; 0 for an absent key. */
  public static long sizeOf(@Nullable VersionedValue version) {
    return version == null ? 0 : version.value().size();
  }

  public boolean isWrite() {
    return action == Action.WRITE || action == Action.OVERWRITE;
  }

  /** Returns the revision of the key's last write; 0 if the key is absent. */
  public long modRevision() {
    return now == null ? 0 : now.modRevision();
  }

  public Difference skipped(Obstacle why) {
    return new Difference(key, wanted, now, Action.SKIP, why, timeToLiveMillis);
  }

  Difference leftOut(Obstacle why) {
    return new Difference(key, wanted, now, Action.LEAVE_OUT, why, timeToLiveMillis);
  }

  Difference kept() {
    return new Difference(key, wanted, now, Action.KEEP, null, timeToLiveMillis);
  }
}
