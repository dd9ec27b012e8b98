package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The removal of many keys at one revision, leaf by leaf. It leaves the same state as a tombstone
 * for each key would. None of the keys may have been written at that revision. Apply thread only.
 */
public final class BulkRemoval {
  private final VersionTree tree;
  private final KeyChange.Kind kind;
  private final long revision;
  private final List<RemovedKeys> parts = new ArrayList<>();
  private final KeyTotals totals = new KeyTotals();
  private long lease = Command.NO_LEASE;

  /** The key at which the walk has paused, since the lease's next key may be far away. */
  private @Nullable Key pausedAt;

  BulkRemoval(VersionTree tree, KeyChange.Kind kind, long revision) {
    this.tree = tree;
    this.kind = kind;
    this.revision = revision;
  }

  /** Returns the removed keys, in ascending order. */
  public List<RemovedKeys> parts() {
    return parts;
  }

  public KeyTotals totals() {
    return totals;
  }

  long revision() {
    return revision;
  }

  void removeRange(KeyRange range) {
    pausedAt = null;
    tree.replaceRoot(walk(tree.root(), range, range.from(), range.to()));
  }

  void removeLeased(long id, Function<@Nullable Key, @Nullable Key> candidateAfter) {
    lease = id;
    Key next = candidateAfter.apply(null);
    while (next != null) {
      removeRange(KeyRange.ALL.from(next, true));
      next = pausedAt == null ? null : candidateAfter.apply(pausedAt);
    }
  }

  /** Returns the node after the removal. A bound is null here if it lies outside of the node. */
  private TreeNode walk(TreeNode node, KeyRange range, @Nullable Key from, @Nullable Key to) {
    if (node.liveKeys() == 0) {
      return node;
    }
    if (node instanceof TreeNode.Leaf leaf) {
      int first = from == null ? 0 : leaf.below(from, !range.fromInclusive());
      int end = to == null ? leaf.width() : leaf.below(to, range.toInclusive());
      return first < end ? removeFrom(leaf, first, end) : leaf;
    }
    TreeNode.Branch branch = (TreeNode.Branch) node;
    int first = from == null ? 0 : branch.find(from);
    int last = to == null ? branch.width() - 1 : branch.find(to);
    for (int i = first; i <= last && pausedAt == null; i++) {
      branch =
          branch.replacing(
              i, walk(branch.child(i), range, i == first ? from : null, i == last ? to : null));
    }
    return branch;
  }

  private TreeNode.Leaf removeFrom(TreeNode.Leaf leaf, int first, int end) {
    long chosen = leaf.livePositions(first, end, lease);
    if (lease != Command.NO_LEASE && Long.bitCount(chosen) < 2) {
      pausedAt = leaf.keys().get(end - 1);
    }
    if (chosen == 0) {
      return leaf;
    }
    RemovedKeys removed = leaf.select(chosen, kind, revision);
    parts.add(removed);
    totals.add(removed.totals());
    return leaf.withTombstones(chosen, removed);
  }
}
