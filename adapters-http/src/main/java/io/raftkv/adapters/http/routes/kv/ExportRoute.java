package io.raftkv.adapters.http.routes.kv;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.plan.Reads;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.formats.ConfigurationExport;
import io.raftkv.formats.ConfigurationWriter;
import io.raftkv.formats.Format;
import io.undertow.util.Methods;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** {@code GET /export}: prints a folder as a configuration file, by the rules of kvcli. */
final class ExportRoute {
  /** The most keys, and the most memory for them. kvcli exports larger folders. */
  private static final int KEYS_MAX = 30_000;

  private static final int BYTES_MAX = 4 << 20;

  /** The memory for writing and checking a file: this many times that of its entries as JSON. */
  private static final int MEMORY_FACTOR = 6;

  private ExportRoute() {}

  static Route route() {
    return Route.at("/export")
        .on(
            Methods.GET,
            Rule.READ_KEYS,
            "print a folder as YAML, JSON or properties",
            call -> call.onWorker(() -> get(call)),
            "prefix",
            "format");
  }

  private static void get(HttpCall call) {
    byte[] prefix = ListRoute.bound(call.query(), "prefix", call.options().storedKeyBytesMax());
    Format format =
        Format.named(call.query().text("format"))
            .filter(Set.of(Format.YAML, Format.JSON, Format.PROPERTIES)::contains)
            .orElseThrow(
                () ->
                    RequestException.badRequest(
                        "invalid_query", "format is yaml, json or properties"));
    Reads reads = new Reads(call.store(), call.worker());
    PageQuery all =
        new PageQuery(
            KeyRange.prefix(prefix), false, KEYS_MAX, BYTES_MAX, ReadConsistency.LINEARIZABLE);
    PlanRoute.respond(
        call,
        () -> Reads.reply(reads.scan(all)),
        page -> MEMORY_FACTOR * EntryJson.printedBytes(page.entries()),
        page -> print(page, new String(prefix, StandardCharsets.UTF_8), format));
  }

  private static Json.Fields print(PageReply.Page page, String prefix, Format format) {
    if (page.hasMore()) {
      throw new RequestException(
          413,
          "too_many_keys",
          "the folder has more than "
              + KEYS_MAX
              + " keys or "
              + (BYTES_MAX >> 20)
              + " MiB; use kvcli export");
    }
    ConfigurationExport file = new ConfigurationExport(prefix, Long.MAX_VALUE);
    List<KeyEntry> keys =
        page.entries().stream()
            .filter(each -> each.versioned().lease() == Command.NO_LEASE)
            .toList();
    for (KeyEntry each : keys) {
      String name = each.key().utf8();
      var refused =
          file.add(
              name,
              Key.of(name).equals(each.key()),
              each.versioned().value().toByteArray(),
              each.versioned().hasDeadline());
      if (refused != null) {
        throw refusal(refused);
      }
    }
    return switch (file.finish(format)) {
      case ConfigurationWriter.Refused refused -> throw refusal(refused);
      case ConfigurationWriter.Written(String text) ->
          json -> {
            json.writeStringField("text", text);
            json.writeNumberField("count", keys.size());
            json.writeNumberField("left_out", page.entries().size() - keys.size());
          };
    };
  }

  private static RequestException refusal(ConfigurationWriter.Refused why) {
    return new RequestException(
        409,
        "format_unfit",
        "the key " + why.key() + " " + why.reason() + "; an export as JSON lines holds all keys");
  }
}
