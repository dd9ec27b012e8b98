package io.raftkv.benchmarks.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The program {@code benchmark} of etcd's sources. It uses etcd's own client, and spreads its
 * requests over all nodes.
 */
final class EtcdTool {
  private static final Pattern TOTAL = Pattern.compile("Total:\\s+(\\S+) secs");
  private static final Pattern MEDIAN = Pattern.compile(" 50% in (\\S+) secs");
  private static final Pattern P99 = Pattern.compile(" 99% in (\\S+) secs");
  private static final Pattern ERRORS = Pattern.compile("Error distribution:\\s+(.*)");
  private static final String PART = "Summary:";
  private static final double MICROS = 1e6;

  private EtcdTool() {}

  /**
   * Runs a load to its end.
   *
   * @param clients the number of clients, each with one request under way
   */
  static Generated run(Servers servers, ToolLoad load, int connections, int clients, int requests)
      throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("benchmark", "--precise"));
    command.add(
        "--endpoints="
            + IntStream.range(0, servers.count())
                .mapToObj(node -> servers.etcdUri(node).getAuthority())
                .collect(Collectors.joining(",")));
    command.add("--conns=" + connections);
    command.add("--clients=" + clients);
    command.addAll(load.arguments());
    command.add((load.isWatch() ? "--put-total=" : "--total=") + requests);
    return read(Program.output(command), load, requests, clients);
  }

  /**
   * Reads a report. A load with several parts has a summary for each: the longest part gives the
   * time, and the last one the latencies.
   */
  private static Generated read(String printed, ToolLoad load, int requests, int clients) {
    if (ERRORS.matcher(printed).find()) {
      throw new IllegalStateException("requests failed: " + printed);
    }
    double seconds =
        TOTAL
            .matcher(printed)
            .results()
            .mapToDouble(EtcdTool::number)
            .max()
            .orElseThrow(
                () -> new IllegalStateException("benchmark printed no figures: " + printed));
    String last = printed.substring(printed.lastIndexOf(PART));
    return new Generated(
        (long) requests * load.operationsEach(),
        seconds,
        load.hasLatencies() ? micros(MEDIAN, last) : Double.NaN,
        load.hasLatencies() ? micros(P99, last) : Double.NaN,
        0,
        clients);
  }

  /** Returns a latency. The program leaves out those that are 0. */
  private static double micros(Pattern percentile, String summary) {
    return percentile.matcher(summary).results().mapToDouble(EtcdTool::number).sum() * MICROS;
  }

  private static double number(MatchResult found) {
    return Double.parseDouble(found.group(1));
  }
}
