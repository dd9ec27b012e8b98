package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link VersionTree}. All leaves have the same depth. Nodes are immutable, except that
 * the writer replaces the newest versions in a leaf in place. It does so only if the number of
 * living keys stays the same.
 */
abstract sealed class TreeNode {
  /** Returns the number of keys or children. */
  abstract int width();

  /** Returns the number of keys below this node whose newest version is no tombstone. */
  abstract long liveKeys();

  /** Returns the bytes that these keys save by sharing their prefixes. */
  abstract long sharedKeyBytes();

  /** Returns whether the node must be split. */
  abstract boolean isTooWide();

  /** Returns whether the node should be joined with a neighbour. */
  abstract boolean isNarrow();

  /**
   * Splits the node in two.
   *
   * @param last whether this is the last child of its parent. Keys that arrive in ascending order
   *     all go there, and the left half gets no more of them. So it keeps most entries, and the
   *     right half gets just enough not to be {@linkplain #isNarrow narrow}
   */
  abstract Halves split(boolean last);

  /**
   * Returns a node with the entries of this node and the next one, which is of the same kind.
   * Returns null if that node would be too wide.
   */
  abstract @Nullable TreeNode joined(Key separator, TreeNode next);

  /**
   * Returns a copy with the version, or changes and returns this node if the key lives on in its
   * form, or stays removed.
   */
  abstract TreeNode with(Key key, VersionedValue version);

  /**
   * Returns a copy without the key, or this node unless the tombstone is the key's newest version.
   * A leaf that was removed as a whole loses all its keys.
   */
  abstract TreeNode without(Key key, VersionedValue version);

  /**
   * The two halves of a split node.
   *
   * @param separator a key that is greater than all keys on the left, and not greater than any key
   *     on the right
   */
  record Halves(TreeNode left, Key separator, TreeNode right) {}

  /** A leaf: keys in ascending order and the newest version of each. */
  static final class Leaf extends TreeNode {

    static final int WIDTH_MAX = 32;

    // Read with acquire and replaced with release, so that a reader sees a version completely.
    private static final VarHandle SLOT =
        MethodHandles.arrayElementVarHandle(VersionedValue[].class);

    private final SortedKeys keys;
    private final VersionedValue[] newest;
    private final int liveKeys;
    private final int livePackedKeys;

    private final KeyHash hash;

    /**
     * The totals of the living keys. Only the writer uses them, and passes them on to each copy.
     */
    private final KeyTotals totals;

    /**
     * The revision that has removed all keys at once, or 0. The array then still has the versions
     * before that, and {@link #newest(int)} puts a tombstone in front of them.
     */
    private final long removedAt;

    private Leaf(Leaf before, long removedAt) {
      keys = before.keys;
      newest = before.newest;
      liveKeys = 0;
      livePackedKeys = 0;
      hash = before.hash;
      totals = new KeyTotals();
      this.removedAt = removedAt;
    }

    private Leaf(SortedKeys keys, VersionedValue[] newest, KeyTotals totals, KeyHash hash) {
      this.hash = hash;
      this.totals = totals;
      this.removedAt = 0;
      this.keys = keys;
      this.newest = newest;
      int live = 0;
      int packed = 0;
      for (int i = 0; i < newest.length; i++) {
        if (!newest[i].isTombstone()) {
          live++;
          packed += keys.isPacked(i) ? 1 : 0;
        }
      }
      liveKeys = live;
      livePackedKeys = packed;
    }

    @Override
    long sharedKeyBytes() {
      return Math.max(0L, livePackedKeys - 1L) * keys.prefixBytes();
    }

    static Leaf empty(KeyHash hash) {
      return new Leaf(SortedKeys.NONE, new VersionedValue[0], new KeyTotals(), hash);
    }

    /** Creates a leaf of keys that the hash has already. */
    static Leaf of(List<KeyEntry> entries, KeyTotals totals, KeyHash hash) {
      return new Leaf(
          SortedKeys.of(entries),
          entries.stream().map(KeyEntry::versioned).toArray(VersionedValue[]::new),
          totals,
          hash);
    }

    SortedKeys keys() {
      return keys;
    }

    VersionedValue newest(int position) {
      VersionedValue version = (VersionedValue) SLOT.getAcquire(newest, position);
      return removedAt == 0 ? version : VersionedValue.tombstone(removedAt, version);
    }

    /** Returns whether this revision or an earlier one has removed the leaf as a whole. */
    boolean isRemovedBy(long revision) {
      return removedAt != 0 && removedAt <= revision;
    }

    /**
     * Returns a bit for each living key from {@code first} to {@code end - 1}. The leaf must not be
     * removed as a whole.
     *
     * @param lease the lease that the keys must have, unless it is {@link Command#NO_LEASE}
     */
    long livePositions(int first, int end, long lease) {
      if (lease == Command.NO_LEASE && liveKeys == newest.length) {
        return (1L << end) - (1L << first);
      }
      long positions = 0;
      for (int i = first; i < end; i++) {
        if (lease == Command.NO_LEASE ? !newest[i].isTombstone() : newest[i].lease() == lease) {
          positions |= 1L << i;
        }
      }
      return positions;
    }

    /** Returns some of the {@link #livePositions}, for a call of {@link #withTombstones}. */
    RemovedKeys select(long positions, KeyChange.Kind kind, long revision) {
      int count = Long.bitCount(positions);
      if (count == newest.length) {
        return new RemovedKeys(kind, revision, keys, newest, totals);
      }
      VersionedValue[] versions = new VersionedValue[count];
      for (int i = 0, found = 0; found < count; i++) {
        if (((positions >>> i) & 1) != 0) {
          versions[found++] = newest[i];
        }
      }
      return new RemovedKeys(
          kind,
          revision,
          keys.only(positions),
          versions,
          count == liveKeys ? totals : totalsOf(positions));
    }

    /** Returns a copy in which the selected keys are removed, and takes them out of the hash. */
    Leaf withTombstones(long positions, RemovedKeys selected) {
      hash.remove(selected.totals());
      return selected.size() == newest.length
          ? new Leaf(this, selected.revision())
          : new Leaf(
              keys,
              tombstones(positions, selected.revision()),
              totalsWithout(selected.totals()),
              hash);
    }

    private VersionedValue[] tombstones(long positions, long revision) {
      VersionedValue[] others = newest.clone();
      for (int i = 0; i < others.length; i++) {
        if (((positions >>> i) & 1) != 0) {
          others[i] = VersionedValue.tombstone(revision, newest[i]);
        }
      }
      return others;
    }

    private KeyTotals totalsOf(long positions) {
      KeyTotals sum = new KeyTotals();
      for (int i = 0; i < newest.length; i++) {
        if (((positions >>> i) & 1) != 0) {
          sum.add(hash.totalsOf(keys.get(i), newest[i]));
        }
      }
      return sum;
    }

    private KeyTotals totalsWithout(KeyTotals part) {
      KeyTotals rest = new KeyTotals();
      rest.add(totals);
      rest.subtract(part);
      return rest;
    }

    /** Updates the totals and the hash for a new version. */
    private void account(Key key, @Nullable VersionedValue replaced, VersionedValue version) {
      if (replaced != null && !replaced.isTombstone()) {
        KeyTotals removed = hash.totalsOf(key, replaced);
        totals.subtract(removed);
        hash.remove(removed);
      }
      if (!version.isTombstone()) {
        KeyTotals added = hash.totalsOf(key, version);
        totals.add(added);
        hash.add(added);
      }
    }

    /** Returns the position of the key, or {@code -(insertion point) - 1} if the key is absent. */
    int find(Key key) {
      return keys.find(key);
    }

    /** Returns the number of keys before the bound, or up to it if {@code inclusive}. */
    int below(Key bound, boolean inclusive) {
      int found = find(bound);
      return found < 0 ? -(found + 1) : inclusive ? found + 1 : found;
    }

    @Override
    Leaf with(Key key, VersionedValue version) {
      if (removedAt != 0) {
        return new Leaf(keys, tombstones(~0L, removedAt), totals, hash).with(key, version);
      }
      int found = find(key);
      account(key, found < 0 ? null : newest[found], version);
      if (found >= 0) {
        boolean changesForm =
            !version.isTombstone() && keys.isPacked(found) != SortedKeys.packs(key, version);
        if (changesForm || newest[found].isTombstone() != version.isTombstone()) {
          VersionedValue[] others = newest.clone();
          others[found] = version;
          return new Leaf(
              changesForm ? keys.replaced(found, found + 1, SortedKeys.of(key, version)) : keys,
              others,
              totals,
              hash);
        }
        SLOT.setRelease(newest, found, version);
        return this;
      }
      int at = -(found + 1);
      VersionedValue[] more = Arrays.copyOf(newest, newest.length + 1);
      more[at] = version;
      System.arraycopy(newest, at, more, at + 1, newest.length - at);
      return new Leaf(keys.replaced(at, at, SortedKeys.of(key, version)), more, totals, hash);
    }

    @Override
    Leaf without(Key key, VersionedValue version) {
      int at = find(key);
      if (at >= 0 && isRemovedBy(version.modRevision())) {
        return empty(hash);
      }
      if (at < 0 || newest[at] != version) {
        return this;
      }
      VersionedValue[] fewer = Arrays.copyOf(newest, newest.length - 1);
      System.arraycopy(newest, at + 1, fewer, at, fewer.length - at);
      return new Leaf(keys.without(at), fewer, totals, hash);
    }

    @Override
    int width() {
      return newest.length;
    }

    @Override
    long liveKeys() {
      return liveKeys;
    }

    @Override
    boolean isTooWide() {
      return newest.length > WIDTH_MAX;
    }

    @Override
    boolean isNarrow() {
      return newest.length < WIDTH_MAX / 4;
    }

    @Override
    Halves split(boolean last) {
      int at = last ? newest.length - WIDTH_MAX / 4 : newest.length / 2;
      KeyTotals right = totalsOf(livePositions(at, newest.length, Command.NO_LEASE));
      return new Halves(
          part(0, at, totalsWithout(right)), keys.get(at), part(at, newest.length, right));
    }

    private Leaf part(int from, int to, KeyTotals ofPart) {
      return new Leaf(keys.slice(from, to), Arrays.copyOfRange(newest, from, to), ofPart, hash);
    }

    @Override
    @Nullable TreeNode joined(Key separator, TreeNode next) {
      if (!(next instanceof Leaf right) || newest.length + right.newest.length > WIDTH_MAX) {
        return null;
      }
      if (newest.length == 0 || right.newest.length == 0) {
        return newest.length == 0 ? right : this;
      }
      if (removedAt != 0 || right.removedAt != 0) {
        return null; // that leaf will go as a whole
      }
      KeyTotals both = new KeyTotals();
      both.add(totals);
      both.add(right.totals);
      VersionedValue[] all = Arrays.copyOf(newest, newest.length + right.newest.length);
      System.arraycopy(right.newest, 0, all, newest.length, right.newest.length);
      return new Leaf(keys.followedBy(right.keys), all, both, hash);
    }
  }

  /** An inner node: children in ascending order, and a separator between each two neighbours. */
  static final class Branch extends TreeNode {
    private static final int WIDTH_MAX = 64;

    private final SortedKeys separators;
    private final TreeNode[] children;
    private final long liveKeys;
    private final long sharedKeyBytes;

    private Branch(SortedKeys separators, TreeNode[] children) {
      this.separators = separators;
      this.children = children;
      long live = 0;
      long shared = 0;
      for (TreeNode child : children) {
        live += child.liveKeys();
        shared += child.sharedKeyBytes();
      }
      liveKeys = live;
      sharedKeyBytes = shared;
    }

    /** Copies a branch with one other child, and visits none of the remaining children. */
    private Branch(Branch before, int position, TreeNode child) {
      TreeNode replaced = before.children[position];
      separators = before.separators;
      children = before.children.clone();
      children[position] = child;
      liveKeys = before.liveKeys - replaced.liveKeys() + child.liveKeys();
      sharedKeyBytes = before.sharedKeyBytes - replaced.sharedKeyBytes() + child.sharedKeyBytes();
    }

    @Override
    long sharedKeyBytes() {
      return sharedKeyBytes;
    }

    static Branch of(Halves halves) {
      return new Branch(
          SortedKeys.of(halves.separator()), new TreeNode[] {halves.left(), halves.right()});
    }

    /** Returns a copy that ends with the leaf, whose keys are greater than all others. */
    Branch followedBy(Leaf leaf) {
      int last = children.length - 1;
      return children[last] instanceof Branch child
          ? with(last, child.followedBy(leaf))
          : new Branch(separators.with(last, leaf.keys.get(0)), replaced(last + 1, 0, leaf));
    }

    /** Returns the branch with a child that has the same keys as the one at this position. */
    Branch replacing(int position, TreeNode child) {
      return child == children[position] ? this : new Branch(this, position, child);
    }

    TreeNode child(int position) {
      return children[position];
    }

    /** Returns the position of the child that has the key, if the key exists. */
    int find(Key key) {
      int found = separators.find(key);
      return found >= 0 ? found + 1 : -(found + 1);
    }

    @Override
    Branch with(Key key, VersionedValue version) {
      int position = find(key);
      TreeNode child = children[position];
      TreeNode changed = child.with(key, version);
      return changed == child ? this : with(position, changed);
    }

    @Override
    Branch without(Key key, VersionedValue version) {
      int position = find(key);
      TreeNode child = children[position];
      TreeNode changed = child.without(key, version);
      return changed == child ? this : with(position, changed);
    }

    /**
     * Returns a copy with another child, which is split or joined with a neighbour if necessary.
     */
    private Branch with(int position, TreeNode child) {
      if (child.isTooWide()) {
        Halves halves = child.split(position == children.length - 1);
        return new Branch(
            separators.with(position, halves.separator()),
            replaced(position, 1, halves.left(), halves.right()));
      }
      if (child.isNarrow()) {
        if (position > 0) {
          Branch narrower = joined(position - 1, children[position - 1], child);
          if (narrower != null) {
            return narrower;
          }
        }
        if (position + 1 < children.length) {
          Branch narrower = joined(position, child, children[position + 1]);
          if (narrower != null) {
            return narrower;
          }
        }
      }
      return new Branch(this, position, child);
    }

    /** Returns a copy with two neighbours joined, or null if the joined child would be too wide. */
    private @Nullable Branch joined(int position, TreeNode left, TreeNode right) {
      TreeNode one = left.joined(separators.get(position), right);
      return one == null
          ? null
          : new Branch(separators.without(position), replaced(position, 2, one));
    }

    /** Returns the children with others in place of {@code count} of them. */
    private TreeNode[] replaced(int position, int count, TreeNode... others) {
      TreeNode[] nodes = Arrays.copyOf(children, children.length + others.length - count);
      System.arraycopy(others, 0, nodes, position, others.length);
      int from = position + count;
      System.arraycopy(children, from, nodes, position + others.length, children.length - from);
      return nodes;
    }

    @Override
    int width() {
      return children.length;
    }

    @Override
    long liveKeys() {
      return liveKeys;
    }

    @Override
    boolean isTooWide() {
      return children.length > WIDTH_MAX;
    }

    @Override
    boolean isNarrow() {
      return children.length < WIDTH_MAX / 4;
    }

    @Override
    Halves split(boolean last) {
      int at = last ? children.length - WIDTH_MAX / 4 : children.length / 2;
      return new Halves(
          new Branch(separators.slice(0, at - 1), Arrays.copyOfRange(children, 0, at)),
          separators.get(at - 1),
          new Branch(
              separators.slice(at, separators.size()),
              Arrays.copyOfRange(children, at, children.length)));
    }

    @Override
    @Nullable TreeNode joined(Key separator, TreeNode next) {
      if (!(next instanceof Branch right) || children.length + right.children.length > WIDTH_MAX) {
        return null;
      }
      TreeNode[] nodes = Arrays.copyOf(children, children.length + right.children.length);
      System.arraycopy(right.children, 0, nodes, children.length, right.children.length);
      return new Branch(
          separators.with(separators.size(), separator).followedBy(right.separators), nodes);
    }
  }
}
