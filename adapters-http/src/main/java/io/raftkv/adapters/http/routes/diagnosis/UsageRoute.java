package io.raftkv.adapters.http.routes.diagnosis;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.ListRoute;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.SizesReply.Gap;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.folder.SpaceUsage;
import io.raftkv.application.folder.UsageCounter;
import io.raftkv.application.folder.UsageWalk;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.key.KeyRange;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** {@code GET /usage}: sums up the keys and the history below a prefix, by folder. */
public final class UsageRoute {
  private static final int PAGE_KEYS = 5_000;
  private static final long CHANGES_DEFAULT = 500_000;

  /** The most walks at a time, which bounds their memory. Admins have as many of their own. */
  private static final int WALKS_MAX = 4;

  /** The most bytes of JSON for an entry without its name. */
  private static final long ENTRY_BYTES = 200;

  private static final long FRAME_BYTES = 1_024;

  private final Semaphore adminWalks = new Semaphore(WALKS_MAX);
  private final Semaphore otherWalks = new Semaphore(WALKS_MAX);

  private UsageRoute() {}

  public static Route route() {
    return Route.at("/usage")
        .longLived()
        .on(
            Methods.GET,
            Rule.READ_KEYS,
            "sum up keys, bytes and history by folder",
            new UsageRoute()::get,
            "prefix",
            "delimiter",
            "limit",
            "history",
            "consistency");
  }

  private void get(HttpCall call) {
    Query query = call.query();
    byte[] prefix = ListRoute.bound(query, "prefix", call.options().maxKeyBytes());
    UsageWalk walk =
        new UsageWalk(
            call.store(),
            new KvRequest.ListSizes(
                List.of(KeyRange.prefix(prefix)), PAGE_KEYS, RequestParser.consistency(query)),
            changes(query.text("history")),
            new UsageCounter(
                prefix, Objects.requireNonNullElse(query.get("delimiter"), "/"), limit(query)),
            call.worker(),
            () -> endTurn(call));
    Semaphore walks =
        call.admission().caller().rights().role() == Role.ADMIN ? adminWalks : otherWalks;
    if (!walks.tryAcquire()) {
      throw RequestException.refused(Refusal.OVERLOADED);
    }
    call.await(
        walk.run().whenComplete((_, _) -> walks.release()),
        reply -> {
          switch (reply) {
            case UsageWalk.Counted counted -> call.onWorker(() -> respond(call, counted));
            case UsageWalk.Failed(var why) -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  /** Lets other clients have their turns, and returns whether this one still waits. */
  private static CompletableFuture<Boolean> endTurn(HttpCall call) {
    ClientRequest request = call.origin().request();
    request.answered();
    return request.checkGone().thenApply(isGone -> !isGone);
  }

  private static int limit(Query query) {
    return query.text("limit").isEmpty()
        ? UsageCounter.LIMIT_DEFAULT
        : Math.min(UsageCounter.LIMIT_MAX, ListRoute.limit(query, "limit"));
  }

  private static long changes(String text) {
    if (!text.matches("all|[0-9]{0,18}")) {
      throw RequestException.badRequest("invalid_query", "history is a number of changes, or all");
    }
    return switch (text) {
      case "" -> CHANGES_DEFAULT;
      case "all" -> Long.MAX_VALUE;
      default -> Long.parseLong(text);
    };
  }

  private static void respond(HttpCall call, UsageWalk.Counted counted) {
    SpaceUsage usage = counted.usage();
    long bytes =
        Stream.concat(usage.entries().stream(), usage.largestKeys().stream())
            .mapToLong(entry -> ENTRY_BYTES + EntryJson.printedBytes(entry.name()))
            .sum();
    LongResponses.json(
        call,
        FRAME_BYTES + bytes,
        json -> {
          json.writeObjectFieldStart("total");
          endWith(json, usage.total());
          json.writeArrayFieldStart("entries");
          for (SpaceUsage.Entry entry : usage.entries()) {
            begin(json, entry);
            endWith(json, entry.amount());
          }
          json.writeEndArray();
          json.writeObjectFieldStart("rest");
          endWith(json, usage.rest());
          json.writeArrayFieldStart("largest_keys");
          for (SpaceUsage.Entry entry : usage.largestKeys()) {
            begin(json, entry);
            json.writeNumberField("bytes", entry.amount().bytes());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeObjectFieldStart("history_gaps");
          for (Gap gap : counted.gaps()) {
            json.writeStringField(gap.name().toLowerCase(Locale.ROOT), describe(gap, call.query()));
          }
          json.writeEndObject();
        });
  }

  private static String describe(Gap gap, Query query) {
    return switch (gap) {
      case LIMIT ->
          "the history counts only the newest "
              + changes(query.text("history"))
              + " changes of the store, or of each shard";

      case UNREADABLE ->
          "a part of the history is left out, because it is damaged or its shard does not respond";
    };
  }

  private static void begin(JsonGenerator json, SpaceUsage.Entry entry) throws IOException {
    json.writeStartObject();
    EntryJson.writeKey(json, entry.name());
    json.writeStringField("kind", entry.kind().name().toLowerCase(Locale.ROOT));
  }

  private static void endWith(JsonGenerator json, SpaceUsage.Amount amount) throws IOException {
    json.writeNumberField("keys", amount.keys());
    json.writeNumberField("bytes", amount.bytes());
    json.writeNumberField("versions", amount.versions());
    json.writeNumberField("history_bytes", amount.historyBytes());
    json.writeEndObject();
  }
}
