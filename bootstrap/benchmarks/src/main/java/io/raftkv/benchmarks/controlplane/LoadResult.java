package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Program;
import io.raftkv.benchmarks.cluster.RequestCost;
import io.raftkv.benchmarks.cluster.Servers;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run of the program in {@code bootstrap/benchmarks/control-plane}.
 *
 * @param json the line that the program printed
 * @param usage the cost for the servers
 */
record LoadResult(String json, Usage usage) {
  static final int VALUE_BYTES = 500;

  /** The substitute for a run that has failed. Its figures are NaN. */
  static final LoadResult MISSING = new LoadResult("", Usage.MISSING);

  /** The seconds after which the program is ended. Its requests have no deadline. */
  private static final int TIMEOUT_SECONDS = 240;

  /** Runs a load at all nodes. The system property {@code raftkv.bench.load} names the program. */
  static LoadResult measure(Servers servers, String name, int keys, int seconds, String... flags)
      throws IOException, InterruptedException {

    Usage.Meter meter = Usage.start(servers);
    return new LoadResult(run(endpoints(servers), name, keys, seconds, flags), meter.stop());
  }

  static String endpoints(Servers servers) {
    return endpoints(servers.etcdUris());
  }

  static String endpoints(List<URI> nodes) {
    return nodes.stream().map(URI::getAuthority).collect(Collectors.joining(","));
  }

  static String run(String endpoints, String name, int keys, int seconds, String... flags)
      throws InterruptedException {
    Stream<String> usual =
        Stream.of(
            "timeout",
            "--verbose",
            TIMEOUT_SECONDS + "s",
            System.getProperty("raftkv.bench.load"),
            "-at=" + endpoints,
            "-do=" + name,
            "-keys=" + keys,
            "-size=" + VALUE_BYTES,
            "-seconds=" + seconds);
    // Of two flags with one name, the later one counts.
    return Program.output(Stream.concat(usual, Stream.of(flags)).toList());
  }

  /** Returns a number that the program printed. Latencies are in ms. */
  double field(String field) {
    if (equals(MISSING)) {
      return Double.NaN;
    }
    Matcher number = Pattern.compile("\"" + field + "\":([-+.e\\d]+)").matcher(json);
    if (!number.find()) {
      throw new IllegalStateException("the load printed no " + field + ": " + json);
    }
    return Double.parseDouble(number.group(1));
  }

  /** Returns a number that the program may leave out, or NaN. */
  double optional(String field) {
    return json.contains("\"" + field + "\":") ? field(field) : Double.NaN;
  }

  double perSecond() {
    return field("rate");
  }

  /** Returns the servers' processor time for each successful request. */
  double cpuMicros() {
    return usage.cpuSeconds() * 1e6 / field("n");
  }

  RequestCost cost() {
    return usage.counted().perRequest(field("n"));
  }

  long failed() {
    return (long) field("failed");
  }
}
