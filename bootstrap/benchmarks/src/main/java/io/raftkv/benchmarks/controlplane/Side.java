package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Certificates;
import io.raftkv.benchmarks.cluster.EtcdServers;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of two clusters that are compared: RaftKV, and etcd as its baseline. The system property
 * {@code raftkv.bench.variant} may hold {@code NAME=value}. RaftKV then gets this variable, and the
 * baseline is RaftKV without it.
 */
final class Side implements AutoCloseable {
  private static final String VARIANT = System.getProperty("raftkv.bench.variant", "");

  private final String name;
  private final WorkFolder work;
  private final Servers servers;
  private final Map<String, String> variables;

  private Side(String section, boolean isBaseline, @Nullable Certificates tls) throws IOException {
    name = section + (isBaseline ? "-baseline" : "-raftkv");
    work = WorkFolder.create(name);
    Path folder = work.path().toAbsolutePath();
    if (isBaseline && VARIANT.isEmpty()) {
      servers =
          tls == null
              ? new EtcdServers(folder, Servers.NODES)
              : new EtcdServers(folder, Servers.NODES, tls);
    } else {
      servers =
          tls == null
              ? RaftServers.withEtcdApi(folder, Servers.NODES)
              : RaftServers.withTls(folder, Servers.NODES, tls);
    }
    String[] variable = VARIANT.split("=", 2);
    variables = isBaseline || VARIANT.isEmpty() ? Map.of() : Map.of(variable[0], variable[1]);
  }

  /** Prepares the cluster to judge. With certificates, it requires mutual TLS. */
  static Side ours(String section, @Nullable Certificates tls) throws IOException {
    return new Side(section, false, tls);
  }

  /** Works as {@link #ours} for the baseline. */
  static Side baseline(String section, @Nullable Certificates tls) throws IOException {
    return new Side(section, true, tls);
  }

  /** Returns an empty table for the two sides. */
  static RatioTable newTable() {
    return VARIANT.isEmpty()
        ? new RatioTable()
        : new RatioTable("without " + VARIANT.substring(0, VARIANT.indexOf('=')));
  }

  Servers servers() {
    return servers;
  }

  void start() throws IOException, InterruptedException {
    servers.startCold(variables);
  }

  /** Runs a load, and keeps what the program has printed among the logs. */
  LoadResult measure(String load, int keys, int seconds, String... flags)
      throws IOException, InterruptedException {
    LoadResult result = LoadResult.measure(servers, load, keys, seconds, flags);
    Files.writeString(
        work.path().resolve(load + ".log"),
        result.json(),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    return result;
  }

  @Override
  public void close() throws IOException {
    try (work) {
      servers.kill();
      servers.close();
      WorkFolder.keepLogs(work.path(), name);
    }
  }
}
