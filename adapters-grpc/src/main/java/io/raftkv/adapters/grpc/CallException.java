package io.raftkv.adapters.grpc;

import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;

/** An error that becomes the response. It has no stack trace, since no code is at fault. */
final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Problem problem;

  CallException(Problem problem) {
    super(GrpcRemedies.text(problem), null, false, false);
    this.problem = problem;
  }

  static CallException invalid(String code, String message) {
    return new CallException(Problems.invalid(code, message));
  }

  Problem problem() {
    return problem;
  }
}
