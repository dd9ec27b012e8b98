package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.message.RequestException;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Keeps an {@code EventSource} alive while a node cannot serve its watch. An {@code EventSource}
 * gives up for good after any status but 200. It connects again after a stream that ends, so a
 * passing refusal becomes an empty stream.
 *
 * <p>Source: WHATWG, "HTML Living Standard", section 9.2.3.
 */
public final class EventSources {
  private static final String WATCH = "/watch";
  private static final String STREAM = "text/event-stream";

  /** The type of a stream of events. Without a charset, Python's requests reads it as Latin-1. */
  public static final String CONTENT_TYPE = STREAM + "; charset=utf-8";

  private EventSources() {}

  /**
   * Responds to the call with an empty stream if an {@code EventSource} would give up because of
   * the error, although the error will pass. Returns whether it did.
   */
  static boolean tryRespond(HttpCall call, RequestException error) {
    boolean passing = error.status() == 503 || error.status() == 429;
    if (!passing || !call.route().template().equals(WATCH) || !isEventSource(call)) {
      return false;
    }
    String seconds = call.responseHeaders().getFirst(Headers.RETRY_AFTER);
    String stream =
        ": %s: %s\nretry: %s000\n\n"
            .formatted(error.code(), error.text(), seconds == null ? "1" : seconds);
    call.send(200, CONTENT_TYPE, ByteBuffer.wrap(stream.getBytes(StandardCharsets.UTF_8)));
    return true;
  }

  /**
   * Returns whether an {@code EventSource} sent the request, in a browser or as a library. It
   * accepts only streams, and always bypasses caches. Scripts that read the stream by other means
   * see the status.
   */
  private static boolean isEventSource(HttpCall call) {
    HeaderMap headers = call.requestHeaders();
    return call.exchange().getRequestMethod().equals(Methods.GET)
        && STREAM.equals(headers.getFirst(Headers.ACCEPT))
        && "no-cache".equals(headers.getFirst(Headers.CACHE_CONTROL));
  }
}
