package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the row that an undo is meant for, and the rows that may belong to it. The history does not
 * link the steps of an import, or those of a slow deletion.
 */
final class ChangeSearch {
  /** A change of so many keys may be continued by its author's next one, within the pause. */
  private static final int LARGE_KEYS = 100;

  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final UndoCalls server;
  private final String prefix;

  /**
   * A row and its series.
   *
   * @param series the row and those that seem to be steps of the same work, the newest first
   */
  record Found(ChangeRows.Row row, List<ChangeRows.Row> series) {}

  ChangeSearch(UndoCalls server, String prefix) {
    this.server = server;
    this.prefix = prefix;
  }

  /** Returns the newest row in which not only keys have expired; null if there is none. */
  @Nullable Found newest() {
    ChangeRows rows = new ChangeRows(server, prefix, "");
    ChangeRows.Row row = rows.nextRow();
    while (row != null && keys(row) == 0) {
      row = rows.nextRow();
    }
    if (row == null) {
      return null;
    }
    List<ChangeRows.Row> series = new ArrayList<>(List.of(row));
    addEarlier(series, rows.nextRow(), rows);
    return new Found(row, series);
  }

  /** Returns the row that has a step with this time; null if there is none. */
  @Nullable Found at(Instant at) {
    // The list begins with the newest change, so it must begin after the last step of the series.
    for (Duration ahead = PAUSE.multipliedBy(2); ; ahead = ahead.multipliedBy(4)) {
      Instant until = at.plus(ahead);
      Found found = at(at, new ChangeRows(server, prefix, "&until=" + until));
      if (found == null || found.series.getFirst().times().last().plus(PAUSE).isBefore(until)) {
        return found;
      }
    }
  }

  private static @Nullable Found at(Instant at, ChangeRows rows) {
    Map<String, List<ChangeRows.Row>> seriesByAuthor = new HashMap<>();
    List<Found> found = new ArrayList<>();
    ChangeRows.Row row = rows.nextRow();
    for (; row != null && !row.times().last().isBefore(at); row = rows.nextRow()) {
      List<ChangeRows.Row> series = seriesByAuthor.get(UndoCalls.author(row.json()));
      if (series == null || !precedes(row, series.getLast())) {
        series = new ArrayList<>();
        seriesByAuthor.put(UndoCalls.author(row.json()), series);
      }
      series.add(row);
      if (row.times().contains(at)) {
        found.add(new Found(row, series));
      }
    }
    if (found.size() > 1) {
      throw new CliException(
          CliException.REFUSED,
          "several changes have this time; name one with --change, or give a longer PREFIX\n  "
              + found.stream()
                  .map(each -> describe(each.row.json()))
                  .collect(Collectors.joining("\n  ")));
    }
    if (found.isEmpty()) {
      return null;
    }
    addEarlier(found.getFirst().series, row, rows);
    return found.getFirst();
  }

  /** Adds the earlier steps of a series, from the given row on. */
  private static void addEarlier(
      List<ChangeRows.Row> series, ChangeRows.@Nullable Row next, ChangeRows rows) {
    String author = UndoCalls.author(series.getLast().json());
    for (var row = next; row != null && isNear(row, series.getLast()); row = rows.nextRow()) {
      if (UndoCalls.author(row.json()).equals(author) && precedes(row, series.getLast())) {
        series.add(row);
      }
    }
  }

  private static boolean precedes(ChangeRows.Row earlier, ChangeRows.Row later) {
    return keys(earlier) >= LARGE_KEYS
        && keys(later) > 0
        && writes(earlier) == writes(later)
        && isNear(earlier, later);
  }

  private static boolean writes(ChangeRows.Row row) {
    return row.json().path("written").asLong() > 0;
  }

  private static boolean isNear(ChangeRows.Row earlier, ChangeRows.Row later) {
    return !earlier.times().last().plus(PAUSE).isBefore(later.times().first());
  }

  private static long keys(ChangeRows.Row row) {
    return row.json().path("written").asLong() + row.json().path("deleted").asLong();
  }

  static String describe(JsonNode row) {
    return "Change %s at %s%s: %s"
        .formatted(
            ChangeIds.shortened(row.path("id").asText()),
            Moment.format(ChangeRows.timeOf(row)),
            row.hasNonNull("author") ? " by " + UndoCalls.author(row) : "",
            ChangeRows.counts(row));
  }
}
