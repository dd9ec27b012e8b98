package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Program;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code etcdctl check perf}, which always takes a minute, on a new cluster. */
public final class CheckPerf {
  private CheckPerf() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section() throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("check-perf");
        Servers servers = RaftServers.withEtcdApi(work.path(), Servers.NODES)) {
      servers.startCold();
      String endpoints = "--endpoints=" + LoadResult.endpoints(servers);
      String printed =
          Program.output(
              List.of("timeout", "--verbose", "90s", "etcdctl", endpoints, "check", "perf"), 1);
      servers.kill();
      Files.writeString(work.path().resolve("etcdctl.log"), printed);
      WorkFolder.keepLogs(work.path(), "check-perf");
      RatioTable table = new RatioTable();
      table.check("`etcdctl check perf`", printed.lines().anyMatch("PASS"::equals));
      table.row("… writes/s", figure(printed, "Throughput"));
      table.row("… slowest request, ms", 1e3 * figure(printed, "Slowest request"));
      table.row("… standard deviation, ms", 1e3 * figure(printed, "Stddev"));
      return "### etcd's check of a new cluster\n\n" + table.markdown();
    }
  }

  private static double figure(String printed, String name) {
    Matcher number = Pattern.compile(name + "[a-z :]+([\\d.]+)").matcher(printed);
    if (!number.find()) {
      throw new IllegalStateException("etcdctl printed no " + name + ": " + printed);
    }
    return Double.parseDouble(number.group(1));
  }
}
