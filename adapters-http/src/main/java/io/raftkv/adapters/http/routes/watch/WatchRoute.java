package io.raftkv.adapters.http.routes.watch;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.ListRoute;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.application.syntax.Revisions;
import io.raftkv.application.syntax.WatchOperations;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.undertow.util.HttpString;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code GET /watch}: sends changes of keys as server-sent events. */
public final class WatchRoute {
  /**
   * The parameter by which replacements of {@code EventSource} send the last event's id. They use
   * it because browsers ask before they send an unusual header to another origin. {@code
   * openapi.json} lacks it: some generators would give it the same name as the header.
   */
  public static final String LAST_EVENT_PARAMETER = "lastEventId";

  public static final Set<String> PARAMETERS =
      Set.of(
          "prefix",
          "key",
          "operations",
          "start_revision",
          "send_initial_value",
          "previous",
          "progress",
          LAST_EVENT_PARAMETER);

  private static final HttpString LAST_EVENT_ID = new HttpString("Last-Event-ID");

  private final Deadlines deadlines;

  public WatchRoute(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  public void get(HttpCall call) {
    WatchQuery query = query(call);
    EventStream.open(call, query, new SseEvents(query, call.query().flag("previous"), deadlines));
  }

  private static WatchQuery query(HttpCall call) {
    Query query = call.query();
    KeyRange range = range(query, call.options().storedKeyBytesMax());
    Set<KeyChange.Kind> kinds = kinds(query.text("operations"));
    boolean initial = query.flag("send_initial_value");
    String header = call.requestHeaders().getFirst(LAST_EVENT_ID);
    String id = header == null ? query.get(LAST_EVENT_PARAMETER) : header;
    ResumeToken token = id == null ? null : ResumeTokens.parse(id, range);
    if (token != null) {
      return new WatchQuery(range, kinds, 0, 0, false, progressInterval(query), token)
          .refusingFuture();
    }
    SseEvents.Position start = resumed(id);
    if (start == null) {
      start = new SseEvents.Position(startRevision(query.get("start_revision"), initial), 0);
    } else {
      initial = false; // the client already has the initial values
    }
    return new WatchQuery(
            range, kinds, start.revision(), start.seen(), initial, progressInterval(query))
        .refusingFuture();
  }

  private static KeyRange range(Query query, int maxKeyBytes) {
    byte[] prefix = ListRoute.bound(query, "prefix", maxKeyBytes);
    if (query.get("key") == null) {
      return KeyRange.prefix(prefix);
    }
    if (prefix.length > 0) {
      throw RequestException.badRequest("invalid_request", "give one of key and prefix");
    }
    return KeyRange.of(RequestParser.key(query.key("key"), maxKeyBytes));
  }

  private static Duration progressInterval(Query query) {
    Duration wanted = RequestParser.timeToLive(query.get("progress"));
    return wanted == null ? WatchQuery.PROGRESS_INTERVAL : wanted;
  }

  /** Returns the position after a reconnecting client's last event, or null for a new watch. */
  private static SseEvents.@Nullable Position resumed(@Nullable String id) {
    if (id == null || id.isEmpty()) {
      return null;
    }
    SseEvents.Position position = SseEvents.Position.of(id);
    if (position == null) {
      throw RequestException.badRequest(
          "invalid_revision", "Last-Event-ID is the id of an event of this watch");
    }
    return position;
  }

  private static long startRevision(@Nullable String text, boolean initial) {
    if (text == null || text.equals("0")) {
      return 0;
    }
    if (!text.matches("(etcd:)?[1-9][0-9]{0,17}")) {
      throw RequestException.badRequest(
          "invalid_revision", "start_revision is a positive number, or 0 for what comes next");
    }
    if (initial) {
      throw RequestException.badRequest(
          "invalid_request",
          "send_initial_value shows the keys as they are now: leave out start_revision");
    }
    return Math.max(1, Revisions.parse(text)); // etcd's revision 1 has no change
  }

  private static Set<KeyChange.Kind> kinds(String operations) {
    Set<KeyChange.Kind> kinds = EnumSet.noneOf(KeyChange.Kind.class);
    if (!operations.isEmpty()) {
      for (String word : operations.split(",", -1)) {
        KeyChange.Kind kind = WatchOperations.kind(word);
        if (kind == null) {
          throw RequestException.badRequest(
              "invalid_request", "operations is a list, by commas, of " + WatchOperations.known());
        }
        kinds.add(kind);
      }
    }
    return kinds;
  }
}
