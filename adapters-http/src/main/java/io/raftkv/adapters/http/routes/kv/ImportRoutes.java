package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.List;

/**
 * Routes of {@code /import}. GET returns the limits for a program's writes, before it begins. POST
 * writes any key that one of the node's APIs would take, although its JSON is too long for a batch.
 */
public final class ImportRoutes {

  private final UseCases useCases;
  private final OperationParser operations;

  public ImportRoutes(UseCases useCases) {
    this.useCases = useCases;
    this.operations = new OperationParser(useCases.deadlines());
  }

  public void addTo(Routes routes) {
    routes.add(
        Route.at("/import")
            .on(Methods.GET, Rule.WRITE_KEYS, "get the limits for your writes", this::limits)
            .on(Methods.POST, Rule.WRITE_KEYS, "write a key that no batch can hold", this::write));
    ParseRoute.addTo(routes);
    routes.add(new PlanRoute(useCases).route()).add(ExportRoute.route());
  }

  private void write(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    HttpOptions options = call.options();
    int decodedBytes =
        Math.max(options.maxRequestBytes() + options.maxKeyBytes(), CallerLimits.etcdBytes(call));
    call.body(
        decodedBytes / 3 * 4 + CallerLimits.FRAME_BYTES,
        bytes ->
            KeyDetailRoutes.parseBody(
                call,
                bytes,
                body ->
                    call.await(
                        call.store()
                            .batch(List.of(change(call, body)), RequestParser.id(call, bytes)),
                        reply ->
                            KeyRoutes.applied(call, reply, outcome -> respond(call, outcome)))));
  }

  static void respond(HttpCall call, Outcome outcome) {
    if (!(outcome instanceof Outcome.BatchApplied applied)) {
      throw KeyRoutes.unexpected(outcome);
    }
    call.header(KeyRoutes.VERSION, String.valueOf(applied.versions().getFirst()));
    call.empty(204);
  }

  private Command.Change change(HttpCall call, JsonNode body) {
    int keyBytes = call.options().maxKeyBytes();
    Key key =
        RequestParser.key(
            RequestParser.eitherBytes(body, "key", "key_base64"),
            Math.max(keyBytes, CallerLimits.etcdBytes(call)));
    String name = RequestParser.text(body, "op");
    if ("delete".equals(name)) {
      RequestParser.refuseUnknown(body, OperationParser.KEY_FIELDS);
      return new Command.Delete(key, Precondition.NONE);
    }
    if (!"put".equals(name)) {
      throw RequestException.badRequest("invalid_request", "op is put or delete");
    }
    RequestParser.refuseUnknown(body, OperationParser.PUT_FIELDS);
    Command.Put put = operations.put(key, body);
    refuseTooLarge(call, put);
    return put;
  }

  static void refuseTooLarge(HttpCall call, Command.Put put) {
    int most = CallerLimits.of(call).valueBytes().applyAsInt(put.key());
    if (put.value().size() > most) {
      throw new RequestException(
          413,
          "request_too_large",
          "the value is longer than " + most + " bytes; see performance.max_request_size");
    }
  }

  private void limits(HttpCall call) {
    call.await(
        CallerLimits.withQuotas(call, useCases),
        limits -> call.json(200, json -> writeLimits(json, call, limits)));
  }

  private static void writeLimits(JsonGenerator json, HttpCall call, WriteLimits limits)
      throws IOException {
    json.writeNumberField("max_request_size", call.options().maxRequestBytes());
    json.writeNumberField("max_key_size", call.options().maxKeyBytes());
    json.writeNumberField("etcd_request_size", CallerLimits.etcdBytes(call));
    json.writeNumberField("root_size", limits.rootBytes());
    writeRanges(json, "writable", limits.writable());
    json.writeArrayFieldStart("quotas");
    for (WriteLimits.Quota quota : limits.quotas()) {
      json.writeStartObject();
      json.writeStringField("name", quota.name());
      json.writeNumberField("quota_bytes", quota.bytes());
      json.writeNumberField("used_bytes", quota.usedBytes());
      if (quota.isHeapOnly()) {
        json.writeBooleanField("heap_only", true);
      }
      writeRanges(json, "ranges", quota.keys());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeRanges(JsonGenerator json, String field, KeyRanges ranges)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (KeyRange range : ranges.parts()) {
      json.writeStartObject();
      if (range.from() != null) {
        json.writeBinaryField("from_base64", range.from().toByteArray());
      }
      if (range.to() != null) {
        json.writeBinaryField("to_base64", range.to().toByteArray());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
