package io.raftkv.domain.command;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The body of an etcd-style transaction: two lists of steps, and the conditions that choose one of
 * them. A step can have branches itself.
 *
 * @param then the steps if all conditions hold
 * @param otherwise the steps if a condition fails
 */
public record TxnTree(List<Condition> conditions, List<Step> then, List<Step> otherwise) {
  /** The greatest depth of branches within branches. */
  public static final int DEPTH_MAX = 16;

  /** Copies the lists, and rejects branches that are nested too deeply. */
  public TxnTree {
    conditions = List.copyOf(conditions);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
    if (1 + Math.max(depth(then), depth(otherwise)) > DEPTH_MAX) {
      throw new IllegalArgumentException("branches are nested more than " + DEPTH_MAX + " deep");
    }
  }

  private static int depth(List<Step> steps) {
    int depth = 0;
    for (Step step : steps) {
      if (step instanceof Step.Nested(TxnTree branches)) {
        depth = Math.max(depth, 1 + Math.max(depth(branches.then), depth(branches.otherwise)));
      }
    }
    return depth;
  }

  /**
   * A comparison that every key of a range must satisfy. If the range has no key, the comparison
   * sees an absent key: the version and the revisions are 0, and no comparison of the value holds.
   */
  public record Condition(
      KeyRange range, Comparison.Relation relation, Comparison.Operand operand) {
    private static final Comparison.Operand LEAST = new Comparison.Operand.Version(Long.MIN_VALUE);

    /**
     * Returns a condition that always holds. It only makes the command depend on the keys, so that
     * a group applies it only while it serves them.
     */
    public static Condition naming(KeyRange range) {
      return new Condition(range, Comparison.Relation.GREATER, LEAST);
    }

    /** Returns whether the condition holds for any keys. */
    public boolean alwaysHolds() {
      return relation == Comparison.Relation.GREATER && operand.equals(LEAST);
    }
  }

  /** A part of a list, applied after the parts before it. */
  public sealed interface Step {
    /** Decides between two other lists. Its conditions see the state before the whole command. */
    record Nested(TxnTree branches) implements Step {}
  }

  /** A step that changes keys. */
  public sealed interface Write extends Step {
    /** Returns the keys that the step can change. */
    KeyRange range();

    /** Writes a key. The put has no precondition. */
    record Put(Command.Put put) implements Write {
      /** Rejects preconditions, because branches have conditions. */
      public Put {
        if (!put.precondition().equals(Precondition.NONE)) {
          throw new IllegalArgumentException("a step has no precondition");
        }
      }

      @Override
      public KeyRange range() {
        return KeyRange.of(put.key());
      }
    }

    /**
     * Writes an existing key again. If the key does not exist, the whole command fails.
     *
     * @param value the new value; null keeps the value
     * @param lifetime the new deadline and lease; null keeps both
     */
    record Rewrite(Key key, @Nullable Value value, @Nullable Lifetime lifetime) implements Write {
      @Override
      public KeyRange range() {
        return KeyRange.of(key);
      }
    }

    /** Deletes the keys of a range. */
    record Delete(KeyRange range) implements Write {}
  }

  /**
   * The limits of a key's life.
   *
   * @param lease the lease to attach the key to; {@link Command#NO_LEASE} detaches it. An unknown
   *     lease makes the whole command fail
   */
  public record Lifetime(long deadlineMillis, long lease) {}

  /** Returns the accesses of all branches, whichever path is chosen. */
  Stream<KeyAccess> accesses() {
    return Stream.concat(
        conditions.stream().map(condition -> KeyAccess.toRead(condition.range())),
        steps()
            .flatMap(
                step ->
                    switch (step) {
                      case Step.Nested(TxnTree branches) -> branches.accesses();
                      case Write write -> Stream.of(KeyAccess.toWrite(write.range()));
                    }));
  }

  /** Returns whether a condition of some branch must visit the keys of a range. */
  public boolean comparesRanges() {
    for (Condition condition : conditions) {
      if (condition.range().soleKey() == null && !condition.alwaysHolds()) {
        return true;
      }
    }
    return steps()
        .anyMatch(step -> step instanceof Step.Nested(TxnTree inner) && inner.comparesRanges());
  }

  private Stream<Step> steps() {
    return Stream.concat(then.stream(), otherwise.stream());
  }

  /**
   * Returns the writes that a path chooses, in order. Returns an empty list if the path does not
   * fit these branches.
   *
   * @param path whether the conditions held, for each pair of lists that was reached, in order
   */
  public List<Write> chosen(List<Boolean> path) {
    List<Write> writes = new ArrayList<>();
    return follow(path.iterator(), writes) ? writes : List.of();
  }

  /** Returns whether a path through these branches can have so many writes and decisions. */
  public boolean fits(List<Boolean> path, int count) {
    List<Write> writes = new ArrayList<>();
    return follow(path.iterator(), writes) && writes.size() == count;
  }

  private boolean follow(Iterator<Boolean> path, List<Write> writes) {
    return collect(path, writes) && !path.hasNext();
  }

  private boolean collect(Iterator<Boolean> decisions, List<Write> writes) {
    if (!decisions.hasNext()) {
      return false;
    }
    for (Step step : decisions.next() ? then : otherwise) {
      switch (step) {
        case Write write -> writes.add(write);
        case Step.Nested(TxnTree branches) -> {
          if (!branches.collect(decisions, writes)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /** Returns the number of writes in the longer of the two lists, with those of nested branches. */
  int writes() {
    return Math.max(writes(then), writes(otherwise));
  }

  private static int writes(List<Step> steps) {
    int sum = 0;
    for (Step step : steps) {
      sum += step instanceof Step.Nested(TxnTree branches) ? branches.writes() : 1;
    }
    return sum;
  }

  /** Works as {@link Command#sizeBytes}. */
  int approximateBytes() {
    int sum = 32;
    for (Condition condition : conditions) {
      sum += 48 + condition.range().boundBytes();
      if (condition.operand() instanceof Comparison.Operand.Content(Value value)) {
        sum += value.size();
      }
    }
    for (Step step : steps().toList()) {
      sum +=
          switch (step) {
            case Step.Nested(TxnTree branches) -> branches.approximateBytes();
            case Write.Put(Command.Put put) -> put.sizeBytes();
            case Write.Rewrite(Key key, Value value, Lifetime _) ->
                64 + key.size() + (value == null ? 0 : value.size());
            case Write.Delete(KeyRange range) -> 48 + range.boundBytes();
          };
    }
    return sum;
  }
}
