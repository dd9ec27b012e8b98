package io.raftkv.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/** The last failures of a call's attempts. Not thread-safe. */
final class FailureHistory {
  private static final int KEPT = 16;

  private final Deque<AttemptFailure> faults = new ArrayDeque<>();

  /**
   * Adds a failure, and returns the failure that best explains what went wrong. If time ran out
   * before the attempt was sent, that is the endpoint's previous failure.
   */
  AttemptFailure add(AttemptFailure fault) {
    if (fault.hasExpiredUnsent()) {
      Iterator<AttemptFailure> latestFirst = faults.descendingIterator();
      while (latestFirst.hasNext()) {
        AttemptFailure before = latestFirst.next();
        if (before.endpoint().equals(fault.endpoint())) {
          return before;
        }
      }
    }
    if (faults.size() == KEPT) {
      faults.removeFirst();
    }
    faults.addLast(fault);
    return fault;
  }

  /** Returns the failures, the latest last. */
  List<AttemptFailure> all() {
    return List.copyOf(faults);
  }
}
