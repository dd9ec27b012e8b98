package io.raftkv.system.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The series that docs/monitoring.md lists. The metrics of a server must have exactly these series.
 */
public final class SeriesTable {
  private static final Path DOCUMENT = MonitoringFiles.ROOT.resolve("docs/monitoring.md");
  private static final Pattern ROW =
      Pattern.compile("\\| `(\\w+)` \\| (\\w+) \\|([^|]*)\\| [^|]+ \\|");

  /** The prefixes of series that depend on the JVM. The document lists only these prefixes. */
  private static final List<String> PREFIXES = List.of("jvm_", "process_", "system_");

  private final Map<String, Row> rows;

  /** The kinds of servers that have a series, with the headings of their tables. */
  public enum Where {
    /** Every server has them. */
    EVERY_SERVER("### Of every server"),
    /** Only a node of a cluster has them. */
    CLUSTER("### Of a node of a cluster"),
    /** Only a node of a cluster with shards has them. */
    SHARDS("### With shards"),
    /** Only a server that takes backups has them. */
    BACKUPS("### Where the server takes backups"),
    /** Only a server with TLS has them. */
    TLS("### With TLS"),
    /** Only a server with TLS that also accepts plain connections has them. */
    PLAIN_ALLOWED("### With tls.allow_plain or tls.peer_allow_plain"),
    /** Only a server that encrypts its files has them. */
    ENCRYPTION("### With encryption at rest");

    private final String heading;

    Where(String heading) {
      this.heading = heading;
    }
  }

  /** A row of a table, which describes one series. */
  public record Row(String name, String type, List<String> labels, Where where) {}

  private SeriesTable(Map<String, Row> rows) {
    this.rows = rows;
  }

  /** Reads the document. */
  public static SeriesTable read() throws IOException {
    Map<String, Row> rows = new TreeMap<>();
    Where where = null;
    for (String line : Files.readAllLines(DOCUMENT)) {
      for (Where each : Where.values()) {
        where = line.equals(each.heading) ? each : where;
      }
      Matcher row = ROW.matcher(line);
      if (where != null && row.matches()) {
        rows.put(row.group(1), new Row(row.group(1), row.group(2), labels(row.group(3)), where));
      }
    }
    if (rows.size() < 40) {
      throw new AssertionError("only " + rows.size() + " series are listed in " + DOCUMENT);
    }
    return new SeriesTable(rows);
  }

  private static List<String> labels(String cell) {
    return Arrays.stream(cell.split(","))
        .map(String::strip)
        .filter(s -> !s.isEmpty())
        .sorted()
        .toList();
  }

  /** Returns the rows for these kinds of servers. */
  public List<Row> rows(Where... where) {
    List<Where> wanted = List.of(where);
    return rows.values().stream().filter(row -> wanted.contains(row.where())).toList();
  }

  /** Returns whether the document lists the series of the sample. */
  boolean has(String sample) {
    return isImplied(sample)
        || rows.containsKey(sample)
        || rows.containsKey(sample.replaceFirst("_(count|sum|bucket)$", ""));
  }

  /** Returns whether the series needs no row: one of the JVM, or the maximum of a histogram. */
  private boolean isImplied(String name) {
    Row histogram = rows.get(name.replaceFirst("_max$", ""));
    return PREFIXES.stream().anyMatch(name::startsWith)
        || (name.endsWith("_max") && histogram != null && histogram.type().equals("histogram"));
  }

  /** Returns how the metrics of a server of all these kinds differ from the document. */
  public List<String> differences(Exposition actual, Where... where) {
    List<String> differences = new ArrayList<>();
    TreeSet<String> unlisted = new TreeSet<>(actual.types().keySet());
    unlisted.removeIf(this::isImplied);
    for (Row row : rows(where)) {
      unlisted.remove(row.name());
      Row served =
          new Row(
              row.name(),
              actual.types().getOrDefault(row.name(), "missing"),
              actual.labels(row.name()),
              row.where());
      if (!served.equals(row)) {
        differences.add("listed is " + row + ", and the server has " + served);
      }
    }
    unlisted.forEach(name -> differences.add("the server has " + name + ", which is not listed"));
    return differences;
  }
}
