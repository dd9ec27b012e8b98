package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.raftkv.ImportEntry;
import io.raftkv.client.cli.transport.HttpReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads a plan from the server, page by page, and joins its keys into the requests that write them.
 * All rules are the server's. For one plan.
 */
final class PlanPages {
  private static final int NAMED_MAX = 10;

  private final UndoCalls server;
  private final ObjectNode request;
  private final Consumer<JsonNode> pages;
  private final Consumer<Step> steps;
  private final List<JsonNode> open = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private final Set<String> obstacles = new HashSet<>(); // of the skipped keys
  private JsonNode page = JsonText.MAPPER.createObjectNode();

  /** A request for {@code POST /revert}, and the number of keys that it writes. */
  record Step(ByteString body, long keys) {}

  /**
   * Creates a reader.
   *
   * @param pages gets each page before its steps
   */
  PlanPages(UndoCalls server, ObjectNode request, Consumer<JsonNode> pages, Consumer<Step> steps) {
    this.server = server;
    this.request = request.deepCopy();
    this.pages = pages;
    this.steps = steps;
  }

  /** Reads the whole plan of a target that the server knows, and returns its last page. */
  JsonNode readAll() {
    do {
      next(server.send("POST", "/plan", bytesOf(request)));
    } while (page.has("next_cursor"));
    return page;
  }

  /**
   * Reads the pages for some entries of an import, and returns the last.
   *
   * @param entries as many as fit into a request, in ascending order
   */
  JsonNode read(List<ImportEntry> entries, boolean goOn) {
    List<ImportEntry> rest = entries;
    do {
      ArrayNode sent = request.put("more_entries", goOn).putArray("entries");
      rest.forEach(entry -> entry.writeTo(sent.addObject()));
      next(server.send("POST", "/plan", bytesOf(request)));
      rest =
          rest.subList(
              Math.min(rest.size(), page.path("entries_taken").asInt(rest.size())), rest.size());
    } while (page.has("next_cursor") && (!goOn || !rest.isEmpty()));
    return page;
  }

  private void next(HttpReply reply) {
    page = UndoCalls.jsonOf(reply, "changes");
    request.put("cursor", page.path("next_cursor").asText());
    pages.accept(page);
    for (JsonNode change : page.path("changes")) {
      if (change.has("step")) {
        if (!open.isEmpty() && !open.getFirst().get("step").equals(change.get("step"))) {
          endStep();
        }
        open.add(change);
      } else if (change.path("action").asText().equals("skip")) {
        obstacles.add(change.path("obstacle").asText());
        if (skipped.size() <= NAMED_MAX) {
          skipped.add(
              skipped.size() == NAMED_MAX
                  ? "…"
                  : UndoCalls.key(change) + ": " + PlanPreview.reason(change));
        }
      }
    }
    if (!page.has("next_cursor")) {
      endStep();
    }
  }

  private void endStep() {
    long keys = open.stream().filter(change -> change.has("old")).count();
    if (keys > 0) {
      ObjectNode body = JsonText.MAPPER.createObjectNode();
      if (page.path("atomic").asBoolean()) {
        body.put("atomic", true);
      }
      ArrayNode changes = body.putArray("changes");
      open.forEach(
          change ->
              changes.add(((ObjectNode) change).without(List.of("new", "size", "action", "step"))));
      steps.accept(new Step(ByteString.copyFromUtf8(body.toString()), keys));
    }
    open.clear();
  }

  private static byte[] bytesOf(JsonNode json) {
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  boolean hasSkippedLease() {
    return obstacles.contains("leased");
  }

  /** Fails if the last page says that the plan must not be written. */
  void requireWritable(String consequence) {
    if (!page.has("refusal")) {
      return;
    }
    String code = page.at("/refusal/code").asText();
    String advice =
        switch (code) {
          case "store_full" -> ", or try with " + PlanOptions.IGNORE_QUOTA;
          case "store_changed" -> "; kvcli changes shows who";
          case "half_of_rename" ->
              ": kvcli undo --change " + ChangeIds.shortened(request.path("change").asText());
          default ->
              obstacles.contains("forbidden")
                  ? "; use other credentials"
                  : hasSkippedLease()
                      ? "; " + PlanOptions.WITH_LEASES + " writes keys with a lease too"
                      : "";
        };
    throw new CliException(
        code.equals("folders_overlap") ? CliException.USAGE : CliException.REFUSED,
        TerminalText.printable(page.at("/refusal/error").asText())
            + advice
            + consequence
            + (code.equals("keys_refused") ? "\n  " + String.join("\n  ", skipped) : ""));
  }
}
