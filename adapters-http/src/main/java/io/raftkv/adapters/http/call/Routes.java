package io.raftkv.adapters.http.call;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The routing table of the HTTP API. A request finds its route by the raw path, which is not
 * decoded.
 */
public final class Routes {
  private static final Set<String> KNOWN_METHODS = Set.of("GET", "PUT", "POST", "DELETE", "HEAD");

  /** A segment that clients and proxies remove or resolve, so that another key would be hit. */
  private static final Pattern UNSAFE_SEGMENT = Pattern.compile("|(\\.|%2[eE]){1,2}(;.*)?");

  private final Map<String, Route> fixed = new LinkedHashMap<>();

  /** Routes with a variable, by the text before the variable, then by the text after it. */
  private final Map<String, Map<String, Route>> variable = new LinkedHashMap<>();

  public Routes add(Route route) {
    String template = route.template();
    int open = template.indexOf('{');
    if (open < 0) {
      fixed.put(template, route);
    } else {
      variable
          .computeIfAbsent(template.substring(0, open), _ -> new LinkedHashMap<>())
          .put(template.substring(template.indexOf('}') + 1), route);
    }
    return this;
  }

  /**
   * A route, and the position of its variable in the raw path.
   *
   * @param keyEnd equal to {@code keyStart} if the route has no variable
   */
  record Match(Route route, int keyStart, int keyEnd) {}

  /** Returns the route of the raw path, or null if there is none. */
  @Nullable Match match(String path) {
    Route route = fixed.get(path);
    if (route != null) {
      return new Match(route, 0, 0);
    }
    for (Map.Entry<String, Map<String, Route>> under : variable.entrySet()) {
      if (path.startsWith(under.getKey())) {
        int start = under.getKey().length();
        Route whole = under.getValue().get("");
        int slash = path.indexOf('/', start);
        if (slash >= 0 && whole != null && whole.takesSlashes()) {
          return matchWithSlashes(path, start, whole, under.getValue());
        }
        int end = slash < 0 ? path.length() : slash;
        Route found = under.getValue().get(path.substring(end));
        return found == null ? null : new Match(found, start, end);
      }
    }
    return null;
  }

  /** Takes the rest of the path as the variable, except for a last segment that names a route. */
  private static @Nullable Match matchWithSlashes(
      String path, int start, Route whole, Map<String, Route> byEnding) {
    int last = path.lastIndexOf('/');
    Route below = byEnding.get(path.substring(last));
    int end = below == null ? path.length() : last;
    String[] segments = path.substring(start, end).split("/", -1);
    for (String segment : segments) {
      if (segments.length > 1 && UNSAFE_SEGMENT.matcher(segment).matches()) {
        return null;
      }
    }
    return new Match(below == null ? whole : below, start, end);
  }

  /** Returns whether the path begins as a route does whose variable may have plain slashes. */
  boolean takesSlashes(String path) {
    Map<String, Route> under = variable.get(path.substring(0, path.indexOf('/', 1) + 1));
    return under != null && under.values().stream().anyMatch(Route::takesSlashes);
  }

  public List<Route> all() {
    List<Route> all = new ArrayList<>(fixed.values());
    variable.values().forEach(routes -> all.addAll(routes.values()));
    return all;
  }

  /**
   * Returns the description of each route, by {@code METHOD /path}.
   *
   * @param accounts whether to list the routes that exist only while the node has accounts
   */
  public Map<String, String> listing(boolean accounts) {
    Map<String, String> listing = new TreeMap<>();
    for (Route route : all()) {
      if (accounts || !route.isOfAccounts()) {
        route
            .entries()
            .forEach(
                (method, entry) -> listing.put(method + " " + route.template(), entry.purpose()));
      }
    }
    return listing;
  }

  /** Returns whether the method may appear in a metric's label. */
  public static boolean isKnown(String method) {
    return KNOWN_METHODS.contains(method);
  }
}
