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
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.application.undo.Diff;
import io.raftkv.application.undo.Obstacle;
import io.raftkv.application.undo.Revert;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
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
 * The routes {@code /history}, {@code /diff}, {@code /revert} and {@code /time}. A revert takes the
 * changes of a diff with their old values. So it needs no history, which its own writes might push
 * out.
 */
public final class UndoRoutes {
  private static final int EVENTS_MAX = 1_000;

  /** The most bytes of JSON for an event, or for a change without its key and value. */
  private static final int FRAME_BYTES = 640;

  /** The most bytes of JSON for one byte of a key: an escape, and its share of base64. */
  static final int ESCAPED_BYTES = 8;

  private static final Set<String> CHANGE_FIELDS =
      Set.of("key", "key_base64", "kind", "mod_revision", "size", "old", "obstacle");
  private static final Set<String> OLD_FIELDS =
      Set.of("value", "value_base64", "size", "lease", "deadline_millis");

  private UndoRoutes() {}

  /** Adds the routes. {@code storeId} may block, and returns 0 if it cannot create an identity. */
  public static void addTo(Routes routes, LongSupplier storeId) {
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
                    "limit",
                    "consistency"))
        .add(
            Route.at("/diff")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "list the keys that differ from an earlier state",
                    call -> call.onWorker(() -> diff(call)),
                    "prefix",
                    "since",
                    "revision",
                    "values",
                    "keep_created",
                    "cursor"))
        .add(
            Route.at("/revert")
                .on(
                    Methods.GET,
                    Rule.READ_KEYS,
                    "get the identity of your key space, for a saved diff",
                    call -> call.onWorker(() -> keySpace(call, storeId.getAsLong())))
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
    Instant now =
        call.store()
            .deadlines()
            .now()
            .orElseThrow(
                () ->
                    new RequestException(
                        503,
                        "recovering",
                        "the node is learning the store's time; retry, or use another node"));
    call.json(200, json -> json.writeStringField("time", now.toString()));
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
                LongResponses.json(
                    call, FRAME_BYTES * (1L + found.events().size()), json -> write(json, found));
            case ReadFailure why -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static void write(JsonGenerator json, HistoryReply.Events found) throws IOException {
    json.writeArrayFieldStart("events");
    for (HistoryReply.Event event : found.events()) {
      json.writeStartObject();
      json.writeNumberField("revision", event.revision());
      json.writeStringField(
          "time", event.atMillis() == 0 ? null : Instant.ofEpochMilli(event.atMillis()).toString());
      json.writeStringField("kind", word(event.kind()));
      json.writeStringField("author", event.author());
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

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static void diff(HttpCall call) {
    Query query = call.query();
    long since = RequestParser.time(query, "since");
    long revision = RequestParser.revision(query);
    boolean values = query.flag("values");
    boolean keepCreated = query.flag("keep_created");
    KeyRange all =
        KeyRange.prefix(ListRoute.bound(query, "prefix", call.options().storedKeyBytesMax()));
    if (since == 0 && revision == 0) {
      throw RequestException.badRequest("invalid_time", "give one of since and revision");
    }
    if (revision > 0 && !call.watches().isInOneShard(all)) {
      throw new RequestException(
          409,
          "several_shards",
          "these keys are in several shards, which count their own revisions; give a time");
    }
    Key last = ListRoute.cursor(query, false);
    KeyRange rest = last == null ? all : all.from(last, false);
    Diff diff = new Diff(call.store(), call.worker());
    call.awaitOnWorker(
        call.reservation()
            .read(
                () -> diff.page(rest, revision, since),
                reply -> reply instanceof Diff.Page page ? printedBytes(page, values) : 0),
        granted -> {
          switch (LongResponses.granted(granted)) {
            case Diff.Page page ->
                LongResponses.json(
                    call,
                    printedBytes(page, values),
                    json -> write(json, keepCreated ? page.withoutCreated() : page, values));
            case Diff.Failed(ReadFailure why) -> call.fail(RequestException.of(Problems.of(why)));
          }
        });
  }

  private static long printedBytes(Diff.Page page, boolean values) {
    long bytes = FRAME_BYTES + (page.last() == null ? 0 : 2L * page.last().size());
    for (Diff.Difference each : page.differences()) {
      int size = values && each.old() != null ? each.old().value().size() : 0;
      bytes += EntryJson.printedBytes(each.key().utf8(), size);
    }
    return bytes;
  }

  private static void write(JsonGenerator json, Diff.Page page, boolean values) throws IOException {
    json.writeArrayFieldStart("changes");
    for (Diff.Difference each : page.differences()) {
      VersionedValue old = each.old();
      VersionedValue now = each.now();
      json.writeStartObject();
      EntryJson.writeKey(json, each.key());
      json.writeStringField("kind", old == null ? "created" : now == null ? "deleted" : "changed");
      json.writeNumberField("mod_revision", now == null ? 0 : now.modRevision());
      if (now != null) {
        json.writeNumberField("size", now.value().size());
      }
      json.writeFieldName("old");
      if (old == null) {
        json.writeNull();
      } else {
        writeOld(json, old, values);
      }
      if (each.obstacle() != null) {
        json.writeStringField("obstacle", word(each.obstacle()));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeBooleanField("has_more", page.last() != null);
    if (page.last() != null) {
      json.writeStringField("next_cursor", ListCursor.after(page.last(), false));
    }
  }

  private static void writeOld(JsonGenerator json, VersionedValue old, boolean values)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("size", old.value().size());
    if (values) {
      json.writeBinaryField("value_base64", old.value().toByteArray());
    }
    if (old.hasDeadline()) {
      json.writeNumberField("deadline_millis", old.deadlineMillis());
    }
    EntryJson.writeLease(json, old);
    json.writeEndObject();
  }

  /** Names the store and the caller's root. With another of either, a diff means other keys. */
  private static void keySpace(HttpCall call, long storeId) {
    if (storeId == Command.NO_STORE_ID) {
      throw new RequestException(
          503, "no_leader", "the store has no identity yet, and cannot write one now; try again");
    }
    Key root = call.admission().caller().root();
    byte[] prefix = root == null ? new byte[0] : root.toByteArray();
    UUID id =
        UUID.nameUUIDFromBytes(
            ByteBuffer.allocate(Long.BYTES + prefix.length).putLong(storeId).put(prefix).array());
    call.json(200, json -> json.writeStringField("key_space", id.toString()));
  }

  private static void revert(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    RequestParser.refuseEncoded(call);
    // The body is a full page of a diff, or one change of the greatest size.
    long page = (long) ESCAPED_BYTES * Diff.BYTES_MAX + (long) FRAME_BYTES * Diff.KEYS_MAX;
    long value = Math.max(call.options().maxRequestBytes(), ImportRoutes.etcdBytes(call));
    long single =
        value / 3 * 4 + (long) ESCAPED_BYTES * call.options().storedKeyBytesMax() + FRAME_BYTES;
    call.body(
        Math.toIntExact(Math.max(page, single)),
        bytes -> call.onWorker(() -> apply(call, changes(Json.parseObject(bytes)))));
  }

  private static List<Command.Change> changes(JsonNode body) {
    RequestParser.refuseUnknown(body, Set.of("changes", "has_more", "next_cursor"));
    JsonNode array = body.path("changes");
    if (!array.isArray() || array.size() > Diff.KEYS_MAX) {
      throw RequestException.badRequest(
          "invalid_request", "changes must be an array of at most " + Diff.KEYS_MAX);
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

  private static void apply(HttpCall call, List<Command.Change> changes) {
    Map<Key, Obstacle> skipped = new TreeMap<>();
    List<Command.Change> fitting = new ArrayList<>();
    for (Command.Change change : changes) {
      int size = change instanceof Command.Put put ? put.value().size() : 0;
      long deadline =
          change instanceof Command.Put put ? put.deadlineMillis() : Command.NO_DEADLINE;
      if (size > ImportRoutes.valueBytesMax(call, change.key())
          || call.store().deadlines().exceedsLimit(deadline)) {
        skipped.put(change.key(), Obstacle.TOO_LARGE);
      } else {
        fitting.add(change);
      }
    }
    CallerShards shards = call.admission().callerShards();
    call.awaitOnWorker(
        new Revert(call.store(), call.worker())
            .run(fitting, key -> shards.groupOf(KeyRange.of(key))),
        result -> {
          if (result.failure() != null) {
            throw RequestException.of(Problems.of(result.failure()))
                .adding("; some keys may be reverted, and the request can be repeated");
          }
          skipped.putAll(result.skipped());
          call.json(200, json -> writeResult(json, changes.size() - skipped.size(), skipped));
        });
  }

  private static void writeResult(JsonGenerator json, int reverted, Map<Key, Obstacle> skipped)
      throws IOException {
    json.writeNumberField("reverted", reverted);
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
