package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A POST that stands for another method, and has its query as its body. It names keys and cursors
 * that fit into no URL. Unlike a longer head, a body counts in a budget, and is read only after the
 * caller was admitted.
 */
final class MethodOverride {
  static final String NAME = "X-HTTP-Method-Override";

  private static final HttpString HEADER = new HttpString(NAME);
  private static final Set<String> METHODS = Set.of("GET", "PUT", "DELETE");
  private static final String KEY = "key";

  /** The longest query as a multiple of the longest key: a percent-encoded key and a cursor. */
  private static final int KEYS_MAX = 5;

  private static final int OTHER_BYTES_MAX = 64 * 1024;

  private MethodOverride() {}

  /**
   * Gives the request the method that its header names, and returns whether it did. Only routes
   * that name keys and have no POST take the header, so a node that ignores it refuses the request.
   */
  static boolean apply(HttpServerExchange exchange, Route route) {
    if (!exchange.getRequestMethod().equals(Methods.POST) || route.entry(Methods.POST) != null) {
      return false;
    }
    String name = exchange.getRequestHeaders().getFirst(HEADER);
    if (name == null || !METHODS.contains(name)) {
      return false;
    }
    HttpString method = Methods.fromString(name);
    Route.Entry entry = route.entry(method);
    if (entry == null || !entry.parameters().contains(Query.KEY_ENCODING)) {
      return false;
    }
    exchange.setRequestMethod(method);
    return true;
  }

  /**
   * Receives the query, and runs the action. {@code variable} is the path's text in place of a key.
   */
  static void handle(HttpCall call, Route.Entry entry, String variable) {
    boolean hasKey = call.route().takesSlashes();
    // A proxy's rule for one key or prefix in the URL must not open others.
    if (!call.exchange().getQueryString().isEmpty() || (hasKey && !variable.equals("-"))) {
      throw RequestException.badRequest(
          "invalid_query",
          "with "
              + NAME
              + ", the body has the key and all parameters; write - for a key in the path");
    }
    call.body(
        KEYS_MAX * call.options().storedKeyBytesMax() + OTHER_BYTES_MAX,
        bytes -> {
          Query query = Query.parse(new String(bytes, StandardCharsets.ISO_8859_1));
          Set<String> known = new HashSet<>(entry.parameters());
          if (hasKey) {
            known.add(KEY);
            call.key(query.key(KEY));
          }
          query.refuseUnknown(known, call.name());
          call.queryFromBody(query);
          if (call.route().isLongLived()) {
            closeInTime(call);
          }
          entry.action().handle(call);
        });
  }

  /**
   * A body counts in its budget until the response ends. So a watch must resume, like a slow
   * upload.
   */
  private static void closeInTime(HttpCall call) {
    long nanos = call.options().readTimeout().toNanos();
    call.whenEnded(
        call.exchange()
                .getIoThread()
                .executeAfter(call::closeConnection, nanos, TimeUnit.NANOSECONDS)
            ::remove);
  }
}
