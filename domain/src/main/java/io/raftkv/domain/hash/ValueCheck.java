package io.raftkv.domain.hash;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;

/** Checks a copy of a value on disk, without reading that. */
public final class ValueCheck {
  private ValueCheck() {}

  /**
   * Returns whether the copy can be the version's value. An old version from a snapshot has no
   * digest, so only its size counts.
   */
  public static boolean fits(Key key, VersionedValue.Stored version, Value copy) {
    if (!version.hasDigest()) {
      return copy.size() == version.value().size();
    }
    StateHash hash = new StateHash();
    hash.add(
        key,
        VersionedValue.copy(
            copy,
            version.version(),
            version.createRevision(),
            version.modRevision(),
            version.deadlineMillis(),
            version.lease()));
    return hash.current().equals(new StateDigest(version.digestHigh(), version.digestLow()));
  }
}
