package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import java.util.AbstractList;

/**
 * The keys that a {@link BulkRemoval} has taken from one leaf. Their changes are created as they
 * are read, and take no memory before. Immutable.
 */
public final class RemovedKeys extends AbstractList<KeyChange> {
  private final KeyChange.Kind kind;
  private final long revision;
  private final SortedKeys keys;
  private final VersionedValue[] versions;
  private final KeyTotals totals;

  RemovedKeys(
      KeyChange.Kind kind,
      long revision,
      SortedKeys keys,
      VersionedValue[] versions,
      KeyTotals totals) {
    this.kind = kind;
    this.revision = revision;
    this.keys = keys;
    this.versions = versions;
    this.totals = totals;
  }

  @Override
  public int size() {
    return keys.size();
  }

  @Override
  public KeyChange get(int position) {

    return new KeyChange(
        kind, key(position), VersionedValue.tombstone(revision, versions[position]), false);
  }

  public Key key(int position) {
    return keys.get(position);
  }

  /** Returns the version that the key had before its removal. */
  public VersionedValue version(int position) {
    return versions[position];
  }

  public KeyTotals totals() {
    return totals;
  }

  long revision() {
    return revision;
  }

  long approximateBytes() {
    return totals.historyBytes(KeyChange.OVERHEAD_BYTES);
  }
}
