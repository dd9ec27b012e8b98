package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Set;

/** An HTTP response of any status, with its whole body. */
public record HttpReply(int status, HttpHeaders headers, Body body) {
  private static final String HISTORY_DAMAGED = "history_damaged";

  /**
   * The codes of refusals that change nothing, and that another server may not share. {@code
   * outcome_unknown} is not among them: the write may have been made.
   */
  private static final Set<String> FOR_ANOTHER_SERVER =
      Set.of(
          "no_leader",
          "overloaded",
          "timeout",
          "shutting_down",
          "recovering",
          "disk_full",
          "log_failed",
          "log_stalled",
          "removed",
          "diverged",
          HISTORY_DAMAGED,
          "standby",
          "setting_missing",
          "outdated");

  static HttpReply of(HttpResponse<byte[]> response) {
    return new HttpReply(response.statusCode(), response.headers(), new Body(response.body()));
  }

  /** Returns the body, which the caller must not change. */
  public byte[] bytes() {
    return body.bytes();
  }

  /** Returns the body as JSON, or a missing node if the body is not JSON. */
  public JsonNode json() {
    return PlainJson.read(body.bytes());
  }

  /**
   * Returns whether a proxy in front of the server has failed: the server's own failures have a
   * code. The proxy may have passed the request on before it failed.
   */
  boolean isProxyFailure() {
    return status >= 500 && json().path("code").asText().isEmpty();
  }

  /** Returns whether the server has done nothing, for a reason that others may not share. */
  boolean isForAnotherServer() {
    return status == 503 && FOR_ANOTHER_SERVER.contains(json().path("code").asText());
  }

  /** Returns whether the same request may succeed later, without any change by the user. */
  public boolean isTemporaryFailure() {
    return status == 408
        || status == 429
        || (status == 503 && !json().path("code").asText().equals(HISTORY_DAMAGED))
        || isProxyFailure();
  }

  /**
   * Returns this reply if the request succeeded.
   *
   * @throws CliException with the server's message if the request failed
   */
  public HttpReply orFail() {
    if (status < 300) {
      return this;
    }
    throw error();
  }

  /** Returns the exception for a request that has failed, with the server's message. */
  public CliException error() {
    String message = json().path("error").asText();
    if (json().path("code").asText().equals("method_not_allowed")
        || message.startsWith("there is an unknown query parameter")) {
      message = "the server seems to be older than this kvcli, so upgrade it; it says: " + message;
    }
    return new CliException(
        status == 401 || status == 403 ? CliException.NOT_AUTHORISED : CliException.REFUSED,
        message.isEmpty()
            ? "the server answered with status " + status
            : CallErrors.message(message));
  }

  static final class Body {
    private final byte[] bytes;

    Body(byte[] bytes) {
      this.bytes = bytes;
    }

    byte[] bytes() {
      return bytes;
    }
  }

  /** Reads the response to {@code GET /time}. */
  public Instant storeTime() {
    String time = orFail().json().path("time").asText();
    try {
      return Instant.parse(time);
    } catch (DateTimeParseException e) {
      throw new CliException(CliException.REFUSED, "the server's response cannot be read");
    }
  }
}
