package io.raftkv.adapters.http.message;

import io.undertow.server.HttpServerExchange;
import java.util.Locale;

/** Checks of the request line that Undertow does not make. */
public final class RequestLine {
  private static final String SCHEME_END = "://";

  private RequestLine() {}

  /** Returns the path as it was sent, neither decoded nor normalised. */
  public static String path(HttpServerExchange exchange) {
    String uri = exchange.getRequestURI();
    if (!exchange.isHostIncludedInRequestURI()) {
      return uri;
    }
    int authority = uri.indexOf("//");
    int slash = authority < 0 ? 0 : uri.indexOf('/', authority + 2);
    return slash < 0 ? "/" : uri.substring(slash);
  }

  /**
   * Refuses request lines that a proxy before this server may have read differently.
   *
   * @throws RequestException 400, closing the connection
   */
  public static void check(HttpServerExchange exchange) {
    // Undertow reads get as GET, and answers head without a body, unlike other servers.
    String method = exchange.getRequestMethod().toString();
    for (int i = 0; i < method.length(); i++) {
      if (method.charAt(i) >= 'a' && method.charAt(i) <= 'z') {
        throw RequestException.badRequest(
                "invalid_method", "methods are written in capitals, such as GET")
            .closing();
      }
    }
    if (exchange.isHostIncludedInRequestURI() && !isWebUrl(exchange.getRequestURI())) {
      throw RequestException.badRequest(
              "invalid_target", "a request's target is a path, or a URL of http or https")
          .closing();
    }
  }

  private static boolean isWebUrl(String uri) {
    int end = Math.max(0, uri.indexOf(SCHEME_END));
    String scheme = uri.substring(0, end).toLowerCase(Locale.ROOT);
    return scheme.equals("http") || scheme.equals("https");
  }
}
