package io.raftkv.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a linearization: an order of one key's operations that explains their results. The
 * search places one operation after the other, and goes back if no operation fits. It visits each
 * configuration only once: the placed operations, and the state.
 *
 * <p>The candidates for the next position are the operations that were invoked before the first
 * return among those left. Open operations come last, because most of them never took effect. The
 * search is not recursive, so a history may be long.
 */
final class Search<S, C, R> {
  private static final int NONE = -1;
  private static final int PLACINGS_PER_CLOCK_CHECK = 256;

  private final Model<S, C, R> plainModel; // knows nothing of later operations
  private final Model<S, C, R> model;
  private final String key;
  private final List<Operation<C, R>> returned;
  private final OpenOperations<C, R> open;
  private final Timeline left;
  private final Set<Configuration> visited = new HashSet<>();
  private S state;
  private int placings;
  private @Nullable Placed<S> last;
  private @Nullable Placed<S> longest;

  /** A configuration. All operations before {@code firstLeft} are placed. */
  private record Configuration(int firstLeft, BitSet others, BitSet open, Object state) {}

  /**
   * An operation that has been placed.
   *
   * @param only whether the search need not try other operations in its place
   */
  private record Placed<S>(
      int candidate,
      boolean only,
      S before,
      S after,
      int returnedCount,
      @Nullable Placed<S> previous) {}

  Search(Model<S, C, R> model, String key, List<Operation<C, R>> operations) {
    plainModel = model;
    this.model = model.specializedFor(operations);
    this.key = key;
    returned =
        operations.stream()
            .filter(operation -> !operation.isOpen())
            .sorted(Comparator.comparingLong(Operation::invokedNanos))
            .toList();
    open = new OpenOperations<>(operations, this.model::kind);
    left = new Timeline(returned);
    state = this.model.initial();
  }

  Verdict run(SearchLimits limits, long deadlineNanos) {
    int candidate = placeObservers();
    while (!left.isEmpty()) {
      if (candidate == NONE) {
        Placed<S> wrong = last;
        if (wrong == null) {
          return violated();
        }
        takeBack(wrong);
        candidate = wrong.only() ? NONE : after(wrong.candidate());
      } else if (place(candidate, false)) {
        if (visited.size() > limits.configurations()) {
          return new Verdict.Undecided(key, visited.size(), "too many ways to try");
        }
        if (++placings % PLACINGS_PER_CLOCK_CHECK == 0 && System.nanoTime() - deadlineNanos > 0) {
          return new Verdict.Undecided(key, visited.size(), "out of time");
        }
        candidate = placeObservers();
      } else {
        candidate = after(candidate);
      }
    }
    return new Verdict.Linearizable(visited.size());
  }

  /**
   * Places the operations that fit now and only observe the state. If an order exists in which such
   * an operation comes later, the operation can also come here. The search therefore tries no other
   * operation in its place.
   *
   * @return the first candidate for the next position
   */
  private int placeObservers() {
    int candidate = first();
    while (candidate != NONE && candidate < returned.size()) {
      Operation<C, R> operation = returned.get(candidate);
      S after = stateAfter(candidate, model);
      if (after == null || !model.onlyObserves(state, operation.call(), result(operation), after)) {
        candidate = after(candidate);
      } else if (place(candidate, true)) {
        candidate = first();
      } else {
        return NONE;
      }
    }
    return first();
  }

  /** Returns the first candidate. Returned operations have the first numbers, by invocation. */
  private int first() {
    return left.isEmpty() ? NONE : left.first();
  }

  private int after(int candidate) {
    if (candidate >= returned.size()) {
      return openFrom(candidate - returned.size() + 1);
    }
    int event = left.after(candidate);
    return left.isReturn(event) ? openFrom(0) : event;
  }

  private int openFrom(int from) {
    int next = open.next(from, firstReturnNanos());
    return next < 0 ? NONE : returned.size() + next;
  }

  private long firstReturnNanos() {
    return returned.get(left.firstToReturn()).returnedNanos();
  }

  private boolean place(int candidate, boolean only) {
    S before = state;
    S after = stateAfter(candidate, model);
    if (after == null) {
      return false;
    }
    mark(candidate);
    state = after;
    int count = (last == null ? 0 : last.returnedCount()) + (candidate < returned.size() ? 1 : 0);
    Placed<S> placed = new Placed<>(candidate, only, before, after, count, last);
    if (longest == null || longest.returnedCount() < placed.returnedCount()) {
      longest = placed;
    }
    if (!canStillLinearize() || !visited.add(configuration())) {
      unmark(candidate);
      state = before;
      return false;
    }
    last = placed;
    return true;
  }

  private @Nullable S stateAfter(int candidate, Model<S, C, R> by) {
    Operation<C, R> operation = operation(candidate);
    if (!operation.isOpen()) {
      return by.apply(state, operation.call(), result(operation));
    }
    S after = by.applyOpen(state, operation.call());
    return after.equals(state) ? null : after; // an open call without effect need not be placed
  }

  private static <R> R result(Operation<?, R> ofReturned) {
    return Objects.requireNonNull(ofReturned.result());
  }

  private void takeBack(Placed<S> wrong) {
    unmark(wrong.candidate());
    state = wrong.before();
    last = wrong.previous();
  }

  private void mark(int candidate) {
    if (candidate < returned.size()) {
      left.lift(candidate);
    } else {
      open.place(candidate - returned.size());
    }
  }

  private void unmark(int candidate) {
    if (candidate < returned.size()) {
      left.putBack(candidate);
    } else {
      open.takeBack(candidate - returned.size());
    }
  }

  /** Returns whether each operation that was invoked before the next return can still fit. */
  private boolean canStillLinearize() {
    if (left.isEmpty()) {
      return true;
    }
    int underWay = open.underWay(firstReturnNanos()) + left.underWay() - 1;
    int firstToReturn = left.firstToReturn();
    for (int i = left.first(); !left.isReturn(i); i = left.after(i)) {
      Operation<C, R> operation = returned.get(i);
      // Further calls may come before the later returns, so only the first return has a limit.
      int callsAtMost = i == firstToReturn ? underWay : Integer.MAX_VALUE;
      if (!model.reachable(state, operation.call(), result(operation), callsAtMost)) {
        return false;
      }
    }
    return true;
  }

  private Configuration configuration() {
    return new Configuration(first(), left.liftedAfterFirst(), open.placed(), state);
  }

  private Operation<C, R> operation(int candidate) {
    return candidate < returned.size()
        ? returned.get(candidate)
        : open.get(candidate - returned.size());
  }

  /**
   * Returns the verdict with the longest order found. The search gives up an order as soon as it is
   * hopeless. For people, the order goes on as long as operations fit.
   */
  private Verdict violated() {
    List<Operation<?, ?>> prefix = new ArrayList<>();
    Deque<Placed<S>> order = new ArrayDeque<>();
    for (Placed<S> p = longest; p != null; p = p.previous()) {
      order.push(p);
    }
    for (Placed<S> placed : order) {
      mark(placed.candidate());
      state = placed.after();
      prefix.add(operation(placed.candidate()));
    }
    int candidate = first();
    while (candidate != NONE && candidate < returned.size()) {
      S after = stateAfter(candidate, plainModel);
      if (after == null) {
        candidate = after(candidate);
      } else {
        mark(candidate);
        state = after;
        prefix.add(operation(candidate));
        candidate = first();
      }
    }
    List<Operation<?, ?>> unplaced = new ArrayList<>();
    for (candidate = first(); candidate != NONE; candidate = after(candidate)) {
      unplaced.add(operation(candidate));
    }
    return new Verdict.Violated(key, prefix, state.toString(), unplaced);
  }
}
