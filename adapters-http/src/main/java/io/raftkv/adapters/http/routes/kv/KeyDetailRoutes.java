package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.RequestLine;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.ResponseSizes;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.time.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Routes below a key: {@code ttl}, {@code version} and {@code cas}. */
public record KeyDetailRoutes(Deadlines deadlines) {
  /** The most bytes of JSON around a key and its value. */
  private static final long FRAME_BYTES = 128;

  private static final Set<String> CAS_FIELDS =
      Set.of("expected_version", "new_value", "new_value_base64", "ttl", "lease");

  /** The path of a caller that escapes the slashes within its keys, and so means the route. */
  private static final Pattern ESCAPED_SLASHES =
      Pattern.compile("/keys/(?=[^/]+?%2[fF])[^/]++/[a-z]+");

  /**
   * Runs the route for the key in the path, unless the whole path names a key, too. The caller of
   * /keys/app/version may mean the key app/version, and must not get the key app instead.
   */
  private static void unlessAmbiguous(HttpCall call, Consumer<Key> route) {
    Key key = RequestParser.storedKey(call);
    Key whole = keyOfWholePath(call);
    if (whole == null || !call.admission().rights().readable().contains(whole)) {
      route.accept(key);
      return;
    }
    call.await(
        KeyRoutes.read(call, whole),
        reply -> {
          switch (reply) {
            case ReadReply.Found _ ->
                throw new RequestException(
                        409,
                        "ambiguous_path",
                        "this path names a key that exists, and also a route of the key before its"
                            + " last slash; for the route, send that key with key_encoding=base64url")
                    .adding(call.route().endingHint());
            case ReadFailure.Refused(Refusal why) when why != Refusal.TOO_LARGE -> call.refuse(why);
            default -> route.accept(key);
          }
        });
  }

  /** Returns the key with the route's ending; null if the spelling rules that key out. */
  private static @Nullable Key keyOfWholePath(HttpCall call) {
    Query query = call.query();
    if (query.get(Query.KEY_ENCODING) != null
        || query.get("key") != null
        || ESCAPED_SLASHES.matcher(RequestLine.path(call.exchange())).matches()) {
      return null;
    }
    String whole = new String(call.rawKey(), StandardCharsets.UTF_8) + call.route().ending();
    byte[] bytes = whole.getBytes(StandardCharsets.UTF_8);
    return bytes.length > call.options().storedKeyBytesMax() ? null : Key.wrap(bytes);
  }

  public void ttl(HttpCall call) {
    unlessAmbiguous(call, key -> readTtl(call, key));
  }

  private void readTtl(HttpCall call, Key key) {
    call.await(
        KeyRoutes.read(call, key),
        reply -> {
          VersionedValue found = KeyRoutes.found(call, reply);
          if (found != null) {
            ttl(call, key, found);
          }
        });
  }

  private void ttl(HttpCall call, Key key, VersionedValue found) {
    if (!found.hasDeadline()) {
      noTtl(
          call,
          key,
          found.lease() == Command.NO_LEASE
              ? "no expiration set"
              : "the key lives as long as its lease",
          found);
      return;
    }
    Duration left = deadlines.remaining(found.deadlineMillis());
    call.json(
        200,
        json -> {
          EntryJson.writeKey(json, key);
          json.writeStringField("ttl", GoDuration.format(left));
          json.writeNumberField("ttl_seconds", left.toSeconds());
          EntryJson.writeLease(json, found);
        });
  }

  private static void noTtl(
      HttpCall call, Key key, String message, @Nullable VersionedValue found) {
    call.json(
        200,
        json -> {
          EntryJson.writeKey(json, key);
          json.writeNullField("ttl");
          json.writeStringField("message", message);
          if (found != null) {
            EntryJson.writeLease(json, found);
          }
        });
  }

  /** Sets the time to live. The sender of a body means to write the key a/ttl, not to end a. */
  public void putTtl(HttpCall call) {
    call.withoutBody(() -> unlessAmbiguous(call, key -> setTtl(call, key)));
  }

  private static void setTtl(HttpCall call, Key key) {
    Preconditions.refuse(call.requestHeaders());
    RequestId id = RequestParser.id(call);
    if (call.query().get("ttl") == null) {
      throw RequestParser.invalidTtl().adding(call.route().endingHint());
    }
    Duration ttl =
        RequestParser.duration(call.query().text("ttl"))
            .filter(parsed -> !parsed.isNegative())
            .orElseThrow(RequestParser::invalidTtl);
    call.await(
        call.store().setTimeToLive(key, ttl.isZero() ? null : ttl, id),
        reply -> KeyRoutes.applied(call, reply, outcome -> ttlSet(call, key, ttl, outcome)));
  }

  private static void ttlSet(HttpCall call, Key key, Duration ttl, Outcome outcome) {
    switch (outcome) {
      case Outcome.DeadlineSet _ when ttl.isZero() ->
          noTtl(call, key, "TTL removed successfully", null);
      case Outcome.DeadlineSet _ ->
          call.json(
              200,
              json -> {
                EntryJson.writeKey(json, key);
                json.writeStringField("ttl", GoDuration.format(ttl));
                json.writeStringField("message", "TTL updated successfully");
              });
      case Outcome.KeyNotFound _ -> call.fail(KeyRoutes.notFound(call));
      default -> throw KeyRoutes.unexpected(outcome);
    }
  }

  public void version(HttpCall call) {
    unlessAmbiguous(call, key -> readVersion(call, key));
  }

  private static void readVersion(HttpCall call, Key key) {
    call.await(
        call.reservation()
            .read(
                () -> KeyRoutes.read(call, key),
                reply -> 2 * ResponseSizes.of(reply),
                ResponseValues::of),
        granted -> {
          VersionedValue found = KeyRoutes.found(call, LongResponses.granted(granted));
          if (found == null) {
            return;
          }
          if (found.value().size() >= HttpCall.WORKER_BYTES) {
            call.onWorker(() -> version(call, key, found));
          } else {
            version(call, key, found);
          }
        });
  }

  private static void version(HttpCall call, Key key, VersionedValue found) {
    byte[] bytes = found.value().toByteArray();
    String text = PercentDecoding.utf8(bytes);
    long value = text != null ? Json.printedBytes(text) : 4L * ((bytes.length + 2) / 3);
    LongResponses.json(
        call,
        FRAME_BYTES + EntryJson.printedBytes(key) + value,
        json -> {
          EntryJson.writeKey(json, key);
          if (text != null) {
            json.writeStringField("value", text);
          } else {
            json.writeBinaryField("value_base64", bytes);
          }
          json.writeNumberField("version", found.version());
          json.writeNumberField("mod_revision", found.modRevision());
          EntryJson.writeLease(json, found);
        });
  }

  public void compareAndSet(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    Key key = RequestParser.key(call);
    parseWrite(call, (body, id) -> compareAndSet(call, key, body, id));
  }

  /** Receives and parses the JSON body of a write, then continues with it and the write's id. */
  static void parseWrite(HttpCall call, BiConsumer<JsonNode, @Nullable RequestId> then) {
    call.body(
        bytes -> parseBody(call, bytes, body -> then.accept(body, RequestParser.id(call, bytes))));
  }

  /** Receives and parses a JSON body, then continues with it. Parses a long body on a worker. */
  public static void parseBody(HttpCall call, Consumer<JsonNode> then) {
    call.body(bytes -> parseBody(call, bytes, then));
  }

  /** Works as the method above, and refuses a body that has other fields than these. */
  public static void parseBody(HttpCall call, Set<String> fields, Consumer<JsonNode> then) {
    parseBody(
        call,
        body -> {
          RequestParser.refuseUnknown(body, fields);
          then.accept(body);
        });
  }

  /** Parses a body that has been received, then continues with it. */
  public static void parseBody(HttpCall call, byte[] bytes, Consumer<JsonNode> then) {
    RequestParser.refuseEncoded(call);
    if (bytes.length >= HttpCall.WORKER_BYTES) {
      call.onWorker(() -> then.accept(Json.parseObject(bytes)));
    } else {
      then.accept(Json.parseObject(bytes));
    }
  }

  private void compareAndSet(HttpCall call, Key key, JsonNode body, @Nullable RequestId id) {
    RequestParser.refuseUnknown(body, CAS_FIELDS);
    long expected = RequestParser.number(body, "expected_version");
    Value value = RequestParser.value(body, "new_value", "new_value_base64");
    Duration ttl = RequestParser.timeToLive(RequestParser.durationText(body, "ttl"));
    Precondition precondition =
        expected == 0 ? new Precondition.Absent() : new Precondition.VersionIs(expected);
    call.await(
        KeyRoutes.put(call, key, value, ttl, precondition, LeaseId.of(body), id),
        reply -> compared(call, reply));
  }

  private static void compared(HttpCall call, WriteReply reply) {
    if (reply instanceof WriteReply.Applied(Outcome.PreconditionFailed failed)) {
      call.json(
          409,
          json -> {
            json.writeBooleanField("success", false);
            json.writeStringField("message", "version mismatch");
            json.writeNumberField("current_version", failed.currentVersion());
            json.writeStringField("error", "version mismatch; read the key, then try again");
            json.writeStringField("code", "version_mismatch");
          });
      return;
    }
    KeyRoutes.applied(
        call,
        reply,
        outcome -> {
          if (!(outcome instanceof Outcome.Written written)) {
            throw KeyRoutes.unexpected(outcome);
          }
          call.json(
              200,
              json -> {
                json.writeBooleanField("success", true);
                json.writeNumberField("version", written.version());
              });
        });
  }
}
