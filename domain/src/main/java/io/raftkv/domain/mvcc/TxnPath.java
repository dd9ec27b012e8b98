package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The path through {@link TxnTree} that the state at one revision chooses. A reader must check
 * {@link KeySpace#floor} after it has chosen a path.
 */
public final class TxnPath {
  private final KeySpace keySpace;
  private final long revision;
  private final int keysAtMost;
  private final List<Boolean> decisions = new ArrayList<>();
  private final List<TxnTree.Write> writes = new ArrayList<>();
  private long visited;

  private TxnPath(KeySpace keySpace, long revision, int keysAtMost) {
    this.keySpace = keySpace;
    this.revision = revision;
    this.keysAtMost = keysAtMost;
  }

  /**
   * Chooses a path.
   *
   * @param keysAtMost the greatest number of keys to visit in ranges
   */
  public static TxnPath of(TxnTree branches, KeySpace keySpace, long revision, int keysAtMost) {
    TxnPath path = new TxnPath(keySpace, revision, keysAtMost);
    path.choose(branches);
    return path;
  }

  private void choose(TxnTree branches) {
    boolean holds = branches.conditions().stream().allMatch(this::holds);
    decisions.add(holds);
    for (TxnTree.Step step : holds ? branches.then() : branches.otherwise()) {
      switch (step) {
        case TxnTree.Write write -> writes.add(write);
        case TxnTree.Step.Nested(TxnTree nested) -> choose(nested);
      }
    }
  }

  private boolean holds(TxnTree.Condition condition) {
    if (condition.alwaysHolds()) {
      return true;
    }
    List<KeyEntry> failed = new ArrayList<>();
    boolean hasKeys =
        scan(
            condition.range(),
            entry -> {
              if (!Conditions.hold(condition.relation(), condition.operand(), entry.versioned())) {
                failed.add(entry);
              }
              return failed.isEmpty();
            });
    return hasKeys
        ? failed.isEmpty()
        : Conditions.hold(condition.relation(), condition.operand(), null);
  }

  /** Returns whether the conditions held, for each pair of lists that was reached, in order. */
  public List<Boolean> decisions() {
    return decisions;
  }

  /** Returns the writes on the path, in order. */
  public List<TxnTree.Write> writes() {
    return writes;
  }

  /** Returns whether there were more keys to visit than allowed, so that the path is not valid. */
  public boolean hasTooManyKeys() {
    return visited > keysAtMost;
  }

  /** Counts keys as visited that the caller removes without a visit. */
  public void addVisited(long keys) {
    visited += keys;
  }

  /** Returns the keys of the range. They count as visited. */
  public List<KeyEntry> find(KeyRange range) {
    List<KeyEntry> found = new ArrayList<>();
    var _ = scan(range, found::add);
    return found;
  }

  /**
   * Passes the keys of the range to the visitor until it returns false, or up to the limit. Returns
   * whether there is any key.
   */
  private boolean scan(KeyRange range, Predicate<KeyEntry> visitor) {
    Key sole = range.soleKey();
    if (sole != null) {
      VersionedValue current = current(sole);
      if (current != null) {
        var _ = visitor.test(new KeyEntry(sole, current));
      }
      return current != null;
    }
    long before = visited;
    keySpace.scan(range, revision, false, entry -> ++visited <= keysAtMost && visitor.test(entry));
    return visited > before;
  }

  private @Nullable VersionedValue current(Key key) {
    VersionedValue newest = keySpace.newest(key);
    VersionedValue versioned = newest == null ? null : newest.at(revision);
    return versioned == null || versioned.isTombstone() ? null : versioned;
  }
}
