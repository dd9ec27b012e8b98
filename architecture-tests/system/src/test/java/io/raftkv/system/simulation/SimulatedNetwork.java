package io.raftkv.system.simulation;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** A proxy on loopback before each node, through which all other nodes reach it. Thread-safe. */
final class SimulatedNetwork implements AutoCloseable {
  private final List<SimulatedNode> nodes;
  private final List<ServerSocket> ports = new ArrayList<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<List<SimulatedNode>, Link> links = new ConcurrentHashMap<>();
  private final Set<ProxyConnection> connections = ConcurrentHashMap.newKeySet();

  SimulatedNetwork(List<SimulatedNode> nodes, RaftRules rules, Trace trace, Random random)
      throws IOException {
    this.nodes = nodes;
    for (SimulatedNode node : nodes) {
      ServerSocket port = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
      ports.add(port);
      addresses.put(node.name(), "127.0.0.1:" + port.getLocalPort());
      Thread.startVirtualThread(() -> accept(port, node, rules, trace, random));
    }
  }

  private void accept(
      ServerSocket port, SimulatedNode node, RaftRules rules, Trace trace, Random random) {
    try {
      while (true) {
        var connection = new ProxyConnection(port.accept(), node, this, rules, trace, random);
        connections.add(connection);
        Thread.startVirtualThread(
            () -> {
              connection.run();
              connections.remove(connection);
            });
      }
    } catch (IOException e) {
      if (!port.isClosed()) {
        trace.fail("the proxy of " + node + " has failed: " + e);
      }
    }
  }

  /** Returns the addresses of the proxies, by the names of their nodes. */
  Map<String, String> addresses() {
    return addresses;
  }

  SimulatedNode node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  Link link(SimulatedNode from, SimulatedNode to) {
    return links.computeIfAbsent(List.of(from, to), _ -> new Link());
  }

  void reset(Predicate<ProxyConnection> which) {
    connections.stream().filter(which).forEach(ProxyConnection::reset);
  }

  void heal() {
    links.values().forEach(Link::heal);
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket port : ports) {
      port.close();
    }
    reset(_ -> true);
    heal();
  }
}
