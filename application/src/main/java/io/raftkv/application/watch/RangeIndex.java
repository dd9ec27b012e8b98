package io.raftkv.application.watch;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holders of all ranges that contain a key. Not thread-safe.
 *
 * <p>The index is an interval tree (Cormen et al., "Introduction to Algorithms", 3rd ed., section
 * 14.3) over the distinct ranges, balanced as a treap (problem 13-4 there). Adding or removing a
 * range costs the logarithm of their number. So does a lookup, with one step for each range found.
 */
final class RangeIndex<T> {
  private final Map<KeyRange, Node<T>> nodes = new HashMap<>();
  private final SplittableRandom priorities = new SplittableRandom(1);
  private @Nullable Node<T> root;
  private long added;

  private static final class Node<T> {
    final KeyRange range;
    final long number; // orders ranges with the same lower bound
    final long priority;
    final Set<T> holders = new LinkedHashSet<>();
    @Nullable Node<T> left;
    @Nullable Node<T> right;
    KeyRange farthest; // the range of this subtree with the highest upper bound

    Node(KeyRange range, long number, long priority) {
      this.range = range;
      this.number = number;
      this.priority = priority;
      this.farthest = range;
    }

    boolean isBefore(Node<T> other) {
      int order = byLowerBound(range, other.range);
      return order == 0 ? number < other.number : order < 0;
    }

    /** Sets the subtrees, and returns this node. */
    Node<T> with(@Nullable Node<T> before, @Nullable Node<T> after) {
      left = before;
      right = after;
      farthest = before == null ? range : farther(range, before.farthest);
      farthest = after == null ? farthest : farther(farthest, after.farthest);
      return this;
    }
  }

  private static int byLowerBound(KeyRange one, KeyRange other) {
    Key first = one.from();
    Key second = other.from();
    if (first == null || second == null) {
      return Boolean.compare(first != null, second != null);
    }
    int order = first.compareTo(second);
    return order == 0 ? Boolean.compare(other.fromInclusive(), one.fromInclusive()) : order;
  }

  void add(KeyRange range, T holder) {
    Node<T> node = nodes.get(range);
    if (node == null) {
      node = new Node<>(range, added++, priorities.nextLong());
      nodes.put(range, node);
      root = insert(root, node);
    }
    node.holders.add(holder);
  }

  private Node<T> insert(@Nullable Node<T> tree, Node<T> node) {
    if (tree == null) {
      return node;
    }
    if (node.isBefore(tree)) {
      Node<T> left = insert(tree.left, node);
      return left.priority > tree.priority
          ? left.with(left.left, tree.with(left.right, tree.right))
          : tree.with(left, tree.right);
    }
    Node<T> right = insert(tree.right, node);
    return right.priority > tree.priority
        ? right.with(tree.with(tree.left, right.left), right.right)
        : tree.with(tree.left, right);
  }

  void remove(KeyRange range, T holder) {
    Node<T> node = nodes.get(range);
    if (node != null && node.holders.remove(holder) && node.holders.isEmpty()) {
      nodes.remove(range);
      root = delete(root, node);
    }
  }

  private @Nullable Node<T> delete(@Nullable Node<T> tree, Node<T> node) {
    if (tree == null || tree.number == node.number) {
      return join(node.left, node.right);
    }
    return node.isBefore(tree)
        ? tree.with(delete(tree.left, node), tree.right)
        : tree.with(tree.left, delete(tree.right, node));
  }

  private @Nullable Node<T> join(@Nullable Node<T> before, @Nullable Node<T> after) {
    if (before == null || after == null) {
      return before == null ? after : before;
    }
    return before.priority > after.priority
        ? before.with(before.left, join(before.right, after))
        : after.with(join(before, after.left), after.right);
  }

  /**
   * Visits the holders of every range that contains the key. A holder of several such ranges is
   * visited several times.
   */
  void visit(Key key, Consumer<? super T> visitor) {
    Node<T> tree = root;
    while (tree != null) {
      if (tree.range.reachesDownTo(key)) {
        visitBegun(tree.left, key, visitor);
        visitIfReaching(tree, key, visitor);
        tree = tree.right;
      } else {
        tree = tree.left;
      }
    }
  }

  private static KeyRange farther(KeyRange one, KeyRange other) {
    if (one.to() == null) {
      return one;
    }
    if (other.to() == null) {
      return other;
    }
    int order = one.to().compareTo(other.to());
    return order > 0 || (order == 0 && one.toInclusive()) ? one : other;
  }

  /** Visits a subtree in which no range begins after the key. */
  private void visitBegun(@Nullable Node<T> tree, Key key, Consumer<? super T> visitor) {
    if (tree != null && tree.farthest.reachesUpTo(key)) {
      visitBegun(tree.left, key, visitor);
      visitIfReaching(tree, key, visitor);
      visitBegun(tree.right, key, visitor);
    }
  }

  private void visitIfReaching(Node<T> node, Key key, Consumer<? super T> visitor) {
    if (node.range.reachesUpTo(key)) {
      node.holders.forEach(visitor);
    }
  }
}
