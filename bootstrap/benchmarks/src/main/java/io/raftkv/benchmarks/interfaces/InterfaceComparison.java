package io.raftkv.benchmarks.interfaces;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.Table;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.client.RaftKvClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Times the features on two servers, one with the small inputs and one with the large ones. The
 * property {@code raftkv.bench.cases} may name some features.
 */
public final class InterfaceComparison {
  private static final int USES_MIN = 3;

  private InterfaceComparison() {}

  /** A server with the inputs of one size, and its interfaces. */
  private static final class Store implements AutoCloseable {
    private final RaftServers server;
    private final List<Api> apis;
    private final Inputs inputs;

    Store(Path folder, int factor) throws IOException, InterruptedException {
      server = RaftServers.withEtcdApi(folder, 1);
      server.startCold();
      RaftKvClient client = RaftKvClient.connect(server.grpcUri(0).getAuthority());
      inputs = new Inputs(client, factor);
      apis =
          List.of(
              new HttpApi(server.clientUri(0)),
              new GrpcApi(channel(server.grpcUri(0))),
              new EtcdApi(channel(server.etcdUris().getFirst())),
              new JavaApi(client),
              new CommandLine(server.clientUri(0), folder.resolve("file")));
    }

    @Override
    public void close() {
      apis.forEach(Api::close);
      server.close();
    }
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    Duration time = Duration.ofMillis(effort.choose(400, 1));
    try (WorkFolder work = WorkFolder.create("interfaces");
        Store small = new Store(work.path().resolve("small"), 1);
        Store large = new Store(work.path().resolve("large"), Feature.LARGER)) {
      Stream<String> names = small.apis.stream().map(Api::name);
      Table table = new Table(Stream.concat(Stream.of("ms", "N"), names).toArray(String[]::new));
      for (Feature feature : chosen()) {
        for (Store store : List.of(small, large)) {
          String[] row = row(feature, store, time);
          row[0] = store == small ? feature.title : "";
          table.row(row);
        }
      }
      return "### Interfaces\n\n" + table.markdown();
    }
  }

  private static List<Feature> chosen() {
    String cases = System.getProperty("raftkv.bench.cases", "").strip().toUpperCase(Locale.ROOT);
    return cases.isEmpty()
        ? List.of(Feature.values())
        : Stream.of(cases.split(" +")).map(Feature::valueOf).toList();
  }

  /** Returns a row without its title. All interfaces warm the server up before one is timed. */
  private static String[] row(Feature feature, Store store, Duration time)
      throws IOException, InterruptedException {
    List<String> row = new ArrayList<>(List.of("", Figure.of(store.inputs.of(feature).size())));
    for (Api api : store.apis) {
      if (!(api instanceof CommandLine)) {
        var _ = medianMillis(feature, api, store.inputs, time);
      }
    }
    for (Api api : store.apis) {
      row.add(Figure.of(medianMillis(feature, api, store.inputs, time)));
    }
    return row.toArray(String[]::new);
  }

  /** Uses a feature for some time. Returns NaN if the interface lacks the feature. */
  private static double medianMillis(Feature feature, Api api, Inputs inputs, Duration time)
      throws IOException, InterruptedException {
    List<Double> millis = new ArrayList<>();
    long start = System.nanoTime();
    while (millis.size() < USES_MIN || System.nanoTime() - start < time.toNanos()) {
      Input input = inputs.of(feature);
      long began = System.nanoTime();
      long items = api.use(feature, input);
      millis.add((System.nanoTime() - began) / 1e6);
      if (items == Api.LACKS) {
        return Double.NaN;
      }
      if (items < input.size()) {
        throw new IllegalStateException(
            "%s: %s gave %d of %d".formatted(feature.title, api.name(), items, input.size()));
      }
    }
    return Figure.median(millis.stream().mapToDouble(Double::doubleValue).toArray());
  }

  private static ManagedChannel channel(URI server) {
    return Grpc.newChannelBuilder(server.getAuthority(), InsecureChannelCredentials.create())
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }
}
