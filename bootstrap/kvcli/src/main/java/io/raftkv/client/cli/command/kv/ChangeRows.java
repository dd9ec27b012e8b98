package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.TerminalText;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the list of changes, the newest first. */
final class ChangeRows {
  private final Function<String, JsonNode> pages;
  private final Deque<JsonNode> waiting = new ArrayDeque<>();
  private @Nullable String cursor = ""; // null after the last page

  /** Creates a list that has read nothing. The function returns the page for a cursor. */
  ChangeRows(Function<String, JsonNode> pages) {
    this.pages = pages;
  }

  /** Returns the next row; null at the end. */
  @Nullable JsonNode next() {
    while (cursor != null && waiting.isEmpty()) {
      JsonNode page = pages.apply(cursor);
      page.path("changes").forEach(waiting::add);
      String next = page.path("next_cursor").asText();
      cursor = next.isEmpty() ? null : next;
    }
    return waiting.poll();
  }

  boolean mayHaveMore() {
    return cursor != null || !waiting.isEmpty();
  }

  static Instant timeOf(JsonNode row) {
    try {
      return Instant.parse(row.path("time").asText());
    } catch (DateTimeParseException _) {
      throw new CliException(CliException.REFUSED, "the server's response cannot be read");
    }
  }

  /** Returns the number of keys that a row has written or deleted. */
  static long keys(JsonNode row) {
    return row.path("written").asLong() + row.path("deleted").asLong();
  }

  /** Returns what a row has done, such as {@code 1200 deleted in 3 steps}. */
  static String counts(JsonNode row) {
    long steps = row.path("steps").asLong();
    return Stream.of("written", "deleted", "expired")
        .filter(kind -> row.path(kind).asLong() > 0)
        .map(kind -> row.path(kind).asLong() + " " + kind)
        .collect(
            Collectors.joining(
                ", ",
                row.has("incomplete") ? "at least " : "",
                steps > 1 ? " in " + steps + " steps" : ""));
  }

  static String message(JsonNode row) {
    return TerminalText.printable(row.path("message").asText());
  }

  static String describe(JsonNode row) {
    return "Change %s at %s%s: %s%s"
        .formatted(
            row.path("id").asText(),
            Moment.format(timeOf(row)),
            row.hasNonNull("author") ? " by " + UndoCalls.author(row) : "",
            counts(row),
            row.has("message") ? " (" + message(row) + ")" : "");
  }
}
