package io.raftkv.adapters.http.message;

import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;

/**
 * Strict rules for where a request's body ends. Undertow treats every transfer coding as chunked,
 * and lets long numbers overflow. So a proxy before it could see different requests in the same
 * bytes.
 */
public final class Framing {
  /** The length of a chunked body, whose end is marked by its chunks. */
  static final long CHUNKED = -1;

  /** The length of a body whose end cannot be found. */
  public static final long UNKNOWN = -2;

  private static final int DIGITS_MAX = 18; // always fits into a long

  private Framing() {}

  /**
   * Returns the length of the request's body, or 0 if it has none.
   *
   * @throws RequestException 400 or 501, closing the connection
   */
  public static long bodyLength(HttpServerExchange exchange) {
    HeaderMap headers = exchange.getRequestHeaders();
    String contentLength = headers.getFirst(Headers.CONTENT_LENGTH);
    if (contentLength != null) {
      return contentLength(contentLength);
    }
    return exchange.isRequestComplete() ? 0 : chunked(exchange, headers);
  }

  private static long contentLength(String text) {
    int digits = text.length();
    for (int i = 0; i < digits; i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        throw invalidContentLength();
      }
    }
    if (digits == 0 || digits > DIGITS_MAX) {
      throw invalidContentLength();
    }
    return Long.parseLong(text);
  }

  private static long chunked(HttpServerExchange exchange, HeaderMap headers) {
    String coding = headers.getFirst(Headers.TRANSFER_ENCODING);
    if (!"chunked".equalsIgnoreCase(coding)) {
      throw new RequestException(
              501,
              "unsupported_transfer_encoding",
              "the only transfer coding that is understood is chunked; send the body as it is")
          .closing();
    }
    if (!exchange.isHttp11()) {
      exchange.setPersistent(false); // HTTP/1.0 has no chunks: the client may mean something else
    }
    return CHUNKED;
  }

  private static RequestException invalidContentLength() {
    return RequestException.badRequest(
            "invalid_content_length", "Content-Length is the body's length, in decimal digits")
        .closing();
  }
}
