package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Ranges;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.Transaction.Operation;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Parses operations on keys in a JSON body. All methods throw {@link RequestException} 400. */
final class OperationParser {
  /** The fields of a put. */
  static final Set<String> PUT_FIELDS =
      Set.of("op", "key", "key_base64", "value", "value_base64", "ttl", "lease");

  /** The fields of operations that need only a key. */
  static final Set<String> KEY_FIELDS = Set.of("op", "key", "key_base64");

  private final Deadlines deadlines;

  OperationParser(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  /** Parses an optional field that is a list. A missing list is empty. */
  static <T> List<T> list(JsonNode body, String name, Function<JsonNode, T> element) {
    JsonNode array = body.get(name);
    if (array == null) {
      return List.of();
    }
    if (!array.isArray()) {
      throw RequestException.badRequest("invalid_request", name + " must be an array");
    }
    return each(array, name, element);
  }

  /** Parses each element of an array. An error message names the element's index. */
  static <T> List<T> each(JsonNode array, String name, Function<JsonNode, T> element) {
    List<T> all = new ArrayList<>(array.size());
    for (int i = 0; i < array.size(); i++) {
      try {
        if (!array.get(i).isObject()) {
          throw RequestException.badRequest("invalid_request", "it must be an object");
        }
        all.add(element.apply(array.get(i)));
      } catch (RequestException error) {
        throw RequestException.badRequest(error.code(), name + "[" + i + "]: " + error.text());
      }
    }
    return all;
  }

  /** Parses a put or a delete. */
  Command.Change change(HttpCall call, JsonNode operation) {
    return switch (String.valueOf(RequestParser.text(operation, "op"))) {
      case "put" -> knownPut(call, operation);
      case "delete" -> delete(call, operation);
      default -> throw RequestException.badRequest("invalid_request", "op is put or delete");
    };
  }

  /** Parses a put, a delete or a get. */
  Operation operation(HttpCall call, JsonNode operation) {
    String name = String.valueOf(RequestParser.text(operation, "op"));
    return switch (name) {
      case "put" -> {
        Ranges.refuseUnordered(operation, "keep_value", "keep_lease");
        yield new Operation.Write(knownPut(call, operation));
      }
      case "delete" -> new Operation.Write(delete(call, operation));
      case "get" -> {
        RequestParser.refuseUnknown(operation, KEY_FIELDS);
        yield new Operation.Read(RequestParser.storedKey(call, operation));
      }
      case "range", "delete_range", "txn" -> throw Ranges.unordered("op " + name);
      default -> throw RequestException.badRequest("invalid_request", "op is put, delete or get");
    };
  }

  private Command.Put knownPut(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, PUT_FIELDS);
    return put(call, operation);
  }

  /** Parses a put. The caller has refused unknown fields. */
  Command.Put put(HttpCall call, JsonNode operation) {
    return put(RequestParser.key(call, operation), operation);
  }

  /** Parses the rest of a put whose key is known. */
  Command.Put put(Key key, JsonNode operation) {
    Value value = RequestParser.value(operation, "value", "value_base64");
    Duration ttl = RequestParser.timeToLive(RequestParser.durationText(operation, "ttl"));
    return new Command.Put(
        key, value, deadlines.after(ttl), Precondition.NONE, LeaseId.of(operation));
  }

  private static Command.Delete delete(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, KEY_FIELDS);
    return new Command.Delete(RequestParser.storedKey(call, operation), Precondition.NONE);
  }
}
