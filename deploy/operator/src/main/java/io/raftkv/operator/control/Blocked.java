package io.raftkv.operator.control;

import io.raftkv.operator.plan.Problem;

/** Thrown for a problem that keeps the operator from observing a cluster at all. */
final class Blocked extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Problem.Kind kind;

  Blocked(Problem problem) {
    super(problem.message());
    kind = problem.kind();
  }

  Problem problem() {
    return kind.because(String.valueOf(getMessage()));
  }
}
