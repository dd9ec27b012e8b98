package io.raftkv.client.cli.command.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The range of keys in a {@code kvcli shard} command. */
final class ShardRange {
  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "the text with which all keys of the range begin")
  private @Nullable String prefix;

  @Option(names = "--from", paramLabel = "KEY", description = "the first key; default the first")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "the key before which the range ends; default none")
  private @Nullable String to;

  boolean isGiven() {
    return prefix != null || from != null || to != null;
  }

  /** Returns the range as the fields of a request, to which the caller may add. */
  Map<String, Object> fields() {
    if ((prefix == null) != (from != null || to != null)) {
      throw new CliException(CliException.USAGE, "give one of PREFIX, and --from with --to");
    }
    return new LinkedHashMap<>(
        prefix == null
            ? PlainJson.fields("from", from == null ? "" : from, "to", to == null ? "" : to)
            : PlainJson.fields("prefix", prefix));
  }

  /** Returns the range in a response as printable text. */
  static String text(JsonNode range) {
    if (range.has("prefix")) {
      return "prefix " + TerminalText.printable(range.path("prefix").asText());
    }
    if (!range.has("from")) {
      return "hidden";
    }
    String first = range.path("from").asText();
    String end = range.path("to").asText();
    return TerminalText.printable(
        (first.isEmpty() ? "" : "from " + first + " ") + (end.isEmpty() ? "on" : "up to " + end));
  }
}
