package io.raftkv.adapters.http.routes.kv;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.formats.ConfigurationFile;
import io.raftkv.formats.Entry;
import io.raftkv.formats.Format;
import io.undertow.util.Methods;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** The route {@code POST /import/parse}, which reads a configuration file and writes nothing. */
final class ParseRoute {
  /** The most memory for a file's entries: this many times its size, but within these bounds. */
  private static final long MEMORY_FACTOR = 200;

  private static final long MEMORY_BYTES_MIN = 1 << 20;
  private static final long MEMORY_BYTES_MAX = 16 << 20;

  /** The JSON of an entry besides its key and its value. */
  private static final int ENTRY_BYTES = 64;

  private static final int FRAME_BYTES = 1_024;

  private ParseRoute() {}

  static void addTo(Routes routes) {
    routes.add(
        Route.at("/import/parse")
            .on(
                Methods.POST,
                Rule.WRITE_KEYS,
                "list the keys of a configuration file",
                ParseRoute::receive,
                "name"));
  }

  private static void receive(HttpCall call) {
    String name = call.query().text("name");
    RequestParser.refuseEncoded(call);
    call.body(bytes -> call.onWorker(() -> parse(call, name, bytes)));
  }

  private static void parse(HttpCall call, String name, byte[] bytes) {
    Format format =
        Format.detect(name, Arrays.copyOf(bytes, Math.min(bytes.length, Format.HEAD_BYTES)))
            .filter(found -> found != Format.EXPORT)
            .orElseThrow(
                () ->
                    RequestException.badRequest(
                        "invalid_request",
                        "this is no configuration file; its name must end in .properties, .env, .yaml, .yml or .json"));
    long memory = Math.clamp(MEMORY_FACTOR * bytes.length, MEMORY_BYTES_MIN, MEMORY_BYTES_MAX);
    LongResponses.reserve(call, memory + 4L * bytes.length); // also for copies of its text
    switch (ConfigurationFile.read(format, bytes, memory)) {
      case ConfigurationFile.Refused(int line, String reason) ->
          throw RequestException.badRequest("invalid_request", "line " + line + ": " + reason);
      case ConfigurationFile.Read read -> respond(call, read);
    }
  }

  private static void respond(HttpCall call, ConfigurationFile.Read read) {
    long bytes =
        read.entries().stream()
                .mapToLong(each -> ENTRY_BYTES + (each.key().length + each.value().length) * 4L / 3)
                .sum()
            + read.lists().keySet().stream()
                .mapToLong(key -> ENTRY_BYTES + 4L * key.length())
                .sum();
    LongResponses.json(
        call,
        FRAME_BYTES + bytes,
        json -> {
          json.writeArrayFieldStart("entries");
          for (Entry entry : read.entries()) {
            json.writeStartObject();
            json.writeNumberField("line", entry.line());
            json.writeBinaryField("key_base64", entry.key());
            json.writeBinaryField("value_base64", entry.value());
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeArrayFieldStart("lists");
          for (Map.Entry<String, Character> list : read.lists().entrySet()) {
            json.writeStartObject();
            json.writeBinaryField("key_base64", list.getKey().getBytes(StandardCharsets.UTF_8));
            json.writeStringField("list", list.getValue().toString());
            json.writeEndObject();
          }
          json.writeEndArray();
          Json.writeStrings(json, "losses", read.losses());
        });
  }
}
