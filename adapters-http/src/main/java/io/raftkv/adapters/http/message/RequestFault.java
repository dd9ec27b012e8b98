package io.raftkv.adapters.http.message;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An error that becomes the response. It has no stack trace, since no code is at fault. */
public final class RequestFault extends RuntimeException {
  /** Client texts that messages may repeat. Other texts may be long or malformed Unicode. */
  public static final String PLAIN_WORD = "[A-Za-z0-9._-]{1,64}";

  private static final long serialVersionUID = 1;

  private final int status;
  private final String code;
  private final boolean closing;
  private final transient Map<String, String> numbers;
  private final @Nullable String retryAfter;

  public RequestFault(int status, String code, String message) {
    this(status, code, message, false, Map.of(), status == 503 ? "1" : null);
  }

  private RequestFault(
      int status,
      String code,
      String message,
      boolean closing,
      Map<String, String> numbers,
      @Nullable String retryAfter) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
    this.closing = closing;
    this.numbers = numbers;
    this.retryAfter = retryAfter;
  }

  public static RequestFault badRequest(String code, String message) {
    return new RequestFault(400, code, message);
  }

  /** Returns the same fault, but closing the connection: its next bytes cannot be understood. */
  RequestFault closing() {
    return new RequestFault(status, code, text(), true, numbers, retryAfter);
  }

  /** Returns the same fault with a longer text. */
  public RequestFault adding(String more) {
    return new RequestFault(status, code, text() + more, closing, numbers, retryAfter);
  }

  public boolean isClosing() {
    return closing;
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  /** Returns what is wrong and what to do about it, for people. */
  public String text() {
    String message = getMessage();
    return message == null ? code : message;
  }

  /** Returns the seconds after which the client may try again, or null if a retry is useless. */
  public @Nullable String retryAfter() {
    return retryAfter;
  }

  /** Returns the response's body: text, code, and the numbers that a program needs to continue. */
  public ByteBuffer json() {
    return Json.object(
        json -> {
          json.writeStringField("error", text());
          json.writeStringField("code", code);
          for (Map.Entry<String, String> number : numbers.entrySet()) {
            json.writeNumberField(number.getKey(), Long.parseLong(number.getValue()));
          }
        });
  }

  /** Returns a fault of a node that cannot answer now. The client may send the request again. */
  public static RequestFault unavailable(String code, String message) {
    return new RequestFault(503, code, message);
  }

  /** Returns the fault for a request that the store refused. */
  public static RequestFault refused(Refusal why) {
    return of(Problems.of(why));
  }

  /** Returns the fault for a problem, which all APIs describe alike. */
  public static RequestFault of(Problem problem) {
    int status =
        switch (problem.kind()) {
          case INVALID, FUTURE_REVISION -> 400;
          case UNAUTHENTICATED -> 401;
          case FORBIDDEN -> 403;
          case NOT_FOUND -> 404;
          case CONFLICT -> 409;
          case COMPACTED -> 410;
          case PRECONDITION_FAILED -> 412;
          case TOO_LARGE -> 413;
          case TOO_MANY -> 429;
          case INTERNAL -> 500;
          case NO_ROOM -> 507;
          case UNAVAILABLE, OUTCOME_UNKNOWN -> 503;
        };
    String seconds = problem.details().get("retry_after_seconds");
    return new RequestFault(
        status,
        problem.code(),
        Remedies.text(problem),
        false,
        problem.kind() == Problem.Kind.COMPACTED ? new TreeMap<>(problem.details()) : Map.of(),
        seconds == null && status == 503 ? "1" : seconds);
  }
}
