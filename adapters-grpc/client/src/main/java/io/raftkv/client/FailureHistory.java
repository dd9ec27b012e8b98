package io.raftkv.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/** The last failures of a call's attempts. Not thread-safe. */
final class FailureHistory {
  private static final int KEPT = 16;

  private final Deque<AttemptFailure> failures = new ArrayDeque<>();

  /**
   * Adds a failure, and returns the failure that best explains what went wrong. If time ran out
   * before the attempt was sent, that is the endpoint's previous failure.
   */
  AttemptFailure add(AttemptFailure failure) {
    if (failure.hasExpiredUnsent()) {
      Iterator<AttemptFailure> latestFirst = failures.descendingIterator();
      while (latestFirst.hasNext()) {
        AttemptFailure before = latestFirst.next();
        if (before.endpoint().equals(failure.endpoint())) {
          return before;
        }
      }
    }
    if (failures.size() == KEPT) {
      failures.removeFirst();
    }
    failures.addLast(failure);
    return failure;
  }

  /** Returns the failures, the latest last. */
  List<AttemptFailure> all() {
    return List.copyOf(failures);
  }
}
