package io.raftkv.adapters.http.console;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.message.RequestException;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.nio.charset.StandardCharsets;

/**
 * Routes of {@code /ui}, the web console. Its files hold no data, so anybody may read them. The
 * page gets its data from the other routes, with the user's credentials.
 */
public final class ConsoleRoutes {
  private static final String PAGE = "index.html";

  /** The path from {@code /} to the console. It is relative, because a proxy may add a prefix. */
  private static final String FROM_ROOT = "ui";

  private static final String FROM_BELOW = "../ui";

  /**
   * The content type that only browsers accept, when they open a page. {@code text/html} is no such
   * sign, since Java's own HTTP client accepts it too.
   */
  private static final String PAGE_TYPE = "application/xhtml+xml";

  private final ConsoleFiles files = new ConsoleFiles();

  /** Returns whether a browser wants to show the response as a page. */
  public static boolean isPageRequest(HttpCall call) {
    HeaderValues accept = call.requestHeaders().get(Headers.ACCEPT);
    return accept != null && accept.stream().anyMatch(types -> types.contains(PAGE_TYPE));
  }

  /** Redirects a browser from the overview of all routes to the console. */
  public static void redirectFromRoot(HttpCall call) {
    redirect(call, FROM_ROOT);
  }

  private static void redirect(HttpCall call, String to) {
    call.header(Headers.LOCATION, to);
    call.empty(302);
  }

  public void page(HttpCall call) {
    send(call, PAGE);
  }

  public void file(HttpCall call) {
    if (call.rawKey().length == 0) {
      redirect(call, FROM_BELOW); // relative links would fail at /ui/
    } else {
      send(call, new String(call.rawKey(), StandardCharsets.UTF_8));
    }
  }

  private void send(HttpCall call, String name) {
    call.onWorker( // the first request for a file reads it from the disk
        () -> {
          ConsoleFiles.File file = files.get(name);
          if (file == null) {
            throw new RequestException(
                404, "not_found", "the console has no such file; it is at /ui");
          }
          SecurityHeaders.addForConsole(call.responseHeaders());
          call.header(Headers.ETAG, file.tag());
          HeaderValues known = call.requestHeaders().get(Headers.IF_NONE_MATCH);
          if (known != null && known.stream().anyMatch(tags -> tags.contains(file.tag()))) {
            call.empty(304);
          } else {
            call.send(200, file.type(), file.content().asReadOnlyBuffer());
          }
        });
  }
}
