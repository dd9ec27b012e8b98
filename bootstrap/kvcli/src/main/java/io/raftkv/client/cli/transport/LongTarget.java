package io.raftkv.client.cli.transport;

import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request whose key or cursor is too long for a URL. It is sent as a POST with the query as its
 * body.
 */
record LongTarget(String method, String path, String query) {

  /** The longest target that every server takes. */
  private static final int CHARS_MAX = 14_000;

  private static final Pattern PARTS =
      Pattern.compile(
          "(?<route>/keys|/history|/changes|/diff|/usage|/watch)(?:/(?<key>[^/?]+))?(?<ending>/ttl|)(?:\\?(?<query>.*))?");

  /** Returns null if the target is short, or if the request cannot be sent in this way. */
  static @Nullable LongTarget of(String method, String target) {
    if (target.length() <= CHARS_MAX) {
      return null;
    }
    Matcher parts = PARTS.matcher(target);
    if (!parts.matches() || (method.equals("PUT") && parts.group("ending").isEmpty())) {
      return null;
    }
    String key = parts.group("key");
    String query = Objects.requireNonNullElse(parts.group("query"), "");
    return key == null
        ? new LongTarget(method, parts.group("route"), query)
        : new LongTarget(
            method,
            parts.group("route") + "/-" + parts.group("ending"),
            "key=" + key + "&" + query);
  }

  /** Returns the POST, with the headers of the usual request. */
  HttpRequest.Builder replace(URI server, HttpRequest.Builder usual) {
    return usual
        .copy()
        .uri(URI.create(server + path))
        .header("X-HTTP-Method-Override", method)
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(query));
  }
}
