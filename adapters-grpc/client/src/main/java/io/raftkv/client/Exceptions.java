package io.raftkv.client;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A factory of the client's exceptions. Their messages say what happened, whether a write may have
 * been applied, and what to do next.
 */
final class Exceptions {

  private static final String PORT =
      "; this client needs RaftKV's gRPC port (server.grpc_addr, 9090 by default), not that for HTTP"
          + " or for etcd's clients";

  private Exceptions() {}

  /**
   * The attempts of a failed call.
   *
   * @param attempts the number of all attempts
   * @param failures the failures of the last attempts
   */
  record Report(int attempts, List<AttemptFailure> failures, @Nullable String requestId) {
    static final Report NONE = new Report(0, List.of(), null);
  }

  static RaftKvException exception(
      String code,
      String why,
      CallKind kind,
      boolean maybeDone,
      Report report,
      @Nullable AttemptFailure last) {
    Outcome outcome = maybeDone && kind != CallKind.READ ? Outcome.UNKNOWN : Outcome.NOT_DONE;
    StringBuilder text = new StringBuilder(why);
    if (kind != CallKind.READ) {
      text.append(
          outcome == Outcome.UNKNOWN
              ? "; the write may or may not have been done: read before you write again"
              : "; nothing was done");
    }
    String attempts = attemptsText(report, why);
    if (!attempts.isEmpty()) {
      text.append(" (").append(attempts).append(')');
    }
    return new RaftKvException(
        code,
        outcome,
        text.toString(),
        new RaftKvException.Facts(
            last == null ? Map.of() : last.details(),
            report.failures().stream()
                .map(
                    failure ->
                        new FailedAttempt(failure.endpoint(), failure.code(), failure.message()))
                .toList(),
            report.requestId()),
        last == null ? null : last.cause());
  }

  /** Returns the number of attempts, and the last error of each endpoint. */
  private static String attemptsText(Report report, String why) {
    StringBuilder text = new StringBuilder();
    if (report.attempts() > 0) {
      text.append("attempts: ").append(report.attempts());
      Map<String, String> last = new LinkedHashMap<>();
      for (AttemptFailure failure : report.failures()) {
        last.put(failure.endpoint(), failure.message().equals(why) ? "" : " " + failure.message());
      }
      last.forEach((endpoint, said) -> text.append("; ").append(endpoint).append(said));
    }
    if (report.requestId() != null) {
      text.append(text.isEmpty() ? "" : "; ").append("request id: ").append(report.requestId());
    }
    return text.toString();
  }

  /**
   * Returns what happened to a call of a method. If the server does not know the method, the text
   * names the right port.
   */
  static String explanation(AttemptFailure failure, MethodDescriptor<?, ?> method) {
    return failure.status() == Status.Code.UNIMPLEMENTED
        ? "the server does not know " + method.getFullMethodName() + PORT
        : explanation(failure);
  }

  /** Returns what happened. Messages of the server are written for people, and stay as they are. */
  static String explanation(AttemptFailure failure) {
    if (failure.fromServer()) {
      return failure.message();
    }
    return switch (failure.code()) {
      case RaftKvException.UNREACHABLE ->
          "no endpoint could be reached; check the addresses, that servers run there, and that both"
              + " sides speak TLS or neither does"
              + PORT;
      case "internal", "unknown" -> failure.message() + PORT; // what a web server causes
      case RaftKvException.CONNECTION_LOST -> "the connection was lost before the answer came";
      case RaftKvException.RESPONSE_TOO_LARGE ->
          "the answer is larger than this client takes; raise maxMessageBytes, or ask for less";
      case RaftKvException.REQUEST_TOO_LARGE ->
          "the request is larger than the server takes; split it";
      default -> failure.message();
    };
  }
}
