package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.plan.Steps;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.undertow.util.Methods;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import java.util.function.LongSupplier;

/** The routes {@code /history}, {@code /revert} and {@code /time}. */
public final class UndoRoutes {
  private static final int EVENTS_MAX = 1_000;

  /** The most bytes of JSON for an event, or for a change without its key and value. */
  static final int FRAME_BYTES = 640;

  /** The most bytes of JSON for one byte of a key: an escape, and its share of base64. */
  static final int ESCAPED_BYTES = 8;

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
                    "write a step of a plan, or undo a page of a diff",
                    RevertRoute::post))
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
          json.writeNumberField("atomic_changes", Steps.ATOMIC_KEYS_MAX);
          if (!standby.status().takesWrites()) {
            json.writeBooleanField("standby", true);
          }
        });
  }
}
