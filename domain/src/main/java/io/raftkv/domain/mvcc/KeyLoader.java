package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * Fills an empty key space with the ascending keys of a snapshot. It adds whole leaves, since each
 * single key would copy a path of the tree. Not thread-safe.
 */
public final class KeyLoader {
  /** A quarter of each leaf stays free for later keys. */
  private static final int LEAF_KEYS = TreeNode.Leaf.WIDTH_MAX * 3 / 4;

  private final KeySpace keySpace;
  private final List<KeyEntry> waiting = new ArrayList<>();
  private KeyTotals totals = new KeyTotals();

  public KeyLoader(KeySpace keySpace) {
    this.keySpace = keySpace;
  }

  /** Adds a key that is greater than all earlier ones. */
  public void add(Key key, VersionedValue versioned, KeyTotals ofKey) {
    totals.add(ofKey);
    waiting.add(new KeyEntry(key, versioned));
    if (waiting.size() == LEAF_KEYS) {
      flush();
    }
  }

  /** Puts the waiting keys into the key space. Call this before any other use of it. */
  public void flush() {
    if (!waiting.isEmpty()) {
      keySpace.append(waiting, totals);
      totals = new KeyTotals();
      waiting.clear();
    }
  }
}
