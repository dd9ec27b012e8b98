package io.raftkv.adapters.http.edge;

import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.options.CorsOrigins;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The CORS protocol of the Fetch standard: tells browsers which scripts of other origins may call
 * this server and read its responses.
 *
 * <p>It also refuses writes that browsers send for foreign pages without asking first. Clients that
 * are not browsers are not restricted. Scripts set their credentials as headers, so cookies are
 * never allowed. Thread-safe.
 */
public final class CrossOrigin {
  private static final HttpString ALLOW_ORIGIN = new HttpString("Access-Control-Allow-Origin");
  private static final HttpString ALLOW_METHODS = new HttpString("Access-Control-Allow-Methods");
  private static final HttpString ALLOW_HEADERS = new HttpString("Access-Control-Allow-Headers");
  private static final HttpString EXPOSE_HEADERS = new HttpString("Access-Control-Expose-Headers");
  private static final HttpString MAX_AGE = new HttpString("Access-Control-Max-Age");
  private static final HttpString REQUEST_METHOD = new HttpString("Access-Control-Request-Method");

  private static final HttpString FETCH_SITE = new HttpString("Sec-Fetch-Site");
  private static final Set<HttpString> READ_METHODS =
      Set.of(Methods.GET, Methods.HEAD, Methods.OPTIONS);

  private static final String REQUEST_HEADERS =
      "Authorization, Content-Type, Idempotency-Key, If-Match, If-None-Match, X-API-Key,"
          + " X-Request-ID, traceparent, X-HTTP-Method-Override, X-Raft-Change, X-Raft-Message";
  private static final String RESPONSE_HEADERS =
      "ETag, Retry-After, X-Raft-Leader, X-Raft-Lease, X-Raft-Revision, X-Raft-State,"
          + " X-Raft-Version, X-Request-ID, X-Raft-Stale, X-Raft-Lag-Ms";
  private static final String MAX_AGE_SECONDS = "600";

  private final CorsOrigins origins;

  public CrossOrigin(CorsOrigins origins) {
    this.origins = origins;
  }

  /** Adds the CORS headers that every response to a script needs. */
  public void addTo(HttpServerExchange exchange) {
    if (origins.isEmpty()) {
      return;
    }
    HeaderMap response = exchange.getResponseHeaders();
    response.put(Headers.VARY, "Origin");
    String origin = origin(exchange);
    if (origin != null && origins.allows(origin)) {
      response.put(ALLOW_ORIGIN, origins.isAny() ? "*" : origin);
      response.put(EXPOSE_HEADERS, RESPONSE_HEADERS);
    }
  }

  /**
   * Returns whether the request is a preflight request, which a browser sends before a script's
   * request and without credentials. Its response then has all headers, and needs no body.
   *
   * @param methods the methods of the path, for the response
   * @throws RequestException 403 if scripts of this origin may not call
   */
  public boolean allowsPreflight(HttpServerExchange exchange, String methods) {
    if (origins.isEmpty()
        || !exchange.getRequestMethod().equals(Methods.OPTIONS)
        || !exchange.getRequestHeaders().contains(REQUEST_METHOD)) {
      return false;
    }
    String origin = origin(exchange);
    if (origin == null || !origins.allows(origin)) {
      throw notAllowed();
    }
    HeaderMap response = exchange.getResponseHeaders();
    response.put(ALLOW_METHODS, methods);
    response.put(ALLOW_HEADERS, REQUEST_HEADERS);
    response.put(MAX_AGE, MAX_AGE_SECONDS);
    return true;
  }

  /**
   * Refuses a write that a browser sends for a page of another origin. Browsers send simple
   * requests without a preflight request, and may add a client certificate. A browser inside a
   * protected network can do harm even without credentials.
   *
   * <p>The rule is that of Go's {@code net/http.CrossOriginProtection}: it uses Fetch Metadata. For
   * older browsers and plain HTTP, it compares Origin with Host.
   *
   * @throws RequestException 403 if a foreign page sent the write
   */
  public void refuseForeignWrite(HttpServerExchange exchange) {
    HeaderMap request = exchange.getRequestHeaders();
    String site = request.getFirst(FETCH_SITE);
    String origin = request.getFirst(Headers.ORIGIN);
    if ((site == null && origin == null) || READ_METHODS.contains(exchange.getRequestMethod())) {
      return;
    }
    boolean own =
        site == null
            ? matchesHost(origin, request.getFirst(Headers.HOST))
            : site.equals("same-origin") || site.equals("none");
    String single = origin(exchange);
    if (!own && (single == null || !origins.allows(single))) {
      throw notAllowed();
    }
  }

  private static boolean matchesHost(@Nullable String origin, @Nullable String host) {
    return origin != null
        && (origin.equalsIgnoreCase("http://" + host)
            || origin.equalsIgnoreCase("https://" + host));
  }

  private static RequestException notAllowed() {
    return new RequestException(
        403,
        "origin_not_allowed",
        "scripts of this origin may not call; have it added to server.cors_origins");
  }

  private static @Nullable String origin(HttpServerExchange exchange) {
    HeaderValues given = exchange.getRequestHeaders().get(Headers.ORIGIN);
    return given == null || given.size() != 1 ? null : given.getFirst();
  }
}
