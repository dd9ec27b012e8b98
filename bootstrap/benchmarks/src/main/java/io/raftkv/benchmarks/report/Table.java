package io.raftkv.benchmarks.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A table of the report. Not thread-safe. */
public final class Table {
  private final List<String> columns;
  private final List<List<String>> rows = new ArrayList<>();

  /** Creates an empty table. The first column holds names, the others figures. */
  public Table(String... columns) {
    this.columns = List.of(columns);
  }

  /** Adds a row, which must have one cell for each column. */
  public Table row(String... cells) {
    if (cells.length != columns.size()) {
      throw new IllegalArgumentException(
          cells.length + " cells in a table of " + columns.size() + ": " + Arrays.toString(cells));
    }
    rows.add(List.of(cells));
    return this;
  }

  /** Returns the table in Markdown, with a line break at the end. */
  public String markdown() {
    StringBuilder out = new StringBuilder(line(columns));
    out.append("|---").append("|---:".repeat(columns.size() - 1)).append("|\n");
    rows.forEach(row -> out.append(line(row)));
    return out.toString();
  }

  private static String line(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
