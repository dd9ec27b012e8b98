package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.util.List;
import java.util.Set;

/** {@code POST /batch}: applies several operations, all or none. */
public final class BatchRoute {
  private static final int OPERATIONS_MAX = 1000;
  private static final Set<String> BODY_FIELDS = Set.of("operations");

  private final OperationParser operations;

  public BatchRoute(Deadlines deadlines) {
    this.operations = new OperationParser(deadlines);
  }

  public void post(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    KeyDetailRoutes.parseWrite(
        call,
        (body, id) -> {
          List<Command.Change> changes = changes(call, body);
          call.await(
              call.store().batch(changes, id),
              reply -> KeyRoutes.applied(call, reply, outcome -> respond(call, changes, outcome)));
        });
  }

  private List<Command.Change> changes(HttpCall call, JsonNode body) {
    RequestParser.refuseUnknown(body, BODY_FIELDS);
    JsonNode array = body.get("operations");
    if (array == null || !array.isArray() || array.isEmpty()) {
      throw RequestException.badRequest(
          "invalid_request", "operations must be an array, not empty");
    }
    if (array.size() > OPERATIONS_MAX) {
      throw RequestException.badRequest(
          "too_many_operations",
          "a batch has at most " + OPERATIONS_MAX + " operations, not " + array.size());
    }
    return OperationParser.each(array, "operations", each -> operations.change(call, each));
  }

  private static void respond(HttpCall call, List<Command.Change> changes, Outcome outcome) {
    if (!(outcome instanceof Outcome.BatchApplied applied)) {
      throw KeyRoutes.unexpected(outcome);
    }
    call.json(
        200,
        json -> {
          json.writeNumberField("revision", applied.revision());
          json.writeArrayFieldStart("results");
          for (int i = 0; i < changes.size(); i++) {
            json.writeStartObject();
            EntryJson.writeKey(json, changes.get(i).key());
            json.writeNumberField("version", applied.versions().get(i));
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
