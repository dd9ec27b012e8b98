package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree from each key to its newest version. Its wide nodes need far fewer memory accesses than
 * a skip list or a binary tree.
 *
 * <p>One thread writes while any number of threads read without locks. When a key is added or
 * removed, the writer copies the nodes from the leaf up to the root, and publishes the new root
 * last. So a reader walks through a tree whose structure never changes. A new version of an
 * existing key replaces the old one in place. A reader may see either version, and both link to the
 * versions before them.
 *
 * <p>Each node knows how many living keys are below it, so keys are counted without a visit. A
 * tombstone therefore counts as a removal: it leads to a new root, too.
 *
 * <p>Source of the path copying: J. R. Driscoll et al., "Making Data Structures Persistent" (1989),
 * section 2.
 */
final class VersionTree {
  private volatile TreeNode root;

  /** Creates an empty tree that keeps its living keys in the hash. */
  VersionTree(KeyHash hash) {
    root = TreeNode.Leaf.empty(hash);
  }

  /** A visitor of keys. */
  @FunctionalInterface
  interface Visitor {
    /** Returns whether the scan should continue. */
    boolean visit(SortedKeys keys, int position, VersionedValue newest);
  }

  /** Returns the newest version of the key, or null if the key is not in the tree. */
  @Nullable VersionedValue get(Key key) {
    TreeNode.Leaf leaf = leafOf(key);
    int position = leaf.find(key);
    return position < 0 ? null : leaf.newest(position);
  }

  /** Returns the leaf that has the key, if the key is in the tree. */
  TreeNode.Leaf leafOf(Key key) {
    TreeNode node = root;
    while (node instanceof TreeNode.Branch branch) {
      node = branch.child(branch.find(key));
    }
    return (TreeNode.Leaf) node;
  }

  /** Returns the tree as it is now. Later changes do not affect the counts of living keys. */
  TreeNode root() {
    return root;
  }

  /** Returns the number of keys below the node that are in the range and are no tombstones. */
  static long count(TreeNode node, KeyRange range) {
    return range.isEmpty()
        ? 0
        : node.liveKeys()
            - (range.from() == null ? 0 : below(node, range.from(), !range.fromInclusive()))
            - (range.to() == null
                ? 0
                : node.liveKeys() - below(node, range.to(), range.toInclusive()));
  }

  /** Returns the number of living keys before the bound, or up to it if {@code inclusive}. */
  private static long below(TreeNode node, Key bound, boolean inclusive) {
    long count = 0;
    TreeNode current = node;
    while (current instanceof TreeNode.Branch branch) {
      int position = branch.find(bound);
      for (int i = 0; i < position; i++) {
        count += branch.child(i).liveKeys();
      }
      current = branch.child(position);
    }
    TreeNode.Leaf leaf = (TreeNode.Leaf) current;
    int end = leaf.below(bound, inclusive);
    for (int i = 0; i < end; i++) {
      count += leaf.newest(i).isTombstone() ? 0 : 1;
    }
    return count;
  }

  /** Makes this the newest version of the key. Writing thread only. */
  void put(Key key, VersionedValue version) {
    TreeNode before = root;
    TreeNode after = before.with(key, version);
    if (after != before) {
      grow(after);
    }
  }

  /** Adds a leaf whose keys are greater than all that the tree has had. Writing thread only. */
  void append(TreeNode.Leaf leaf) {
    TreeNode before = root;
    if (before instanceof TreeNode.Branch branch) {
      grow(branch.followedBy(leaf));
    } else {
      grow(
          before.width() == 0
              ? leaf
              : TreeNode.Branch.of(new TreeNode.Halves(before, leaf.keys().get(0), leaf)));
    }
  }

  /** Publishes a changed copy of the root. Writing thread only. */
  void replaceRoot(TreeNode next) {
    root = next;
  }

  private void grow(TreeNode next) {
    root = next.isTooWide() ? TreeNode.Branch.of(next.split(true)) : next;
  }

  /** Removes the key if this is its newest version. Writing thread only. */
  void remove(Key key, VersionedValue version) {
    TreeNode before = root;
    TreeNode after = before.without(key, version);
    if (after != before) {
      while (after instanceof TreeNode.Branch branch && branch.width() == 1) {
        after = branch.child(0);
      }
      root = after;
    }
  }

  /** Passes the keys of the range to the visitor in order, until the visitor returns false. */
  void scan(KeyRange range, boolean reverse, Visitor visitor) {
    scan(range, 0, reverse, visitor);
  }

  /** Scans the range, except for the leaves that were removed as a whole up to the revision. */
  void scan(KeyRange range, long revision, boolean reverse, Visitor visitor) {
    var _ = scan(root, range, range.from(), range.to(), revision, reverse, visitor);
  }

  /** Scans a node. A bound of the range is null here if it lies outside of the node. */
  private static boolean scan(
      TreeNode node,
      KeyRange range,
      @Nullable Key from,
      @Nullable Key to,
      long revision,
      boolean reverse,
      Visitor visitor) {
    switch (node) {
      case TreeNode.Leaf leaf -> {
        if (leaf.isRemovedBy(revision)) {
          return true;
        }
        int first = from == null ? 0 : leaf.below(from, !range.fromInclusive());
        int last = (to == null ? leaf.width() : leaf.below(to, range.toInclusive())) - 1;
        for (int step = 0; step <= last - first; step++) {
          int i = reverse ? last - step : first + step;
          if (!visitor.visit(leaf.keys(), i, leaf.newest(i))) {
            return false;
          }
        }
      }
      case TreeNode.Branch branch -> {
        int first = from == null ? 0 : branch.find(from);
        int last = to == null ? branch.width() - 1 : branch.find(to);
        for (int step = 0; step <= last - first; step++) {
          int i = reverse ? last - step : first + step;
          if (!scan(
              branch.child(i),
              range,
              i == first ? from : null,
              i == last ? to : null,
              revision,
              reverse,
              visitor)) {
            return false;
          }
        }
      }
    }
    return true;
  }
}
