package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.undo.Diff;
import io.raftkv.application.undo.Obstacle;
import io.raftkv.application.undo.Revert;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.undertow.util.Methods;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * The routes {@code /history}, {@code /revert} and {@code /time}. A revert takes the changes of a
 * diff with their old values. So it needs no history, which its own writes might push out.
 */
public final class UndoRoutes {
  private static final int EVENTS_MAX = 1_000;

  /** The most changes in an atomic revert, as in a transaction. */
  private static final int ATOMIC_CHANGES_MAX = 1_000;

  /** The most bytes of JSON for an event, or for a change without its key and value. */
  static final int FRAME_BYTES = 640;

  /** The most bytes of JSON for one byte of a key: an escape, and its share of base64. */
  static final int ESCAPED_BYTES = 8;

  private static final Set<String> CHANGE_FIELDS =
      Set.of("key", "key_base64", "kind", "mod_revision", "size", "old", "new", "obstacle");
  private static final Set<String> OLD_FIELDS =
      Set.of("value", "value_base64", "size", "lease", "deadline_millis");

  private UndoRoutes() {}

  /** Adds the routes. {@code storeId} may block, and returns 0 if it cannot create an identity. */
  public static void addTo(Routes routes, LongSupplier storeId, Standby standby) {
    routes
        .add(ChangesRoute.route())
        .add(
            Route.at("/history/{key}")
                .withSlashes()
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "list the changes of a key, with times and authors",
                    call -> call.onWorker(() -> history(call)),
                    "before",
                    ValueEncoding.PARAMETER,
                    "limit",
                    "consistency"))
        .add(DiffRoute.route())
        .add(
            Route.at("/revert")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "get the identity of your key space, for a saved diff",
                    call -> call.onWorker(() -> keySpace(call, storeId.getAsLong(), standby)))
                .on(
                    Methods.POST,
                    Rule.WRITE_KEYS,
                    "undo the changes of a diff",
                    UndoRoutes::revert))
        .add(
            Route.at("/time")
                .on(Methods.GET, Rule.READ_KEYS, "get the store's time", UndoRoutes::time));
  }

  private static void time(HttpCall call) {
    Instant now = now(call);
    call.json(200, json -> json.writeStringField("time", now.toString()));
  }

  static Instant now(HttpCall call) {
    return call.store()
        .deadlines()
        .now()
        .orElseThrow(
            () ->
                new RequestException(
                    503,
                    "recovering",
                    "the node is learning the store's time; retry, or use another node"));
  }

  private static void history(HttpCall call) {
    Key key = RequestParser.storedKey(call);
    long before = RequestParser.revision(call.query(), "before");
    int limit = Math.min(EVENTS_MAX, ListRoute.limit(call.query(), "limit"));
    ReadConsistency consistency = RequestParser.consistency(call.query());
    call.awaitOnWorker(
        call.store().history(key, before == 0 ? Long.MAX_VALUE : before, limit, consistency),
        reply -> {
          switch (reply) {
            case HistoryReply.Events found ->
                LongResponses.json(call, printedBytes(found), json -> write(json, found));
            case ReadFailure why -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static long printedBytes(HistoryReply.Events found) {
    return FRAME_BYTES
        + found.events().stream()
            .mapToLong(event -> FRAME_BYTES + ChangesRoute.printedBytes(event.apiKey()))
            .sum();
  }

  private static void write(JsonGenerator json, HistoryReply.Events found) throws IOException {
    json.writeArrayFieldStart("events");
    for (HistoryReply.Event event : found.events()) {
      json.writeStartObject();
      json.writeNumberField("revision", event.revision());
      json.writeStringField(
          "time", event.atMillis() == 0 ? null : Instant.ofEpochMilli(event.atMillis()).toString());
      json.writeStringField("kind", word(event.kind()));
      ChangesRoute.writeAuthor(json, event.author(), event.apiKey());
      if (event.version() > 0) {
        json.writeNumberField("version", event.version());
        json.writeNumberField("size", event.size());
      }
      if (event.value() != null) {
        json.writeBinaryField("value_base64", event.value().toByteArray());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("has_more", found.hasMore());
    json.writeNumberField("oldest_revision", found.oldestRevision());
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Names the store and the caller's root. With another of either, a diff means other keys. */
  private static void keySpace(HttpCall call, long storeId, Standby standby) {
    if (storeId == Command.NO_STORE_ID) {
      throw new RequestException(
          503, "no_leader", "the store has no identity yet, and cannot write one now; try again");
    }
    Key root = call.admission().caller().root();
    byte[] prefix = root == null ? new byte[0] : root.toByteArray();
    UUID id =
        UUID.nameUUIDFromBytes(
            ByteBuffer.allocate(Long.BYTES + prefix.length).putLong(storeId).put(prefix).array());
    call.json(
        200,
        json -> {
          json.writeStringField("key_space", id.toString());
          json.writeNumberField("atomic_changes", ATOMIC_CHANGES_MAX);
          if (!standby.status().takesWrites()) {
            json.writeBooleanField("standby", true);
          }
        });
  }

  private static void revert(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    RequestParser.refuseEncoded(call);
    // The body is a full page of a diff, or one change with two values of the greatest size.
    long page = (long) ESCAPED_BYTES * Diff.BYTES_MAX + (long) FRAME_BYTES * Diff.KEYS_MAX;
    long value = Math.max(call.options().maxRequestBytes(), ImportRoutes.etcdBytes(call));
    long single =
        value / 3 * 8 + (long) ESCAPED_BYTES * call.options().storedKeyBytesMax() + FRAME_BYTES;
    call.body(
        Math.toIntExact(Math.max(page, single)),
        bytes -> call.onWorker(() -> apply(call, Json.parseObject(bytes))));
  }

  private static boolean isAtomic(JsonNode body) {
    JsonNode given = body.path("atomic");
    if (!given.isMissingNode() && !given.isBoolean()) {
      throw RequestException.badRequest("invalid_request", "atomic is true or false");
    }
    return given.asBoolean();
  }

  private static List<Command.Change> changes(JsonNode body) {
    RequestParser.refuseUnknown(
        body, Set.of("changes", "atomic", "incomplete", "steps_of", "has_more", "next_cursor"));
    int most = isAtomic(body) ? ATOMIC_CHANGES_MAX : Diff.KEYS_MAX;
    JsonNode array = body.path("changes");
    if (!array.isArray() || array.size() > most) {
      throw RequestException.badRequest(
          "invalid_request", "changes must be an array of at most " + most);
    }
    List<Command.Change> changes = OperationParser.each(array, "changes", UndoRoutes::change);
    if (changes.stream().map(Command.Change::key).distinct().count() < changes.size()) {
      throw RequestException.badRequest("duplicate_key", "a revert changes a key only once");
    }
    return changes;
  }

  private static Command.Change change(JsonNode change) {
    RequestParser.refuseUnknown(change, CHANGE_FIELDS);
    if (change.has("key_base64")) {
      ((ObjectNode) change).remove("key"); // a diff shows a binary key in both forms
    }
    Key key =
        RequestParser.key(RequestParser.eitherBytes(change, "key", "key_base64"), Key.MAX_BYTES);
    long revision = RequestParser.number(change, "mod_revision");
    Precondition unchanged =
        revision == 0 ? new Precondition.Absent() : new Precondition.RevisionIn(List.of(revision));
    JsonNode old = change.path("old");
    if (old.isNull()) {
      return new Command.Delete(key, unchanged);
    }
    if (!old.has("value") && !old.has("value_base64")) {
      throw RequestException.badRequest(
          "invalid_request", "old must be null or have a value; read the diff with values=true");
    }
    RequestParser.refuseUnknown(old, OLD_FIELDS);
    long deadline =
        old.has("deadline_millis")
            ? RequestParser.number(old, "deadline_millis")
            : Command.NO_DEADLINE;
    return new Command.Put(
        key,
        RequestParser.value(old, "value", "value_base64"),
        deadline,
        unchanged,
        LeaseId.of(old));
  }

  private static void apply(HttpCall call, JsonNode body) {
    List<Command.Change> changes = changes(body);
    Map<Key, Obstacle> skipped = new TreeMap<>();
    List<Command.Change> fitting = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      Command.Change change = changes.get(i);
      String obstacle = body.path("changes").path(i).path("obstacle").asText();
      int size = change instanceof Command.Put put ? put.value().size() : 0;
      long deadline =
          change instanceof Command.Put put ? put.deadlineMillis() : Command.NO_DEADLINE;
      if (obstacle.equals(word(Obstacle.LOCK))) {
        skipped.put(change.key(), Obstacle.LOCK);
      } else if (obstacle.equals(word(Obstacle.CHANGED))) {
        skipped.put(change.key(), Obstacle.CHANGED);
      } else if (size > ImportRoutes.valueBytesMax(call, change.key())
          || call.store().deadlines().exceedsLimit(deadline)) {
        skipped.put(change.key(), Obstacle.TOO_LARGE);
      } else {
        fitting.add(change);
      }
    }
    CallerShards shards = call.admission().callerShards();
    boolean isAtomic = isAtomic(body);
    Revert revert = new Revert(call.store(), call.worker());
    call.awaitOnWorker(
        isAtomic && skipped.isEmpty() && !fitting.isEmpty()
            ? revert.runAtomically(fitting)
            : revert.run(isAtomic ? List.of() : fitting, key -> shards.groupOf(KeyRange.of(key))),
        result -> {
          if (result.failure() != null) {
            throw RequestException.of(Problems.of(result.failure()))
                .adding(
                    isAtomic ? "" : "; some keys may be reverted, and the request can be repeated");
          }
          skipped.putAll(result.skipped());
          boolean hasShards = ChangesRoute.hasShards(call);
          List<String> ids = result.written().stream().map(id -> id.text(hasShards)).toList();
          int reverted = isAtomic && !skipped.isEmpty() ? 0 : changes.size() - skipped.size();
          call.json(200, json -> writeResult(json, reverted, skipped, ids));
        });
  }

  private static void writeResult(
      JsonGenerator json, int reverted, Map<Key, Obstacle> skipped, List<String> ids)
      throws IOException {
    json.writeNumberField("reverted", reverted);
    Json.writeStrings(json, "change_ids", ids);
    json.writeArrayFieldStart("skipped");
    for (Map.Entry<Key, Obstacle> each : skipped.entrySet()) {
      json.writeStartObject();
      EntryJson.writeKey(json, each.getKey());
      json.writeStringField("obstacle", word(each.getValue()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
