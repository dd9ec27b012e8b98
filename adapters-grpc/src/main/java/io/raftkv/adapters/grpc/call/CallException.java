package io.raftkv.adapters.grpc.call;

import io.raftkv.adapters.grpc.server.GrpcRemedies;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;

/**
 * An error of RaftKV's gRPC API that is sent to the client. It has no stack trace, since it
 * indicates no bug.
 */
public final class CallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Problem problem;

  public CallException(Problem problem) {
    super(GrpcRemedies.text(problem), null, false, false);
    this.problem = problem;
  }

  public static CallException invalid(String code, String message) {
    return new CallException(Problems.invalid(code, message));
  }

  public Problem problem() {
    return problem;
  }
}
