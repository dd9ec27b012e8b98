package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.undo.ChangeId;
import io.raftkv.domain.key.KeyRange;
import io.undertow.util.Methods;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code GET /changes}: lists the recent changes of a prefix, with one row for each revision. */
final class ChangesRoute {
  private static final int ROWS_MAX = 1_000;

  /** The most bytes of JSON for a row without its key, and around the rows. */
  private static final long FRAME_BYTES = 640;

  private static final Pattern CURSOR =
      Pattern.compile("([0-9]{1,19})-([0-9]{1,19})-([0-9]{1,19})");

  private ChangesRoute() {}

  static Route route() {
    return Route.at("/changes")
        .on(
            Methods.GET,
            Rule.READ_KEYS,
            "list the recent changes of a prefix, with times and authors",
            call -> call.onWorker(() -> list(call)),
            "prefix",
            "since",
            "until",
            "min_keys",
            "limit",
            "cursor",
            "consistency");
  }

  private static void list(HttpCall call) {
    Query query = call.query();
    byte[] prefix = ListRoute.bound(query, "prefix", call.options().storedKeyBytesMax());
    KvRequest.ListChanges request =
        new KvRequest.ListChanges(
            List.of(KeyRange.prefix(prefix)),
            before(query),
            RequestParser.time(query, "since"),
            keysMin(query),
            Math.min(ROWS_MAX, ListRoute.limit(query, "limit")),
            RequestParser.consistency(query));
    call.awaitOnWorker(
        call.store().execute(request),
        reply -> {
          switch (reply) {
            case Rows page -> respond(call, page);
            case ReadFailure why -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static int keysMin(Query query) {
    String text = query.text("min_keys");
    if (!text.matches("[0-9]{0,9}")) {
      throw RequestException.badRequest("invalid_query", "min_keys is a number of up to 9 digits");
    }
    return text.isEmpty() ? 1 : Integer.parseInt(text);
  }

  private static Position before(Query query) {
    long until = RequestParser.time(query, "until");
    String cursor = query.text("cursor");
    if (cursor.isEmpty()) {
      return Position.after(until == 0 ? Long.MAX_VALUE : until);
    }
    Matcher parts = CURSOR.matcher(cursor);
    try {
      if (parts.matches()) {
        return new Position(
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)));
      }
    } catch (NumberFormatException _) {
      // A number that is too large is refused below.
    }
    throw RequestException.of(Problems.invalidCursor());
  }

  static boolean hasShards(HttpCall call) {
    return !call.admission().callerShards().map().all().isEmpty();
  }

  private static void respond(HttpCall call, Rows page) {
    boolean hasShards = hasShards(call);
    long bytes =
        page.rows().stream()
            .mapToLong(
                row -> FRAME_BYTES + EntryJson.printedBytes(row.key()) + printedBytes(row.apiKey()))
            .sum();
    LongResponses.json(
        call,
        FRAME_BYTES + bytes,
        json -> {
          json.writeArrayFieldStart("changes");
          for (Row row : page.rows()) {
            write(json, row, hasShards);
          }
          json.writeEndArray();
          Position next = page.next();
          json.writeBooleanField("has_more", next != null);
          if (next != null) {
            json.writeStringField(
                "next_cursor", next.millis() + "-" + next.group() + "-" + next.revision());
          }
        });
  }

  private static void write(JsonGenerator json, Row row, boolean hasShards) throws IOException {
    long revision = row.position().revision();
    Instant time = Instant.ofEpochMilli(row.position().millis());
    json.writeStartObject();
    json.writeStringField("id", new ChangeId(row.position().group(), revision).text(hasShards));
    json.writeNumberField("revision", revision);
    json.writeStringField("time", time.toString());
    writeAuthor(json, row.author(), row.apiKey());
    json.writeNumberField("written", row.written());
    json.writeNumberField("deleted", row.deleted());
    json.writeNumberField("expired", row.expired());
    json.writeBooleanField("bulk_delete", row.isBulkDelete());
    EntryJson.writeKey(json, row.key());
    // A revision is exact, but each shard counts its own, and a diff does not take revision 0.
    boolean needsTime = hasShards || row.position().group() != 0 || revision == 1;
    json.writeStringField(
        "before", needsTime ? time.minusMillis(1).toString() : Long.toString(revision - 1));
    json.writeEndObject();
  }

  static long printedBytes(@Nullable String apiKey) {
    return apiKey == null ? 0 : Json.printedBytes(apiKey);
  }

  static void writeAuthor(JsonGenerator json, @Nullable String user, @Nullable String apiKey)
      throws IOException {
    json.writeStringField("author", user);
    if (apiKey != null) {
      json.writeStringField("api_key", apiKey);
    }
  }
}
