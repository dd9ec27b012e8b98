package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Table;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Compares puts at servers that encrypt their files with puts at servers that do not: first one
 * node of each, then three. The same generator puts the same load on both, in turns.
 */
public final class EncryptionCost {
  private static final double AIM = 0.9;
  private static final int KEY_BYTES = 32;

  /** The number of rounds. They vary by more than the aim, so the median needs many. */
  private static final int ROUNDS = 21;

  /** The size of the values, and the number of connections and of requests in flight on each. */
  private record Load(int valueBytes, int connections, int streams) {
    @Override
    public String toString() {
      return Figure.of(valueBytes) + " bytes, " + connections + " × " + streams;
    }
  }

  private static final List<Load> LOADS =
      List.of(new Load(100, 8, 8), new Load(100, 1, 1), new Load(4_096, 8, 8));

  private final Effort effort;
  private final Path distribution;
  private final Path folder;
  private final Table figures =
      new Table(
          "nodes, value, connections × requests under way on each",
          "plain, puts/s",
          "encrypted, puts/s",
          "encrypted : plain",
          "least and greatest round",
          "plain, CPU µs each",
          "encrypted, CPU µs each",
          "plain, puts an entry",
          "encrypted, puts an entry",
          "costs less than 10 %");

  private EncryptionCost(Effort effort, Path distribution, Path folder) {
    this.effort = effort;
    this.distribution = distribution;
    this.folder = folder;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    Path distribution = Path.of(System.getProperty("raftkv.bench.dist")).toAbsolutePath();
    try (WorkFolder work = WorkFolder.create("encryption")) {
      EncryptionCost cost = new EncryptionCost(effort, distribution, work.path().toAbsolutePath());
      cost.compare(1);
      cost.compare(ClusterComparison.NODES);
      return "### Puts with and without encryption\n\nMedians of "
          + effort.choose(ROUNDS + " rounds of 2 s", "one round of 2 s")
          + ", the two in turns, warm; gRPC at the leader, by h2load. The ratio is the median of"
          + " the rounds' ratios.\n\n"
          + cost.figures.markdown();
    }
  }

  private void compare(int nodes) throws IOException, InterruptedException {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    Path keys = Files.writeString(folder.resolve("keys"), Base64.getEncoder().encodeToString(key));
    try (Servers plain = new RaftServers(distribution, folder.resolve("plain-" + nodes), nodes);
        Servers encrypted =
            new RaftServers(distribution, folder.resolve("encrypted-" + nodes), nodes)) {
      plain.start();
      encrypted.start(Map.of("RAFTKV_ENCRYPTION__KEY", "file:" + keys));
      if (encrypted.metrics(0).sum("raftkv_encryption_info") != 1) {
        throw new IllegalStateException("the servers do not encrypt");
      }
      for (Servers servers : List.of(plain, encrypted)) {
        for (Load load : LOADS) {
          var _ = sample(servers, load, effort.choose(nodes == 1 ? 8 : 40, 2));
        }
      }
      for (Load load : LOADS) {
        row(nodes, load, plain, encrypted);
      }
    }
  }

  private void row(int nodes, Load load, Servers plain, Servers encrypted)
      throws IOException, InterruptedException {
    List<Sample> without = new ArrayList<>();
    List<Sample> with = new ArrayList<>();
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < effort.choose(ROUNDS, 1); round++) {
      without.add(sample(plain, load, 2));
      with.add(sample(encrypted, load, 2));
      ratios.add(with.getLast().perSecond() / without.getLast().perSecond());
    }
    double[] sorted = ratios.stream().mapToDouble(ratio -> ratio).sorted().toArray();
    figures.row(
        nodes + (nodes == 1 ? " node, " : " nodes, ") + load,
        Figure.of(Sample.median(without).perSecond()),
        Figure.of(Sample.median(with).perSecond()),
        Figure.times(Figure.median(sorted), 1),
        Figure.of(sorted[0]) + " to " + Figure.of(sorted[sorted.length - 1]),
        Figure.of(Sample.median(without).serverCpuMicros()),
        Figure.of(Sample.median(with).serverCpuMicros()),
        Figure.of(Sample.median(without).commandsPerEntry()),
        Figure.of(Sample.median(with).commandsPerEntry()),
        Figure.met(Figure.median(sorted) > AIM));
  }

  private static Sample sample(Servers servers, Load load, int seconds)
      throws IOException, InterruptedException {
    GrpcCall put = servers.put(Servers.KEY, "x".repeat(load.valueBytes()));
    return Sample.take(
        servers,
        () ->
            new GrpcLoad(servers.folder())
                .run(
                    servers.grpcUri(servers.leader()),
                    put,
                    load.connections(),
                    load.streams(),
                    seconds));
  }
}
