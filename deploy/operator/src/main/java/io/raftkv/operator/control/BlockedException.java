package io.raftkv.operator.control;

import io.raftkv.operator.plan.Problem;

/** Thrown for a problem that keeps the operator from observing a cluster at all. */
final class BlockedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Problem.Kind kind;

  BlockedException(Problem problem) {
    super(problem.message());
    kind = problem.kind();
  }

  Problem problem() {
    return kind.because(String.valueOf(getMessage()));
  }
}
