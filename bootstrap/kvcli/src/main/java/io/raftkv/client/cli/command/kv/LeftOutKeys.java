package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The keys that are no part of a plan's job, such as those of locks. */
final class LeftOutKeys {
  private static final int NAMED_MAX = 3;

  private final Map<String, Set<String>> named = new TreeMap<>(); // by their reasons

  /** Notes a key of a plan if it is left out, and returns whether it is. */
  boolean add(JsonNode change) {
    if (!change.path("action").asText().equals("left_out")) {
      return false;
    }
    Set<String> keys =
        named.computeIfAbsent(PlanPreview.reason(change), _ -> new LinkedHashSet<>());
    keys.add(keys.size() < NAMED_MAX ? UndoCalls.key(change) : "…");
    return true;
  }

  void print(CliContext cli) {
    cli.out().flush();
    named.forEach(
        (reason, keys) ->
            cli.hint("Note: a key is left out if " + reason + ": " + String.join(", ", keys)));
  }
}
