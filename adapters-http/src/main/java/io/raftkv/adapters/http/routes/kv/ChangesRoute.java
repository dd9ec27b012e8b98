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
import io.raftkv.application.plan.RevisionId;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.undo.ChangeList;
import io.raftkv.application.undo.ChangeList.Change;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import io.undertow.util.Methods;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code /changes}: lists the recent changes of a prefix, with one row for each revision or for
 * each change, and issues the ids of changes.
 */
final class ChangesRoute {
  private static final int ROWS_MAX = 1_000;

  /** The most bytes of JSON for a row without its key, and around the rows. */
  private static final long FRAME_BYTES = 800;

  private static final Pattern CURSOR =
      Pattern.compile("([0-9]{1,19})-([0-9]{1,19})-([0-9]{1,19})");
  private static final String LISTED_SEPARATOR = ".";

  private ChangesRoute() {}

  static Route route() {
    return Route.at("/changes")
        .on(
            Methods.GET,
            Rule.READ_KEYS,
            "list the recent changes of a prefix, with times and authors",
            call -> call.onWorker(() -> list(call)),
            "prefix",
            "key",
            "by",
            "change",
            "since",
            "until",
            "min_keys",
            "limit",
            "cursor",
            "consistency")
        .on(
            Methods.POST,
            Rule.WRITE_KEYS,
            "get an id that makes several writes one change",
            ChangesRoute::begin);
  }

  private static void begin(HttpCall call) {
    ChangeId id = ChangeId.issue(UndoRoutes.now(call).toEpochMilli(), UUID.randomUUID());
    call.json(200, json -> json.writeStringField("id", id.toString()));
  }

  private static void list(HttpCall call) {
    Query query = call.query();
    KeyRange keys = keys(call);
    String change = query.get("change");
    List<String> cursor = List.of(query.text("cursor").split(Pattern.quote(LISTED_SEPARATOR), -1));
    KvRequest.ListChanges request =
        new KvRequest.ListChanges(
            List.of(keys),
            before(query, cursor.getFirst()),
            RequestParser.time(query, "since"),
            keysMin(query),
            Math.min(ROWS_MAX, ListRoute.limit(query, "limit")),
            RequestParser.consistency(query),
            change == null ? null : SelectionText.parse(change, call, keys));
    switch (query.text("by")) {
      case "", "revision" -> listRevisions(call, request);
      case "change" -> listChanges(call, request, listed(cursor.subList(1, cursor.size())));
      default -> throw RequestException.badRequest("invalid_query", "by is revision or change");
    }
  }

  private static KeyRange keys(HttpCall call) {
    int bytesMax = call.options().storedKeyBytesMax();
    byte[] prefix = ListRoute.bound(call.query(), "prefix", bytesMax);
    if (call.query().get("key") == null) {
      return KeyRange.prefix(prefix);
    }
    if (prefix.length > 0) {
      throw RequestException.badRequest("invalid_query", "give one of key and prefix");
    }
    return KeyRange.of(RequestParser.key(ListRoute.bound(call.query(), "key", bytesMax), bytesMax));
  }

  private static Set<ChangeId> listed(List<String> texts) {
    Set<ChangeId> ids = new HashSet<>();
    for (String text : texts) {
      ChangeId id = ChangeId.parse(text);
      if (id == null) {
        throw RequestException.of(Problems.invalidCursor());
      }
      ids.add(id);
    }
    return ids;
  }

  private static void listRevisions(HttpCall call, KvRequest.ListChanges request) {
    call.awaitOnWorker(
        call.store().execute(request),
        reply -> {
          switch (reply) {
            case Rows page -> {
              List<Change> rows =
                  page.rows().stream()
                      .filter(row -> row.isBulkDelete() || row.keys() >= request.keysMin())
                      .map(Change::of)
                      .toList();
              respond(call, new ChangeList.Page(rows, page.next(), Set.of()), false);
            }
            case ReadFailure why -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static void listChanges(
      HttpCall call, KvRequest.ListChanges request, Set<ChangeId> listed) {
    call.awaitOnWorker(
        new ChangeList(call.store(), request, listed).read(),
        reply -> {
          switch (reply) {
            case ChangeList.Page page -> respond(call, page, true);
            case ChangeList.Failed(ReadFailure why) ->
                call.fail(RequestException.of(Problems.of(why)));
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

  private static Position before(Query query, String cursor) {
    long until = RequestParser.time(query, "until");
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

  static String text(Position position) {
    return position.millis() + "-" + position.group() + "-" + position.revision();
  }

  private static void respond(HttpCall call, ChangeList.Page page, boolean isJoined) {
    boolean hasShards = hasShards(call);
    Position next = page.next();
    String cursor =
        next == null
            ? ""
            : Stream.concat(Stream.of(text(next)), page.listed().stream().map(ChangeId::toString))
                .collect(Collectors.joining(LISTED_SEPARATOR));
    long bytes = FRAME_BYTES + cursor.length();
    for (Change change : page.changes()) {
      bytes += FRAME_BYTES + EntryJson.printedBytes(change.first().key());
      bytes += printedBytes(change.signed().apiKey()) + printedBytes(messageOf(change));
    }
    LongResponses.json(
        call,
        bytes,
        json -> {
          json.writeArrayFieldStart("changes");
          for (Change change : page.changes()) {
            write(json, change, hasShards, isJoined);
          }
          json.writeEndArray();
          json.writeBooleanField("has_more", next != null);
          if (next != null) {
            json.writeStringField("next_cursor", cursor);
          }
        });
  }

  private static String messageOf(Change change) {
    ChangeLabel label = change.signed().label();
    return label == null ? "" : label.message();
  }

  private static void write(JsonGenerator json, Change change, boolean hasShards, boolean isJoined)
      throws IOException {
    Row row = change.first();
    ChangeId id = row.change();
    long revision = row.position().revision();
    Instant time = Instant.ofEpochMilli(row.position().millis());
    json.writeStartObject();
    json.writeStringField(
        "id",
        isJoined && id != null
            ? id.toString()
            : new RevisionId(row.position().group(), revision).text(hasShards));
    if (id != null) {
      json.writeStringField("change", id.toString());
    }
    json.writeNumberField("revision", revision);
    json.writeStringField("time", time.toString());
    writeAuthor(json, change.signed().author(), change.signed().apiKey());
    if (!messageOf(change).isEmpty()) {
      json.writeStringField("message", messageOf(change));
    }
    json.writeNumberField("written", change.written());
    json.writeNumberField("deleted", change.deleted());
    json.writeNumberField("expired", change.expired());
    json.writeBooleanField("bulk_delete", change.written() == 0 && change.deleted() > 1);
    if (isJoined) {
      json.writeNumberField("steps", change.steps());
    }
    if (!change.isWhole()) {
      json.writeBooleanField("incomplete", true);
    }
    EntryJson.writeKey(json, row.key());
    // A revision is exact, but each shard counts its own, and a diff does not take revision 0.
    boolean needsTime = hasShards || row.position().group() != 0 || revision == 1;
    json.writeStringField(
        "before", needsTime ? time.minusMillis(1).toString() : Long.toString(revision - 1));
    json.writeEndObject();
  }

  static long printedBytes(@Nullable String text) {
    return text == null ? 0 : Json.printedBytes(text);
  }

  static void writeAuthor(JsonGenerator json, @Nullable String user, @Nullable String apiKey)
      throws IOException {
    json.writeStringField("author", user);
    if (apiKey != null) {
      json.writeStringField("api_key", apiKey);
    }
  }
}
