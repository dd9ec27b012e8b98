package io.raftkv.client.cli.transport;

import io.raftkv.client.FailedAttempt;
import io.raftkv.client.Outcome;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.cli.io.CliException;
import java.util.List;
import java.util.Set;

/** The factory of the {@link CliException} for a failed gRPC call. */
public final class GrpcErrors {
  /** The codes of calls that no server has answered. */
  private static final Set<String> NOT_REACHED =
      Set.of(
          RaftKvException.UNREACHABLE,
          RaftKvException.CONNECTION_LOST,
          RaftKvException.DEADLINE_EXCEEDED);

  private static final Set<String> NOT_ALLOWED =
      Set.of("unauthenticated", "forbidden", "local_only");

  /** The code of a call that no server knows. The client's own message says which version does. */
  private static final String UNKNOWN_METHOD = "unimplemented";

  private final String serverNames;

  /**
   * Creates the factory for calls to some servers.
   *
   * @param serverNames the servers, as text for messages
   */
  public GrpcErrors(String serverNames) {
    this.serverNames = serverNames;
  }

  CliException of(RaftKvException error) {
    if (error.code().equals(RaftKvException.UNREACHABLE)) {
      return unreachable();
    }
    int exitCode = CliException.REFUSED;
    if (error.outcome() == Outcome.UNKNOWN || NOT_REACHED.contains(error.code())) {
      exitCode = CliException.UNREACHABLE;
    } else if (NOT_ALLOWED.contains(error.code())) {
      exitCode = CliException.NOT_AUTHORISED;
    }
    List<FailedAttempt> attempts = error.attempts();
    return new CliException(
        exitCode,
        exitCode == CliException.UNREACHABLE
                || attempts.isEmpty()
                || error.code().equals(UNKNOWN_METHOD)
            ? error.getMessage()
            : CallErrors.message(
                attempts.getLast().message())); // the server's own message, as over HTTP
  }

  CliException unreachable() {
    return new CliException(
        CliException.UNREACHABLE,
        "could not reach "
            + serverNames
            + "; is the server up, is this its gRPC port, and does it need --tls?");
  }
}
