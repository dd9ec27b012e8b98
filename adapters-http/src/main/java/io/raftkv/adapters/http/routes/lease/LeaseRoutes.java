package io.raftkv.adapters.http.routes.lease;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.auth.AuthResponses;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.adapters.http.routes.kv.ListRoute;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.key.Key;
import io.raftkv.time.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Routes of {@code /leases}, which grant, renew, revoke and list leases. */
public final class LeaseRoutes {
  public static final Set<String> LIST_PARAMETERS = Set.of("limit", "cursor");

  private static final Set<String> BODY_FIELDS = Set.of("ttl", "id");

  /** The most bytes of JSON of a lease, without its keys. */
  private static final long LEASE_BYTES = 256;

  private LeaseRoutes() {}

  public static void grant(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        BODY_FIELDS,
        body ->
            await(
                call,
                call.store().leases().grant(timeToLive(body), id(body)),
                lease -> call.json(201, json -> write(json, lease))));
  }

  private static Duration timeToLive(JsonNode body) {
    Duration given = RequestParser.timeToLive(RequestParser.durationText(body, "ttl"));
    if (given == null) {
      throw RequestException.badRequest(
          "invalid_ttl",
          "ttl is missing; it is a duration such as 30s, and renewals start it anew");
    }
    return given;
  }

  private static long id(JsonNode body) {
    String text = RequestParser.text(body, "id");
    return text == null ? Leases.ANY_ID : LeaseId.parse(text);
  }

  private static long id(HttpCall call) {
    String text = PercentDecoding.utf8(call.rawKey());
    return LeaseId.parse(text == null ? "" : text);
  }

  public static void renew(HttpCall call) {
    AuthResponses.refuseConditions(call);
    call.withoutBody(
        () ->
            await(
                call,
                call.store().leases().renew(id(call)),
                lease -> call.json(200, json -> write(json, lease))));
  }

  public static void revoke(HttpCall call) {
    AuthResponses.refuseConditions(call);
    await(
        call,
        call.store().leases().revoke(id(call)),
        ended ->
            call.json(
                200,
                json -> {
                  json.writeNumberField("deleted", ended.keys());
                  json.writeNumberField(
                      "revision",
                      call.admission().statusFilter().revisionOfFirstGroup(ended.revision()));
                }));
  }

  public static void get(HttpCall call) {
    long id = id(call);
    int keysAtMost = keysAtMost(call.query());
    call.onWorker(
        () ->
            call.awaitOnWorker(
                call.store().leases().show(id, keysAtMost),
                reply -> respond(call, reply, shown -> show(call, shown))));
  }

  private static int keysAtMost(Query query) {
    // Other than a limit of 0, which stands for the longest page, 0 keys are none.
    return query.text("keys").matches("[+-]?0+") ? 0 : ListRoute.limit(query, "keys");
  }

  private static void show(HttpCall call, Leases.LeaseDetails shown) {
    List<Key> names = new ArrayList<>();
    long bytes = LEASE_BYTES;
    for (Key key : shown.keys()) {
      bytes += 1 + EntryJson.printedBytes(key);
      if (bytes > ListRoute.PAGE_BYTES_MAX) {
        break;
      }
      names.add(key);
    }
    boolean hasMore = shown.hasMoreKeys() || names.size() < shown.keys().size();
    LongResponses.json(
        call,
        bytes,
        json -> {
          write(json, shown.lease());
          EntryJson.writeKeys(json, "keys", names);
          json.writeBooleanField("has_more", hasMore);
        });
  }

  public static void list(HttpCall call) {
    Query query = call.query();
    int limit = ListRoute.limit(query, "limit");
    long after = after(query.text("cursor"));
    call.onWorker(
        () ->
            call.awaitOnWorker(
                call.store().leases().list(after, limit),
                reply -> respond(call, reply, page -> list(call, page, limit))));
  }

  /** Returns the id after which the page begins. The cursor is the id of the last page's end. */
  private static long after(String cursor) {
    if (cursor.isEmpty()) {
      return 0;
    }
    try {
      return LeaseId.parse(cursor);
    } catch (RequestException _) {
      throw RequestException.of(Problems.invalidCursor());
    }
  }

  private static void list(HttpCall call, Leases.Page page, int limit) {
    LongResponses.json(
        call,
        LEASE_BYTES * (1 + page.leases().size()),
        json -> {
          json.writeArrayFieldStart("leases");
          for (Leases.Held lease : page.leases()) {
            json.writeStartObject();
            write(json, lease);
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeNumberField("count", page.leases().size());
          json.writeBooleanField("has_more", page.hasMore());
          json.writeNumberField("limit", limit);
          if (page.hasMore()) {
            json.writeStringField("next_cursor", LeaseId.format(page.leases().getLast().id()));
          }
        });
  }

  private static void write(JsonGenerator json, Leases.Held lease) throws IOException {
    json.writeStringField("id", LeaseId.format(lease.id()));
    json.writeStringField("ttl", GoDuration.format(lease.timeToLive()));
    json.writeNumberField("ttl_seconds", lease.timeToLive().toSeconds());
    json.writeStringField("remaining", GoDuration.format(lease.remaining()));
    json.writeNumberField("remaining_seconds", lease.remaining().toSeconds());
  }

  private static <T> void await(
      HttpCall call, CompletableFuture<LeaseReply<T>> future, Consumer<T> then) {
    call.await(future, reply -> respond(call, reply, then));
  }

  private static <T> void respond(HttpCall call, LeaseReply<T> reply, Consumer<T> then) {
    switch (reply) {
      case LeaseReply.Done<T>(T result) -> then.accept(result);
      case LeaseReply.Failed<T>(WriteReply why) -> call.fail(RequestException.of(Problems.of(why)));
    }
  }
}
