package io.raftkv.adapters.http.routes.diagnosis;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.load.Client;
import io.raftkv.application.load.Cost;
import io.raftkv.application.load.KeyName;
import io.raftkv.application.load.LoadOrder;
import io.raftkv.application.load.SlowRequest;
import io.undertow.util.Methods;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The route that shows who causes the load, and the latest slow requests. */
public final class TopRoute {
  private static final int ROWS = 10;
  private static final int ROWS_MAX = 100;

  private final ClusterLoad load;

  public TopRoute(ClusterLoad load) {
    this.load = load;
  }

  public void addTo(Routes routes) {
    routes.add(
        Route.at("/admin/top")
            .vital()
            .longLived() // it waits for silent nodes
            .on(
                Methods.GET,
                Rule.READ_LOAD,
                "show who causes the load, and slow requests",
                this::get,
                "sort",
                "limit"));
  }

  private void get(HttpCall call) {
    LoadOrder order = order(call.query().get("sort"));
    int limit = limit(call.query().get("limit"));
    call.await(
        load.top(order, limit, call.worker()),
        report -> call.json(200, json -> write(json, report)));
  }

  private static LoadOrder order(@Nullable String text) {
    if (text == null) {
      return LoadOrder.COST;
    }
    for (LoadOrder order : LoadOrder.values()) {
      if (order.name().toLowerCase(Locale.ROOT).equals(text)) {
        return order;
      }
    }
    throw RequestException.badRequest(
        "invalid_query", "sort is cost, requests, bytes, scanned or events");
  }

  private static int limit(@Nullable String text) {
    if (text == null) {
      return ROWS;
    }
    if (!text.matches("[1-9][0-9]{0,2}") || Integer.parseInt(text) > ROWS_MAX) {
      throw RequestException.badRequest("invalid_query", "limit is a number from 1 to " + ROWS_MAX);
    }
    return Integer.parseInt(text);
  }

  private static void write(JsonGenerator json, ClusterLoad.Report report) throws IOException {
    Json.writeStrings(json, "nodes", report.nodes());
    json.writeArrayFieldStart("missing");
    for (var node : report.missing().entrySet()) {
      json.writeStartObject();
      json.writeStringField("node", node.getKey());
      json.writeStringField("reason", node.getValue());
      json.writeEndObject();
    }
    json.writeEndArray();
    writeTable(json, "clients", report.load().clients(), TopRoute::client);
    writeTable(json, "connections", report.load().connections(), TopRoute::connection);
    writeTable(json, "prefixes", report.load().prefixes(), TopRoute::name);
    writeTable(json, "keys", report.load().keys(), TopRoute::name);
    json.writeArrayFieldStart("slow");
    for (SlowRequest.Seen seen : report.slow()) {
      writeSlow(json, seen);
    }
    json.writeEndArray();
  }

  private static <N> void writeTable(
      JsonGenerator json, String field, Map<N, Cost> rows, Function<N, Json.Fields> name)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (var row : rows.entrySet()) {
      json.writeStartObject();
      name.apply(row.getKey()).write(json);
      Cost perMinute = row.getValue();
      json.writeNumberField("cost", perSecond(perMinute.weight()));
      json.writeNumberField("requests", perSecond(perMinute.requests()));
      json.writeNumberField("bytes", perSecond(perMinute.bytes()));
      json.writeNumberField("scanned", perSecond(perMinute.keys()));
      json.writeNumberField("events", perSecond(perMinute.events()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeSlow(JsonGenerator json, SlowRequest.Seen seen) throws IOException {
    SlowRequest request = seen.request();
    json.writeStartObject();
    json.writeStringField("node", seen.node());
    json.writeNumberField("age_ms", millis(seen.ageNanos()));
    connection(request.client()).write(json);
    json.writeStringField("request_id", request.requestId());
    json.writeStringField("method", request.method());
    json.writeStringField("status", request.status());
    if (request.subject() != null) {
      name(request.subject()).write(json);
    }
    json.writeNumberField("total_ms", millis(request.nanos()));
    SlowRequest.Phases phases = request.phases();
    if (phases != null) {
      json.writeNumberField("queue_ms", millis(phases.queue()));
      json.writeNumberField("quorum_ms", millis(phases.quorum()));
      json.writeNumberField("disk_ms", millis(phases.disk()));
      json.writeNumberField("apply_ms", millis(phases.apply()));
      json.writeNumberField("sending_ms", millis(phases.sending()));
    }
    json.writeEndObject();
  }

  private static Json.Fields client(Client client) {
    return json -> {
      if (client.user() != null) {
        json.writeStringField("user", client.user());
      }
      if (client.apiKey() != null) {
        json.writeStringField("api_key", client.apiKey());
      }
      json.writeStringField("address", client.address());
    };
  }

  private static Json.Fields connection(Client connection) {
    return json -> {
      client(connection).write(json);
      json.writeNumberField("port", connection.port());
    };
  }

  private static Json.Fields name(KeyName name) {
    return json -> {
      EntryJson.writeKey(json, name.isKey() ? "key" : "prefix", name.start());
      if (name.isTruncated()) {
        json.writeBooleanField("truncated", true);
      }
    };
  }

  private static double perSecond(long perMinute) {
    return Math.round(perMinute / 60.0 * 10) / 10.0;
  }

  private static long millis(long nanos) {
    return Math.round(nanos / 1e6);
  }
}
