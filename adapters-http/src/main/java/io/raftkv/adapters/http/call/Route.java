package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A path template with its methods, their actions, and the rules for their callers. */
public final class Route {
  /** Routes without a rate limit, so that busy clients cannot keep monitoring from the node. */
  private static final Set<String> MONITORING = Set.of("/health", "/ready", "/metrics");

  /** Routes that answer every machine, also on a node that serves only its own. */
  private static final Set<String> PROBES = Set.of("/health", "/ready");

  /** The route of all unknown paths, which therefore share one metric series. */
  public static final Route UNMATCHED = new Route("unmatched");

  private final String template;
  private final boolean forMonitoring;
  private final boolean isProbe;
  private final Map<HttpString, Entry> entries = new LinkedHashMap<>();
  private boolean longLived;
  private boolean vital;
  private boolean forOtherSite;
  private boolean ofAccounts;
  private boolean withSlashes;

  private Route(String template) {
    this.template = template;
    this.forMonitoring = MONITORING.contains(template);
    this.isProbe = PROBES.contains(template);
  }

  /** Handles a call to its end. May throw {@link RequestException}. */
  @FunctionalInterface
  public interface Action {
    /** Handles the call. Must not block. */
    void handle(HttpCall call);
  }

  /**
   * The action of a method, the rule for its callers, and its description in the overview.
   *
   * @param parameters the names of the query parameters
   */
  public record Entry(Rule rule, String purpose, Action action, Set<String> parameters) {
    /**
     * Returns whether unknown query parameters are refused. Pages for browsers, probes and scrapers
     * accept them, since those clients add parameters of their own.
     */
    boolean refusesUnknownParameters() {
      return rule != Rule.PUBLIC && rule != Rule.READ_METRICS;
    }
  }

  public static Route at(String template) {
    return new Route(template);
  }

  /**
   * Adds a method.
   *
   * @param purpose a short description for people
   * @param parameters the names of all query parameters that the action reads
   */
  public Route on(
      HttpString method, Rule rule, String purpose, Action action, String... parameters) {
    return on(method, rule, purpose, action, Set.of(parameters));
  }

  /** Adds a method whose query parameters are named in a set. */
  public Route on(
      HttpString method, Rule rule, String purpose, Action action, Set<String> parameters) {
    Set<String> all = new TreeSet<>(parameters);
    if (withSlashes || parameters.contains("prefix")) { // the address names keys
      all.add(Query.KEY_ENCODING);
    }
    entries.put(method, new Entry(rule, purpose, action, Set.copyOf(all)));
    return this;
  }

  /** Marks a route whose requests may last long. The log never calls them slow. */
  public Route longLived() {
    longLived = true;
    return this;
  }

  /**
   * Marks a route that keeps something alive, or serves diagnosis. No rate limit refuses its
   * callers.
   */
  public Route vital() {
    vital = true;
    return this;
  }

  /** Marks a route that the other site may also call with {@code standby.token}. */
  public Route forOtherSite() {
    forOtherSite = true;
    return this;
  }

  public boolean isForOtherSite() {
    return forOtherSite;
  }

  boolean isForLogins() {
    return template.equals("/auth/login");
  }

  boolean isVital() {
    return vital;
  }

  /** Marks a route that exists only while the node has accounts. */
  public Route ofAccounts() {
    ofAccounts = true;
    return this;
  }

  /** Marks a route whose variable may have plain slashes, and so span several segments. */
  public Route withSlashes() {
    withSlashes = true;
    return this;
  }

  boolean takesSlashes() {
    return withSlashes;
  }

  /**
   * Returns the end of an error message for callers who meant the route's last word as a part of
   * their key. The text is empty if the route has no such word.
   */
  public String endingHint() {
    return withSlashes && !ending().isEmpty()
        ? "; if the key itself ends in " + ending() + ", write that slash as %2F"
        : "";
  }

  /** Returns the text behind the variable of a route that has one, such as {@code /ttl}. */
  public String ending() {
    return template.substring(template.indexOf('}') + 1);
  }

  boolean isOfAccounts() {
    return ofAccounts;
  }

  public boolean isLongLived() {
    return longLived;
  }

  /** Returns whether the route is for monitoring, which works however busy the node is. */
  boolean isForMonitoring() {
    return forMonitoring;
  }

  boolean isProbe() {
    return isProbe;
  }

  public String template() {
    return template;
  }

  public Map<HttpString, Entry> entries() {
    return entries;
  }

  /** Returns the method's entry, or null if the route has no such method. HEAD counts as GET. */
  @Nullable Entry entry(HttpString method) {
    return entries.get(method.equals(Methods.HEAD) ? Methods.GET : method);
  }

  /** Returns the methods, for the Allow header. */
  String allow() {
    TreeSet<String> names = new TreeSet<>();
    for (HttpString method : entries.keySet()) {
      names.add(method.toString());
    }
    if (entries.containsKey(Methods.GET)) {
      names.add("HEAD");
    }
    return String.join(", ", names);
  }
}
