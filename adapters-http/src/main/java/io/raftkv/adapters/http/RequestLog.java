package io.raftkv.adapters.http;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.message.RequestBody;
import io.raftkv.application.admission.SlowRequests;
import io.raftkv.application.trace.RequestTrace;
import io.undertow.server.HttpServerExchange;
import java.net.InetSocketAddress;
import java.util.Locale;
import org.apache.logging.log4j.CloseableThreadContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reports finished requests to the observer, and logs them at debug level. Slow requests are logged
 * as warnings. Keys and values are never logged. Thread-safe.
 */
final class RequestLog {
  private static final String UNMATCHED = Route.UNMATCHED.template();
  private static final String OTHER = "OTHER";
  private static final Logger LOG = LogManager.getLogger(RequestLog.class);

  private final HttpObserver observer;
  private final SlowRequests slow;

  RequestLog(HttpObserver observer, SlowRequests slow) {
    this.observer = observer;
    this.slow = slow;
  }

  /** Reports a call that has ended. */
  void ended(HttpCall call) {
    HttpServerExchange exchange = call.exchange();
    String given = exchange.getRequestMethod().toString();
    String method = Routes.isKnown(given) ? given : OTHER;
    int status = exchange.getStatusCode();
    long nanos = call.nanos();
    RequestBody body = call.readBody();
    long in = body == null ? 0 : body.bytes();
    long own = body == null ? nanos : nanos - body.awaitedNanos(); // without waiting for the client
    long out = exchange.getResponseBytesSent();
    observer.request(method, call.route().template(), status, nanos, in, out);
    if (slow.keeps(own) && !call.route().isLongLived()) {
      slow.keep(
          call.origin().request(),
          method + " " + call.route().template(),
          Integer.toString(status),
          own);
    }
    long leftOut = call.route().isLongLived() ? SlowRequests.SILENT : slow.leftOut(own);
    if (leftOut != SlowRequests.SILENT || LOG.isDebugEnabled()) {
      new Line(method, call.route().template(), status, nanos, in, out)
          .log(call.origin().trace(), exchange.getSourceAddress(), leftOut);
    }
  }

  /** Reports a refused request whose head could not be parsed. */
  void unparsed(int status, long responseBytes, String id, @Nullable InetSocketAddress peer) {
    observer.request(OTHER, UNMATCHED, status, 0, 0, responseBytes);
    if (LOG.isDebugEnabled()) {
      new Line(OTHER, UNMATCHED, status, 0, 0, responseBytes)
          .log(new RequestTrace(id, null, false), peer, SlowRequests.SILENT);
    }
  }

  /**
   * The log line of a request.
   *
   * @param in the bytes of the request body that were read
   * @param out the bytes of the response body
   */
  record Line(String method, String template, int status, long nanos, long in, long out) {
    /**
     * Writes the line, with the ids of the request as fields.
     *
     * @param peer null once the connection is gone
     * @param leftOut the result of {@link SlowRequests#leftOut}; a request that was not slow is
     *     logged at debug level
     */
    void log(RequestTrace trace, @Nullable InetSocketAddress peer, long leftOut) {
      try (var _ = CloseableThreadContext.putAll(trace.fields())) {
        String text = text(trace.requestId(), peer);
        if (leftOut == SlowRequests.SILENT) {
          LOG.debug(text);
        } else {
          LOG.warn(SlowRequests.line(text, leftOut));
        }
      }
    }

    String text(String id, @Nullable InetSocketAddress peer) {
      return String.format(
          Locale.ROOT,
          "request %s from %s: %s %s %d in %.3f ms, body bytes in=%d out=%d",
          id,
          peer == null ? "a closed connection" : peer.getHostString() + ":" + peer.getPort(),
          method,
          template,
          status,
          nanos / 1e6,
          in,
          out);
    }
  }
}
