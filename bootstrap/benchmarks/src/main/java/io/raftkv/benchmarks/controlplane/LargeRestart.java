package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.EtcdServers;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Measures how soon a killed follower of a large store serves again, with the steps of {@code
 * values.sh}.
 */
public final class LargeRestart {
  private static final int VALUE_BYTES = 20_000;

  private LargeRestart() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws InterruptedException {
    RatioTable table = new RatioTable();
    // The keys exceed etcd's default quota.
    Map<String, String> quota = Map.of("ETCD_QUOTA_BACKEND_BYTES", Long.toString(8L << 30));
    table.row(
        "a killed follower with "
            + Figure.megabytes((long) keys(effort) * VALUE_BYTES)
            + " MB serves again, s",
        table.attempt(
            "RaftKV",
            Double.NaN,
            () -> seconds("raftkv", RaftServers::withEtcdApi, Map.of(), effort)),
        table.attempt("etcd", Double.NaN, () -> seconds("etcd", EtcdServers::new, quota, effort)));
    return "### The restart of a large node\n\n" + table.markdown();
  }

  private static int keys(Effort effort) {
    return effort.choose(100_000, 2_000);
  }

  private static double seconds(
      String name,
      BiFunction<Path, Integer, Servers> store,
      Map<String, String> variables,
      Effort effort)
      throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("restart");
        Servers servers = store.apply(work.path(), Servers.NODES)) {
      try {
        servers.startCold(variables);
        for (String load : List.of("fill", "update", "get")) {
          LoadResult result =
              LoadResult.measure(
                  servers, load, keys(effort), effort.choose(10, 1), "-size=" + VALUE_BYTES);
          Files.writeString(work.path().resolve(load + ".log"), result.json());
          // The fill gives up a transaction after 20 failures.
          if (load.equals("fill") && result.failed() >= 20) {
            throw new IllegalStateException("the store may lack keys: " + result.json());
          }
        }
        return Usage.seconds(servers.crashAndRestartFollower());
      } finally {
        servers.kill();
        WorkFolder.keepLogs(work.path(), "restart-" + name);
      }
    }
  }
}
