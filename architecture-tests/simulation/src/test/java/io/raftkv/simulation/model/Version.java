package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import org.jspecify.annotations.Nullable;

/**
 * One version of a key in the model. A transaction over several shards makes its versions when it
 * is decided; they get their revisions later, when their groups apply them.
 */
public final class Version {
  final Key key;
  final int step;
  final @Nullable Value value;
  final long version;
  final long deadlineMillis;
  final long lease;

  /** The revisions, which are 0 until the version is applied. */
  long createRevision;

  long modRevision;

  /** The last state in which the key's group may not have applied this version. */
  int pendingUntil = Integer.MAX_VALUE;

  /** The time at which the key's group has applied a transaction's version; 0 for any other. */
  long resolvedNanos;

  Version(Key key, int step, @Nullable Value value, long version, long deadlineMillis, long lease) {
    this.key = key;
    this.step = step;
    this.value = value;
    this.version = version;
    this.deadlineMillis = deadlineMillis;
    this.lease = lease;
  }

  static Version absent(Key key, int step) {
    return new Version(key, step, null, 0, 0, 0);
  }

  static Version of(Key key, int step, VersionedValue stored) {
    return stored.isTombstone()
        ? absent(key, step)
        : new Version(
            key, step, stored.value(), stored.version(), stored.deadlineMillis(), stored.lease());
  }

  void applied(VersionedValue stored, int lastStateWithout) {
    createRevision = stored.createRevision();
    modRevision = stored.modRevision();
    pendingUntil = lastStateWithout;
  }

  public @Nullable Value value() {
    return value;
  }

  public long version() {
    return version;
  }

  public long modRevision() {
    return modRevision;
  }

  public long createRevision() {
    return createRevision;
  }

  public long lease() {
    return lease;
  }

  boolean exists() {
    return value != null;
  }

  /** Returns whether a client has seen this version; null stands for an absent key. */
  boolean matches(@Nullable VersionedValue seen) {
    if (seen == null || seen.isTombstone()) {
      return !exists();
    }
    return version == seen.version()
        && (modRevision == 0
            || (modRevision == seen.modRevision() && createRevision == seen.createRevision()))
        && hasContentOf(seen);
  }

  /** Returns whether the value, the lease and the deadline are the same; null is an absent key. */
  boolean hasContentOf(@Nullable VersionedValue other) {
    return (other == null || other.isTombstone())
        ? !exists()
        : deadlineMillis == other.deadlineMillis()
            && lease == other.lease()
            && other.value().equals(value);
  }

  @Override
  public String toString() {
    return key.utf8()
        + (exists()
            ? "="
                + Descriptions.of(value)
                + " v"
                + version
                + " "
                + createRevision
                + ".."
                + modRevision
                + Descriptions.lifetime(deadlineMillis, lease)
            : " absent");
  }
}
