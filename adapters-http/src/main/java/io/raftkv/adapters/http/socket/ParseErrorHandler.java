package io.raftkv.adapters.http.socket;

import io.raftkv.adapters.http.message.Json;
import io.raftkv.application.syntax.RequestIds;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.xnio.StreamConnection;

/**
 * Refuses requests that Undertow's parser rejects before any handler sees them. Such requests also
 * get an id, a response with a body, a metric and a log line. Thread-safe.
 */
public final class ParseErrorHandler {
  private final RequestIds ids;
  private final Log log;
  private final String headers;
  private volatile boolean closing;

  /** Learns of each refused request. Thread-safe. */
  @FunctionalInterface
  public interface Log {
    /**
     * Reports a refused request.
     *
     * @param id the id of the request
     * @param peer the client; null once the connection is gone
     */
    void refused(int status, long responseBytes, String id, @Nullable InetSocketAddress peer);
  }

  /**
   * Creates the responses.
   *
   * @param headers the lines of the headers that every response has
   */
  public ParseErrorHandler(RequestIds ids, Log log, String headers) {
    this.ids = ids;
    this.log = log;
    this.headers = headers;
  }

  /** Notes that the node stops: from now on, failed requests get 503 instead of 400. */
  void close() {
    closing = true;
  }

  /**
   * Returns the whole response to a request that Undertow refuses with 400. Undertow does so too
   * when its threads end and no handler can run. Then the response is 503, since another node can
   * serve the request.
   */
  ByteBuffer badRequest(StreamConnection connection, String text) {
    return closing
        ? refuse(
            connection,
            "503 Service Unavailable",
            "shutting_down",
            "this node stops; use another one")
        : refuse(connection, "400 Bad Request", "bad_request", text);
  }

  /**
   * Returns the whole response to a request whose head is too large.
   *
   * @param max the most bytes of a head
   */
  ByteBuffer headTooLarge(StreamConnection connection, int max) {
    return refuse(
        connection,
        "431 Request Header Fields Too Large",
        "head_too_large",
        "the request line and the headers have at most "
            + max
            + " bytes together; send less, or put long keys into the body"
            + " with X-HTTP-Method-Override");
  }

  /** Returns the whole response to a request in plain HTTP at a port that requires TLS. */
  ByteBuffer withoutTls(StreamConnection connection) {
    return refuse(
        connection,
        "400 Bad Request",
        "bad_request",
        "this port requires TLS; begin the URL with https://");
  }

  /**
   * Returns a whole response, after which the connection is closed.
   *
   * @param status the status and its reason, as in the status line
   */
  ByteBuffer refuse(StreamConnection connection, String status, String code, String text) {
    String id = ids.next();
    ByteBuffer body =
        Json.object(
            json -> {
              json.writeStringField("error", text);
              json.writeStringField("code", code);
            });
    log.refused(
        Integer.parseInt(status.substring(0, 3)),
        body.remaining(),
        id,
        connection.getPeerAddress(InetSocketAddress.class));
    String response =
        "HTTP/1.1 "
            + status
            + "\r\nX-Request-ID: "
            + id
            + "\r\n"
            + headers
            + "Content-Type: application/json\r\nContent-Length: "
            + body.remaining()
            + "\r\nConnection: close\r\n\r\n"
            + StandardCharsets.UTF_8.decode(body);
    return StandardCharsets.UTF_8.encode(response);
  }
}
