package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The responses to an import of a server that never has a key. The planner's rules have their tests
 * in the server.
 */
public final class EmptyStore {
  private static final JsonMapper JSON = new JsonMapper();

  private EmptyStore() {}

  public static CannedServer serve() throws IOException {
    return CannedServer.responding(EmptyStore::respond);
  }

  public static Reply respond(String request) {
    return Reply.ok(
        request.startsWith("POST /plan") ? plan(bodyOf(request)).toString() : "{\"skipped\":[]}");
  }

  private static ObjectNode plan(JsonNode request) {
    ObjectNode page = JSON.createObjectNode().put("atomic", true);
    ArrayNode changes = page.putArray("changes");
    int before = request.path("cursor").asInt();
    for (JsonNode entry : request.path("entries")) {
      if (entry.has("value_base64")) {
        ObjectNode change =
            changes.addObject().put("key", text(entry.path("key_base64"))).put("kind", "deleted");
        change
            .put("step", before + 1)
            .putObject("old")
            .put("value_base64", entry.get("value_base64").asText())
            .put("ttl_millis", entry.path("ttl").asLong());
      }
    }
    if (request.path("more_entries").asBoolean()) {
      return page.put("next_cursor", String.valueOf(before + changes.size()));
    }
    page.putObject("totals").put("create", before + changes.size());
    return page;
  }

  /** Returns each step that a server has got, such as {@code a=1 b=2/9500ms}. */
  public static List<String> steps(CannedServer server) {
    return server.writes().stream()
        .map(
            request ->
                bodyOf(request)
                    .path("changes")
                    .valueStream()
                    .map(EmptyStore::describe)
                    .collect(Collectors.joining(" ")))
        .toList();
  }

  private static String describe(JsonNode change) {
    long ttl = change.at("/old/ttl_millis").asLong();
    return change.path("key").asText()
        + "="
        + text(change.at("/old/value_base64"))
        + (ttl == 0 ? "" : "/" + ttl + "ms");
  }

  private static String text(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText()), StandardCharsets.UTF_8);
  }

  public static JsonNode bodyOf(String request) {
    try {
      return JSON.readTree(request.split(" ", 3)[2]);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
