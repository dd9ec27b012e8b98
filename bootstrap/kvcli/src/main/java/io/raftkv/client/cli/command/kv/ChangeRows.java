package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.io.CliException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the list of changes, the newest first. The steps of a deletion share a row, which
 * waits until its first step is known.
 */
final class ChangeRows {
  /** The longest pause between two bulk deletions that count as steps of one. */
  private static final Duration STEP_PAUSE = Duration.ofSeconds(1);

  /** The number of keys in a full step. After one, the deletion of a single key is a step too. */
  private static final int STEP_KEYS = 500;

  private final UndoCalls server;
  private final String prefix;
  private final String parameters;
  private final Deque<Row> waiting = new ArrayDeque<>();
  private final Map<String, Row> deletionsByAuthor = new HashMap<>();
  private Instant reached = Instant.MAX;
  private @Nullable String cursor = ""; // null after the last page

  /**
   * A row of the list.
   *
   * @param times those of its steps
   */
  record Row(ObjectNode json, ChangeIds ids, NavigableSet<Instant> times) {}

  /** Creates a list that has read nothing. Each of the parameters begins with an ampersand. */
  ChangeRows(UndoCalls server, String prefix, String parameters) {
    this.server = server;
    this.prefix = prefix;
    this.parameters = parameters + "&limit=0&cursor=";
  }

  /** Returns the next row; null at the end. Its {@code id} names all its steps. */
  @Nullable JsonNode next() {
    Row row = nextRow();
    return row == null ? null : row.json;
  }

  /** Works as {@link #next}. */
  @Nullable Row nextRow() {
    while (cursor != null && (waiting.isEmpty() || isOpen(waiting.element().json))) {
      JsonNode page = server.changes(prefix, parameters + cursor);
      page.path("changes").forEach(this::add);
      String next = page.path("next_cursor").asText();
      cursor = next.isEmpty() ? null : next;
    }
    Row row = waiting.poll();
    if (row != null && !row.ids.isEmpty()) { // an older server names none
      row.json.put("id", row.ids.toString());
    }
    return row;
  }

  /** Returns whether a row that passes the test may follow. */
  boolean mayHaveMore(Predicate<JsonNode> test) {
    return cursor != null || waiting.stream().map(Row::json).anyMatch(test);
  }

  private void add(JsonNode received) {
    reached = timeOf(received);
    ObjectNode json = ((ObjectNode) received).put("steps", 1);
    String id = json.path("id").asText();
    Row later = isBulk(json) ? deletionsByAuthor.get(UndoCalls.author(json)) : null;
    if (later != null
        && isOpen(later.json)
        && (isBulk(later.json) || json.path("deleted").asLong() >= STEP_KEYS)) {
      for (String sum : List.of("deleted", "expired", "steps")) {
        json.put(sum, json.path(sum).asLong() + later.json.path(sum).asLong());
      }
      later.json.removeAll().setAll(json);
      later.ids.add(id);
      later.times.add(reached);
      return;
    }
    waiting.add(new Row(json, new ChangeIds().add(id), new TreeSet<>(Set.of(reached))));
    Row known = deletionsByAuthor.get(UndoCalls.author(json));
    if (isBulk(json)
        || (isOpen(json) && (known == null || !isBulk(known.json) || !isOpen(known.json)))) {
      deletionsByAuthor.put(UndoCalls.author(json), waiting.getLast());
    }
  }

  /** Returns whether an earlier step of this row may still come. */
  private boolean isOpen(JsonNode row) {
    boolean onlyDeletes = row.path("deleted").asLong() > 0 && row.path("written").asLong() == 0;
    return onlyDeletes && !timeOf(row).minus(STEP_PAUSE).isAfter(reached);
  }

  private static boolean isBulk(JsonNode row) {
    return row.path("bulk_delete").asBoolean();
  }

  static Instant timeOf(JsonNode row) {
    try {
      return Instant.parse(row.path("time").asText());
    } catch (DateTimeParseException _) {
      throw new CliException(CliException.REFUSED, "the server's response cannot be read");
    }
  }

  /** Returns what a row has done, such as {@code 1200 deleted in 3 steps}. */
  static String counts(JsonNode row) {
    long steps = row.path("steps").asLong();
    return Stream.of("written", "deleted", "expired")
        .filter(kind -> row.path(kind).asLong() > 0)
        .map(kind -> row.path(kind).asLong() + " " + kind)
        .collect(Collectors.joining(", ", "", steps > 1 ? " in " + steps + " steps" : ""));
  }
}
