package io.raftkv.adapters.http.routes.lease;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.DisconnectWatcher;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.auth.AuthResponses;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.adapters.http.routes.kv.ListRoute;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.lock.Locks.Contender;
import io.raftkv.application.problem.LockProblems;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.time.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Routes of {@code /locks}, which acquire, release and show locks. */
public final class LockRoutes {
  public static final Set<String> SHOW_PARAMETERS = Set.of("seen", "wait", ValueEncoding.PARAMETER);
  public static final Set<String> LIST_PARAMETERS =
      Set.of("prefix", "limit", "cursor", ValueEncoding.PARAMETER);

  private static final Set<String> ACQUIRE_FIELDS =
      Set.of("ttl", "lease", "wait", "keep_place", "value", "value_base64");
  private static final Set<String> PROCLAIM_FIELDS =
      Set.of("lease", "token", "value", "value_base64");

  /** The most waiters in a response. */
  private static final int WAITERS_MAX = 1_000;

  /** The most bytes of JSON of a contender, without its key and value. */
  private static final long CONTENDER_BYTES = 256;

  private LockRoutes() {}

  public static void acquire(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        ACQUIRE_FIELDS,
        body -> {
          int suffixBytes = Locks.keySuffixBytes(LeaseId.of(body));
          Key name = RequestParser.key(call.rawKey(), call.options().maxKeyBytes() - suffixBytes);
          Locks.Pending<Locks.Acquired> request =
              call.admission().locks().acquire(request(name, body));
          DisconnectWatcher.await(
              call,
              request.reply(),
              request::cancel,
              reply ->
                  respond(
                      call,
                      reply,
                      acquired -> respondWithValue(call, json -> write(json, name, acquired))));
        });
  }

  private static Locks.Request request(Key name, JsonNode body) {
    long lease = LeaseId.of(body);
    Duration timeToLive = RequestParser.timeToLive(RequestParser.durationText(body, "ttl"));
    if ((lease == Leases.ANY_ID) == (timeToLive == null)) {
      throw RequestException.badRequest(
          "invalid_request",
          "give one of ttl, for a new lease, and lease, for one that you renew already");
    }
    JsonNode keepsPlace = body.path("keep_place");
    if (!keepsPlace.isMissingNode() && !keepsPlace.isBoolean()) {
      throw RequestException.badRequest("invalid_request", "keep_place must be true or false");
    }
    return new Locks.Request(
        name,
        lease,
        timeToLive == null ? Duration.ZERO : timeToLive,
        value(body),
        waitTimeout(RequestParser.durationText(body, "wait")),
        keepsPlace.asBoolean());
  }

  private static Value value(JsonNode body) {
    return body.has("value") || body.has("value_base64")
        ? RequestParser.value(body, "value", "value_base64")
        : Value.EMPTY;
  }

  private static void respondWithValue(HttpCall call, Json.Fields fields) {
    call.json(200, ValueEncoding.of(call.query()).applyTo(fields));
  }

  private static Duration waitTimeout(@Nullable String text) {
    return text == null
        ? Duration.ZERO
        : RequestParser.duration(text)
            .filter(time -> !time.isNegative())
            .orElseThrow(
                () ->
                    RequestException.badRequest(
                        "invalid_wait", "wait is a duration such as 10s, or 0s to not wait"));
  }

  public static void release(HttpCall call) {
    AuthResponses.refuseConditions(call);
    String token = call.query().get("token");
    if (token != null && !token.matches("[1-9][0-9]{0,17}")) {
      throw badToken();
    }
    call.await(
        call.admission()
            .locks()
            .release(
                RequestParser.key(call),
                LeaseId.parse(call.query().text("lease")),
                token == null ? Locks.ANY_TOKEN : Long.parseLong(token)),
        reply ->
            respond(
                call,
                reply,
                existed -> call.json(200, json -> json.writeBooleanField("released", existed))));
  }

  private static RequestException badToken() {
    return RequestException.badRequest(
        "invalid_request", "token is the positive number in the answer that acquired the lock");
  }

  public static void proclaim(HttpCall call) {
    AuthResponses.refuseConditions(call);
    Key name = RequestParser.key(call);
    KeyDetailRoutes.parseBody(
        call,
        PROCLAIM_FIELDS,
        body -> {
          long lease = LeaseId.parse(String.valueOf(RequestParser.text(body, "lease")));
          long token = body.has("token") ? RequestParser.number(body, "token") : Locks.ANY_TOKEN;
          if (body.has("token") && token == Locks.ANY_TOKEN) {
            throw badToken();
          }
          Value value = RequestParser.value(body, "value", "value_base64");
          call.await(
              call.admission().locks().proclaim(name, lease, token, value),
              reply ->
                  respond(
                      call, reply, holder -> respondWithValue(call, json -> write(json, holder))));
        });
  }

  public static void show(HttpCall call) {
    Key name = RequestParser.key(call);
    String seen = call.query().get("seen");
    Duration waitTimeout = waitTimeout(call.query().get("wait"));
    if (seen != null && !seen.matches("[0-9]{1,18}")) {
      throw RequestException.badRequest(
          "invalid_revision", "seen is the holder's revision, or 0 if there was no holder");
    }
    if (seen == null && waitTimeout.isPositive()) {
      throw RequestException.badRequest(
          "invalid_request", "wait needs seen, the holder's revision");
    }
    Locks.Pending<Locks.Queue> request =
        call.admission()
            .locks()
            .awaitChange(name, seen == null ? -1 : Long.parseLong(seen), waitTimeout);
    DisconnectWatcher.await(
        call,
        request.reply(),
        request::cancel,
        reply -> respond(call, reply, queue -> show(call, name, queue)));
  }

  private static void show(HttpCall call, Key name, Locks.Queue queue) {
    LongResponses.json(call, printedBytes(name, queue), json -> write(json, name, queue));
  }

  public static void list(HttpCall call) {
    byte[] prefix = ListRoute.bound(call.query(), "prefix", call.options().maxKeyBytes());
    Key after = ListRoute.cursor(call.query(), false);
    int limit = ListRoute.limit(call.query(), "limit");
    call.onWorker(
        () ->
            call.awaitOnWorker(
                call.reservation()
                    .read(
                        () -> call.admission().locks().list(prefix, after, limit),
                        reply ->
                            reply instanceof LockReply.Done<Locks.Listing>(var page)
                                ? printedBytes(page)
                                : 0),
                granted ->
                    respond(call, LongResponses.granted(granted), page -> list(call, page))));
  }

  private static void list(HttpCall call, Locks.Listing page) {
    LongResponses.json(
        call,
        printedBytes(page),
        json -> {
          json.writeArrayFieldStart("locks");
          for (Locks.NamedQueue lock : page.locks()) {
            json.writeStartObject();
            write(json, lock.name(), lock.queue());
            json.writeEndObject();
          }
          json.writeEndArray();
          Key next = page.next();
          json.writeBooleanField("has_more", next != null);
          if (next != null) {
            json.writeStringField("next_cursor", ListCursor.after(next, false));
          }
        });
  }

  private static List<Contender> shown(Locks.Queue queue) {
    return queue.contenders().subList(0, Math.min(queue.contenders().size(), 1 + WAITERS_MAX));
  }

  private static long printedBytes(Locks.Listing page) {
    Key next = page.next();
    return CONTENDER_BYTES
        + (next == null ? 0 : 2L * next.size())
        + page.locks().stream().mapToLong(lock -> printedBytes(lock.name(), lock.queue())).sum();
  }

  private static long printedBytes(Key name, Locks.Queue queue) {
    long bytes = CONTENDER_BYTES + EntryJson.printedBytes(name);
    for (Contender contender : shown(queue)) {
      bytes +=
          CONTENDER_BYTES + EntryJson.printedBytes(contender.key()) + 2L * contender.value().size();
    }
    return bytes;
  }

  private static void write(JsonGenerator json, Key name, Locks.Queue queue) throws IOException {
    List<Contender> shown = shown(queue);
    EntryJson.writeKey(json, "name", name);
    if (!shown.isEmpty()) {
      json.writeObjectFieldStart("holder");
      write(json, shown.getFirst());
      json.writeEndObject();
    }
    json.writeArrayFieldStart("waiters");
    for (Contender waiter : shown.subList(Math.min(1, shown.size()), shown.size())) {
      json.writeStartObject();
      write(json, waiter);
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberField("waiting", Math.max(0, queue.contenders().size() - 1));
    json.writeNumberField("revision", queue.revision());
  }

  private static void write(JsonGenerator json, Key name, Locks.Acquired acquired)
      throws IOException {
    EntryJson.writeKey(json, "name", name);
    write(json, acquired.contender());
    Leases.Held lease = acquired.lease();
    if (lease != null) {
      json.writeStringField("ttl", GoDuration.format(lease.timeToLive()));
    }
  }

  private static void write(JsonGenerator json, Contender contender) throws IOException {
    json.writeStringField("lease", LeaseId.format(contender.lease()));
    EntryJson.writeKey(json, contender.key());
    json.writeNumberField("token", contender.token());
    json.writeNumberField("revision", contender.revision());
    json.writeBinaryField("value_base64", contender.value().toByteArray());
  }

  private static <T> void respond(HttpCall call, LockReply<T> reply, Consumer<T> then) {
    if (reply instanceof LockReply.Done<T>(T result)) {
      then.accept(result);
    } else {
      call.fail(RequestException.of(LockProblems.of(reply)));
    }
  }
}
