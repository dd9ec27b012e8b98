package io.raftkv.history;

import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The operations on one key whose result is unknown, by invocation, and which of them the {@link
 * Search} has linearized (placed).
 */
final class OpenOperations<C, R> {
  private static final int NONE = -1;

  private final List<Operation<C, R>> operations;
  private final int[] sameKindBefore;
  private final BitSet placed = new BitSet();

  /**
   * Creates the list, with no operation placed. Of the unplaced operations of one kind, only the
   * first is offered as a candidate.
   */
  OpenOperations(List<Operation<C, R>> operations, Function<C, Object> kind) {
    this.operations =
        operations.stream()
            .filter(Operation::isOpen)
            .sorted(Comparator.comparingLong(Operation::invokedNanos))
            .toList();
    sameKindBefore = new int[this.operations.size()];
    Map<Object, Integer> last = new HashMap<>();
    for (int i = 0; i < sameKindBefore.length; i++) {
      Integer before = last.put(kind.apply(get(i).call()), i);
      sameKindBefore[i] = before == null ? NONE : before;
    }
  }

  Operation<C, R> get(int operation) {
    return operations.get(operation);
  }

  /** Returns the first candidate from this index on that was invoked by then; negative if none. */
  int next(int from, long nanos) {
    for (int i = placed.nextClearBit(from);
        i < operations.size() && get(i).invokedNanos() <= nanos;
        i = placed.nextClearBit(i + 1)) {
      if (sameKindBefore[i] == NONE || placed.get(sameKindBefore[i])) {
        return i;
      }
    }
    return NONE;
  }

  /** Returns the number of unplaced operations invoked by then, if all placed ones were. */
  int underWay(long nanos) {
    int low = 0;
    int high = operations.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle).invokedNanos() <= nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - placed.cardinality();
  }

  void place(int operation) {
    placed.set(operation);
  }

  void takeBack(int operation) {
    placed.clear(operation);
  }

  /** Returns a copy of the set of placed operations. */
  BitSet placed() {
    return (BitSet) placed.clone();
  }
}
