package io.raftkv.adapters.http.message;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An error that becomes the HTTP response. It has no stack trace, since it is not a bug. */
public final class RequestException extends RuntimeException {
  /** Client texts that messages may repeat. Other texts may be long or malformed Unicode. */
  public static final String PLAIN_WORD = "[A-Za-z0-9._-]{1,64}";

  private static final long serialVersionUID = 1;

  private final int status;
  private final String code;
  private final boolean closing;
  private final transient Map<String, String> numbers;
  private final @Nullable String retryAfter;

  public RequestException(int status, String code, String message) {
    this(status, code, message, false, Map.of(), status == 503 ? "1" : null);
  }

  private RequestException(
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

  public static RequestException badRequest(String code, String message) {
    return new RequestException(400, code, message);
  }

  /** Returns the same error, but closing the connection: its next bytes cannot be understood. */
  RequestException closing() {
    return new RequestException(status, code, text(), true, numbers, retryAfter);
  }

  /** Returns the same error with a longer text. */
  public RequestException adding(String more) {
    return new RequestException(status, code, text() + more, closing, numbers, retryAfter);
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

  /** Returns an error of a node that cannot answer now. The client may send the request again. */
  public static RequestException unavailable(String code, String message) {
    return new RequestException(503, code, message);
  }

  /** Returns the error for a request that the store refused. */
  public static RequestException refused(Refusal why) {
    return of(Problems.of(why));
  }

  /** Returns the error for a problem, which all APIs describe alike. */
  public static RequestException of(Problem problem) {
    int status =
        switch (problem.kind()) {
          case INVALID, FUTURE_REVISION -> 400;
          case UNAUTHENTICATED -> 401;
          case FORBIDDEN -> 403;
          case NOT_FOUND -> 404;
          case CONFLICT -> 409;
          case REUSED_ID -> 422;
          case COMPACTED -> 410;
          case PRECONDITION_FAILED -> 412;
          case TOO_LARGE -> 413;
          case TOO_MANY -> 429;
          case INTERNAL -> 500;
          case NO_ROOM -> 507;
          case UNAVAILABLE, OUTCOME_UNKNOWN -> 503;
        };
    String seconds = problem.details().get("retry_after_seconds");
    return new RequestException(
        status,
        problem.code(),
        HttpRemedies.text(problem),
        false,
        problem.kind() == Problem.Kind.COMPACTED ? new TreeMap<>(problem.details()) : Map.of(),
        seconds == null && status == 503 ? "1" : seconds);
  }
}
