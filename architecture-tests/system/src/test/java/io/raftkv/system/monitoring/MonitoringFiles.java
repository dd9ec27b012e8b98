package io.raftkv.system.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the files in deploy/monitoring. */
public final class MonitoringFiles {
  /** The project's folder. */
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  public static final Path FOLDER = ROOT.resolve("deploy/monitoring");

  /**
   * The names of series in an expression: those of the server, of the JVM, and of recording rules.
   */
  private static final Pattern SERIES =
      Pattern.compile("\\b(?:\\w+:\\w+:\\w+|(?:raftkv|kvstore|jvm|process|system)_\\w+)\\b");

  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"");

  private MonitoringFiles() {}

  /** A rule that alerts, or that records a series. */
  public record Rule(String alert, String record, String expression, Tree tree) {}

  /** A query of a dashboard's panel, which may contain Grafana's {@code $} variables. */
  public record Query(String dashboard, String panel, String expression) {
    @Override
    public String toString() {
      return dashboard + ", " + panel + ": " + expression;
    }
  }

  private static List<Path> files(String folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(FOLDER.resolve(folder))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  public static List<Path> ruleFiles() throws IOException {
    return files("rules", ".yml");
  }

  static List<Path> ruleTests() throws IOException {
    return files("tests", ".yml");
  }

  static List<Path> dashboardFiles() throws IOException {
    return files("grafana/dashboards", ".json");
  }

  public static List<Rule> rules() throws IOException {
    List<Rule> rules = new ArrayList<>();
    for (Path file : ruleFiles()) {
      for (Tree group : Tree.read(file).at("groups").elements()) {
        for (Tree rule : group.at("rules").elements()) {
          rules.add(
              new Rule(
                  rule.at("alert").text(), rule.at("record").text(), rule.at("expr").text(), rule));
        }
      }
    }
    return rules;
  }

  /** Returns all queries of the dashboards. */
  public static List<Query> queries() throws IOException {
    List<Query> queries = new ArrayList<>();
    for (Path file : dashboardFiles()) {
      Tree dashboard = Tree.read(file);
      String title = dashboard.at("title").text();
      for (Tree panel : dashboard.at("panels").elements()) {
        for (Tree target : panel.at("targets").elements()) {
          queries.add(new Query(title, panel.at("title").text(), target.at("expr").text()));
        }
      }
    }
    return queries;
  }

  /**
   * Replaces Grafana's variables in a query.
   *
   * @param job the value for the chosen cluster
   * @param interval the interval for rates, such as 20s
   */
  public static String filled(String expression, String job, String interval) {
    return expression
        .replace("$__rate_interval", interval)
        .replace("$job", job)
        .replace("$instance", ".+");
  }

  /** Returns the names of the series that an expression reads. */
  static Set<String> series(String expression) {
    Set<String> names = new TreeSet<>();
    Matcher matcher = SERIES.matcher(QUOTED.matcher(expression).replaceAll(""));
    while (matcher.find()) {
      names.add(matcher.group());
    }
    return names;
  }
}
