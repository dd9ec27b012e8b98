package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.PlanWriter;
import io.raftkv.application.plan.PlanWriter.Write;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.Steps;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /revert}: writes a step of a plan, or a page of a diff. The body has the wanted
 * values. So the write needs no history, which it might push out itself.
 */
final class RevertRoute {
  private static final Set<String> FIELDS =
      Set.of("changes", "atomic", "incomplete", "steps_of", "has_more", "next_cursor");
  private static final Set<String> CHANGE_FIELDS =
      Set.of(
          "key",
          "key_base64",
          "kind",
          "mod_revision",
          "size",
          "old",
          "new",
          "obstacle",
          "action",
          "step",
          "reason");
  private static final Set<String> OLD_FIELDS =
      Set.of("value", "value_base64", "size", "lease", "deadline_millis", "ttl_millis");

  /** The obstacles that only the plan can know. The writer finds the others anew. */
  private static final Set<Obstacle> OF_PLAN =
      EnumSet.of(
          Obstacle.CHANGED,
          Obstacle.LOCK,
          Obstacle.LEASED,
          Obstacle.EXISTS,
          Obstacle.ONLY_COPY,
          Obstacle.HIDDEN);

  private RevertRoute() {}

  static void post(HttpCall call) {
    receive(call, (bytes, body) -> apply(call, RequestParser.id(call, bytes), body));
  }

  /**
   * Receives a full step, or one change with two values of the greatest size. Goes on on a worker.
   */
  static void receive(HttpCall call, BiConsumer<byte[], JsonNode> then) {
    Preconditions.refuse(call.requestHeaders());
    RequestParser.refuseEncoded(call);
    // A command has each key three times, so the keys of a step take at most half of its bytes.
    long step =
        UndoRoutes.ESCAPED_BYTES / 2L * Steps.ATOMIC_BYTES_MAX
            + 2L * UndoRoutes.FRAME_BYTES * Steps.ATOMIC_KEYS_MAX;
    long value = Math.max(call.options().maxRequestBytes(), CallerLimits.etcdBytes(call));
    long single =
        value / 3 * 8
            + (long) UndoRoutes.ESCAPED_BYTES * call.options().storedKeyBytesMax()
            + UndoRoutes.FRAME_BYTES;
    call.body(
        Math.toIntExact(Math.max(step, single)),
        bytes -> call.onWorker(() -> then.accept(bytes, Json.parseObject(bytes))));
  }

  private static List<Write> writes(HttpCall call, JsonNode body, boolean isAtomic) {
    RequestParser.refuseUnknown(body, FIELDS);
    int most = isAtomic ? Steps.ATOMIC_KEYS_MAX : Reads.KEYS_MAX;
    JsonNode array = body.path("changes");
    List<Write> writes =
        array.isArray() && array.size() <= 2 * most
            ? OperationParser.each(array, "changes", change -> write(call, change))
            : null;
    if (writes == null || writes.stream().filter(write -> write.change() != null).count() > most) {
      throw RequestException.badRequest(
          "invalid_request", "changes must be an array of at most " + most);
    }
    if (!isAtomic && writes.stream().anyMatch(write -> write.change() == null)) {
      throw RequestException.badRequest(
          "invalid_request", "an unchanged key is a condition of all others, so it needs atomic");
    }
    if (writes.stream().map(Write::key).distinct().count() < writes.size()) {
      throw RequestException.badRequest("duplicate_key", "a revert changes a key only once");
    }
    return writes;
  }

  private static Write write(HttpCall call, JsonNode change) {
    RequestParser.refuseUnknown(change, CHANGE_FIELDS);
    if (change.has("key_base64")) {
      ((ObjectNode) change).remove("key"); // a diff shows a binary key in both forms
    }
    Key key =
        RequestParser.key(RequestParser.eitherBytes(change, "key", "key_base64"), Key.MAX_BYTES);
    if (change.path("kind").asText().equals("unchanged")) {
      return new Write(key, null, RequestParser.number(change, "mod_revision"));
    }
    long revision =
        change.path("mod_revision").asText().equals("any")
            ? Write.ANY
            : RequestParser.number(change, "mod_revision");
    JsonNode old = change.path("old");
    if (old.isNull()) {
      return new Write(key, new Command.Delete(key, Precondition.NONE), revision);
    }
    if (!old.has("value") && !old.has("value_base64")) {
      throw RequestException.badRequest(
          "invalid_request", "old must be null or have a value; read the diff with values=true");
    }
    RequestParser.refuseUnknown(old, OLD_FIELDS);
    long deadline =
        old.has("deadline_millis")
            ? RequestParser.number(old, "deadline_millis")
            : call.store()
                .deadlines()
                .after(old.has("ttl_millis") ? timeToLive(old, "ttl_millis") : null);
    Value value = RequestParser.value(old, "value", "value_base64");
    return new Write(
        key, new Command.Put(key, value, deadline, Precondition.NONE, LeaseId.of(old)), revision);
  }

  /** Parses a field with a number of milliseconds. */
  static Duration timeToLive(JsonNode object, String name) {
    long millis = RequestParser.number(object, name);
    if (millis == 0) {
      throw RequestException.badRequest(
          "invalid_ttl", name + " is a positive number of milliseconds");
    }
    return Duration.ofMillis(millis);
  }

  private static void apply(HttpCall call, @Nullable RequestId id, JsonNode body) {
    boolean isAtomic = RequestParser.flag(body, "atomic");
    List<Write> writes = writes(call, body, isAtomic);
    Map<Key, Obstacle> skipped = new TreeMap<>();
    for (int i = 0; i < writes.size(); i++) {
      String given = body.path("changes").path(i).path("obstacle").asText();
      Key key = writes.get(i).key();
      OF_PLAN.stream()
          .filter(one -> !given.isEmpty() && UndoRoutes.word(one).equals(given))
          .forEach(one -> skipped.put(key, one));
    }
    List<Write> rest = writes.stream().filter(write -> !skipped.containsKey(write.key())).toList();
    CallerShards shards = call.admission().callerShards();
    PlanWriter writer =
        new PlanWriter(new Reads(call.store(), call.worker()), CallerLimits.of(call), id);
    call.awaitOnWorker(
        isAtomic && skipped.isEmpty() && !rest.isEmpty()
            ? writer.writeAll(rest)
            : writer.writeEach(
                isAtomic ? List.of() : rest, key -> shards.groupOf(KeyRange.of(key))),
        result -> {
          if (result.failure() != null) {
            throw RequestException.of(Problems.of(result.failure()))
                .adding(
                    isAtomic ? "" : "; some keys may be reverted, and the request can be repeated");
          }
          skipped.putAll(result.skipped());
          boolean hasShards = ChangesRoute.hasShards(call);
          List<String> ids =
              result.written().stream().map(revision -> revision.text(hasShards)).toList();
          long all = writes.stream().filter(write -> write.change() != null).count();
          long reverted = isAtomic && !skipped.isEmpty() ? 0 : all - skipped.size();
          call.json(200, json -> writeResult(json, reverted, skipped, ids));
        });
  }

  private static void writeResult(
      JsonGenerator json, long reverted, Map<Key, Obstacle> skipped, List<String> ids)
      throws IOException {
    json.writeNumberField("reverted", reverted);
    Json.writeStrings(json, "change_ids", ids);
    json.writeArrayFieldStart("skipped");
    for (Map.Entry<Key, Obstacle> each : skipped.entrySet()) {
      json.writeStartObject();
      EntryJson.writeKey(json, each.getKey());
      json.writeStringField("obstacle", UndoRoutes.word(each.getValue()));
      json.writeStringField("reason", DifferenceJson.reason(each.getValue()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
