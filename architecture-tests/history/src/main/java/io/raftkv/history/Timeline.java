package io.raftkv.history;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The invocations and returns of the operations that the {@link Search} has not placed yet, in the
 * order of time. The timeline is a linked list. Operations are lifted out of it, and put back in
 * the opposite order. The invocation of operation {@code i} is event {@code i}, and its return is
 * event {@code size + i}.
 */
final class Timeline {
  private final int size;
  private final int[] next;
  private final int[] previous;
  private final BitSet lifted = new BitSet();

  /** Creates a timeline of operations that have all returned. Equal times mean concurrency. */
  Timeline(List<? extends Operation<?, ?>> operations) {
    size = operations.size();
    long[] times = new long[2 * size];
    for (int i = 0; i < size; i++) {
      times[i] = operations.get(i).invokedNanos();
      times[size + i] = operations.get(i).returnedNanos();
    }
    Integer[] order = IntStream.range(0, 2 * size).boxed().toArray(Integer[]::new);
    // At equal times, the smaller number comes first, so invocations come before returns.
    Arrays.sort(order, Comparator.<Integer>comparingLong(i -> times[i]).thenComparingInt(i -> i));
    next = new int[2 * size + 1];
    previous = new int[2 * size + 1];
    int last = head();
    for (int event : order) {
      link(last, event);
      last = event;
    }
    link(last, head());
  }

  private int head() {
    return 2 * size;
  }

  private void link(int before, int after) {
    next[before] = after;
    previous[after] = before;
  }

  /** Returns whether no operation is left. */
  boolean isEmpty() {
    return next[head()] == head();
  }

  /** Returns the first event, which is an invocation. The timeline must not be empty. */
  int first() {
    return next[head()];
  }

  /** Returns the next event. The last event is always a return. */
  int after(int event) {
    return next[event];
  }

  boolean isReturn(int event) {
    return event >= size;
  }

  /** Returns the operation that returns first. */
  int firstToReturn() {
    int event = first();
    while (!isReturn(event)) {
      event = next[event];
    }
    return event - size;
  }

  /** Returns the number of operations that are invoked before the first return. */
  int underWay() {
    int count = 0;
    for (int event = first(); !isReturn(event); event = next[event]) {
      count++;
    }
    return count;
  }

  /** Returns the lifted operations after the first remaining one, as offsets from the latter. */
  BitSet liftedAfterFirst() {
    int from = isEmpty() ? size : first();
    return lifted.get(from, Math.max(from, lifted.length()));
  }

  void lift(int operation) {
    unlink(operation);
    unlink(size + operation);
    lifted.set(operation);
  }

  /** Undoes the last lift that is still in effect. */
  void putBack(int operation) {
    relink(size + operation);
    relink(operation);
    lifted.clear(operation);
  }

  private void unlink(int event) {
    link(previous[event], next[event]);
  }

  private void relink(int event) {
    next[previous[event]] = event;
    previous[next[event]] = event;
  }
}
