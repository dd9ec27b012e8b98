package io.raftkv.system.harness;

import io.raftkv.system.network.Loopback;
import io.raftkv.system.network.NodeNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A real HAProxy in front of nodes, with an unchanged configuration from deploy/haproxy. */
public final class HaProxy implements AutoCloseable {
  private static final Path CONFIGURATIONS = Path.of("../../deploy/haproxy");
  private static final int NAME = 1;
  private static final int STATUS = 17;

  private final Process process;
  private final NodeNetwork.NodeAddresses addresses;
  private final NodeClient statistics;

  private HaProxy(Process process, NodeNetwork.NodeAddresses addresses) {
    this.process = process;
    this.addresses = addresses;
    this.statistics =
        new NodeClient(
            NodeClient.connections(), java.net.URI.create("http://" + addresses.raftAddress()));
  }

  /** Starts HAProxy without waiting until it is ready. Its output goes next to the nodes' logs. */
  public static HaProxy start(String configuration, List<ClusterNode> nodes) throws IOException {
    NodeNetwork.NodeAddresses addresses = new Loopback().addresses();
    ProcessBuilder builder =
        new ProcessBuilder("haproxy", "-db", "-f", CONFIGURATIONS.resolve(configuration).toString())
            .redirectErrorStream(true)
            .redirectOutput(nodes.getFirst().folder().resolveSibling("haproxy.log").toFile());
    Map<String, String> environment = builder.environment();
    for (int i = 0; i < nodes.size(); i++) {
      NodeNetwork.NodeAddresses node = nodes.get(i).addresses();
      environment.put("RAFTKV_" + (i + 1), node.host());
      environment.put("RAFTKV_HTTP_" + (i + 1), String.valueOf(node.httpPort()));
      environment.put("RAFTKV_GRPC_" + (i + 1), String.valueOf(node.grpcPort()));
    }
    environment.put("BIND_HTTP", addresses.httpAddress());
    environment.put("BIND_GRPC", addresses.grpcAddress());
    environment.put("BIND_STATS", addresses.raftAddress());
    return new HaProxy(builder.start(), addresses);
  }

  /** Returns the addresses at which clients reach the nodes through HAProxy. */
  public NodeNetwork.NodeAddresses addresses() {
    return addresses;
  }

  /**
   * Returns the state of each node, {@code UP} or {@code DOWN}, by its name in the configuration.
   */
  Map<String, String> states() throws IOException {
    Map<String, String> states = new TreeMap<>();
    statistics
        .get("/;csv")
        .body()
        .lines()
        .filter(line -> line.startsWith("nodes_http"))
        .map(line -> line.split(",", -1))
        .filter(fields -> !fields[NAME].equals("BACKEND") && !fields[STATUS].equals("no check"))
        .forEach(fields -> states.put(fields[NAME], fields[STATUS].replaceAll(" .*", "")));
    return states;
  }

  /** Waits until HAProxy has all nodes in service. */
  public void awaitAllUp() {
    Await.until(
        ClusterProcesses.AGREEMENT,
        "HAProxy has three nodes in service",
        () -> List.copyOf(states().values()).equals(List.of("UP", "UP", "UP")));
  }

  /** Waits until HAProxy has the server in this state. */
  public void awaitState(String server, String state, Duration timeout) {
    Await.until(
        timeout, "HAProxy has " + server + " " + state, () -> state.equals(states().get(server)));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
