package io.raftkv.system.harness;

import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.system.network.NodeNetwork;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Real server processes that form a cluster, or a single server, with checks that concern all of
 * them.
 */
public final class ClusterProcesses implements AutoCloseable {
  /**
   * The longest time until a node is ready, if it is started with others on a busy machine with two
   * cores.
   */
  public static final Duration START = Duration.ofSeconds(90);

  /** The longest time until all nodes agree after the last fault. */
  public static final Duration AGREEMENT = Duration.ofSeconds(30);

  /** The token of nodes beyond loopback, unless their flags choose the links. */
  public static final String TOKEN = "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P";

  private static final Duration BRIEFLY = Duration.ofSeconds(1);

  private final NodeNetwork network;
  private final Path folder;
  private final List<String> flags;
  private final @Nullable ClusterTls tls;
  private final String scheme;
  private final HttpClient http;
  private final List<ClusterNode> nodes = new ArrayList<>();
  private boolean inProcess;

  /**
   * Creates a cluster without nodes.
   *
   * @param network the network, which is closed with the cluster
   * @param folder the folder for the nodes' data and output
   * @param flags the flags of every node
   */
  public ClusterProcesses(NodeNetwork network, Path folder, String... flags) throws IOException {
    this(network, folder, null, flags);
  }

  /** Creates a cluster without nodes, with TLS unless {@code tls} is null. */
  ClusterProcesses(NodeNetwork network, Path folder, @Nullable ClusterTls tls, String... flags)
      throws IOException {
    this.tls = tls;
    scheme = tls == null ? "http" : "https";
    http = tls == null ? NodeClient.connections() : NodeClient.connections(tls.client());
    this.network = network;
    this.folder = Files.createDirectories(folder);
    // The tests call a node in a namespace from outside, like another machine.
    boolean mustOpen =
        network instanceof NetworkNamespaces
            && Stream.of(flags).noneMatch(flag -> flag.startsWith("--auth"));
    this.flags =
        Stream.concat(Stream.of(flags), mustOpen ? Stream.of("--auth.enabled=false") : Stream.of())
            .toList();
  }

  /** Sets whether the nodes that are added from now on run in the JVM of the tests. */
  void inProcess(boolean here) {
    inProcess = here;
  }

  /** Adds a node without starting it. The first node is called n1. */
  public ClusterNode add() throws IOException {
    return add("n" + (nodes.size() + 1));
  }

  /** Adds a node with this name without starting it. */
  public ClusterNode add(String name) throws IOException {
    ClusterNode node = new ClusterNode(name, network.addresses(), folder, http, scheme, inProcess);
    nodes.add(node);
    return node;
  }

  /** Adds this number of nodes, starts them together, and waits until all are ready. */
  public void form(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      add();
    }
    startAll();
  }

  /** Starts the added nodes together as a new cluster, and waits until all are ready. */
  public void startAll() throws IOException {
    for (ClusterNode node : nodes) {
      startAmong(node, nodes);
    }
    awaitReady(nodes);
  }

  /** Starts a node of a new cluster with these initial members, of which it is one. */
  public void startAmong(ClusterNode node, List<ClusterNode> initial) throws IOException {
    start(node, "--raft.initial-cluster=" + initialCluster(initial));
  }

  public static String initialCluster(List<ClusterNode> initial) {
    return initial.stream()
        .map(node -> node.name() + "=" + node.addresses().raftAddress())
        .collect(Collectors.joining(","));
  }

  /** Starts the first node of a new cluster, which others can join. */
  public void startFirst(ClusterNode node) throws IOException {
    start(node, "--raft.bootstrap=true");
  }

  /** Starts a node that joins through a member. */
  public void startJoining(ClusterNode node, ClusterNode member) throws IOException {
    start(node, "--raft.join-addr=" + scheme + "://" + member.addresses().httpAddress());
  }

  private void start(ClusterNode node, String how) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--raft.enabled=true",
                "--raft.node-id=" + node.name(),
                "--raft.raft-addr=" + node.addresses().raftAddress(),
                "--raft.raft-dir=" + node.folder().resolve("raft"),
                how));
    all.addAll(flags);
    if (tls != null) {
      all.addAll(tls.flags(node.name()));
    } else if (network instanceof NetworkNamespaces
        && flags.stream().noneMatch(flag -> flag.matches("--(raft.cluster-token|tls.peer-).*"))) {
      all.add("--raft.cluster-token=" + TOKEN);
    }
    node.start(all);
  }

  /** Starts a standalone server. */
  public void startAlone(ClusterNode node) throws IOException {
    node.start(flags);
  }

  /** Returns all nodes, in the order in which they were added. */
  public List<ClusterNode> nodes() {
    return List.copyOf(nodes);
  }

  public ClusterNode node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no node is named " + name));
  }

  /** Returns the nodes that run and are not paused. */
  public List<ClusterNode> up() {
    return nodes.stream().filter(ClusterNode::isUp).toList();
  }

  /** Returns all nodes except these. */
  public List<ClusterNode> without(ClusterNode... some) {
    return nodes.stream().filter(node -> !Arrays.asList(some).contains(node)).toList();
  }

  /** Returns the network with which nodes can be cut off from each other. */
  public NetworkNamespaces namespaces() {
    if (network instanceof NetworkNamespaces namespaces) {
      return namespaces;
    }
    throw new IllegalStateException("these nodes live on loopback");
  }

  /** Waits until all of these nodes are ready. */
  public void awaitReady(Collection<ClusterNode> these) {
    for (ClusterNode node : these) {
      Await.until(
          START,
          node + " is ready",
          () -> {
            if (!node.isRunning()) {
              throw new AssertionError(node + " has ended; it printed:\n" + node.logTail());
            }
            return node.client().get("/ready").status() == 200;
          });
    }
  }

  /** Waits until all nodes that are up agree on a leader, and returns it. */
  public ClusterNode awaitLeader() {
    return awaitLeader(up());
  }

  /** Waits until all of these nodes agree on a leader, and returns it. */
  public ClusterNode awaitLeader(Collection<ClusterNode> among) {
    return Await.value(AGREEMENT, "one leader of " + among, () -> leader(among));
  }

  private @Nullable ClusterNode leader(Collection<ClusterNode> among) throws IOException {
    TreeSet<String> named = new TreeSet<>();
    TreeSet<String> leading = new TreeSet<>();
    for (ClusterNode node : among) {
      NodeResponse response = node.client().get("/cluster/leadership");
      if (response.status() != 200 || !response.json().has("leader_id")) {
        return null;
      }
      named.add(response.json().text("leader_id"));
      if (response.json().flag("is_leader")) {
        leading.add(node.name());
      }
    }
    return named.size() == 1 && named.equals(leading) ? node(named.first()) : null;
  }

  /** Returns the node that claims to lead in the highest term, or null if no node does. */
  public @Nullable ClusterNode leaderNow() {
    ClusterNode leader = null;
    long highest = -1;
    for (ClusterNode node : up()) {
      try {
        Fields leadership = node.client().within(BRIEFLY).get("/cluster/leadership").json();
        if (leadership.flag("is_leader") && leadership.number("term") > highest) {
          highest = leadership.number("term");
          leader = node;
        }
      } catch (IOException silent) {
        // a node that does not respond does not lead
      }
    }
    return leader;
  }

  /**
   * Cuts a node off from all others.
   *
   * @param mute whether everything that the node sends is lost
   * @param deaf whether everything that is sent to the node is lost
   */
  public void isolate(ClusterNode node, boolean mute, boolean deaf, NetworkNamespaces.Loss loss)
      throws IOException {
    for (ClusterNode other : without(node)) {
      if (mute) {
        namespaces().cutOneWay(node.addresses().host(), other.addresses().host(), loss);
      }
      if (deaf) {
        namespaces().cutOneWay(other.addresses().host(), node.addresses().host(), loss);
      }
    }
  }

  /**
   * The properties that must be equal on all replicas with the same entries.
   *
   * @param stateHash the hash over keys, values, versions and deadlines
   */
  public record Content(long revision, long keyCount, String stateHash) {
    public static Content of(ClusterNode node) throws IOException {
      Fields statistics = node.client().get("/stats").json();
      return new Content(
          statistics.number("revision"),
          statistics.number("key_count"),
          statistics.text("state_hash"));
    }
  }

  /** Waits until these nodes have the same content. No client may write meanwhile. */
  public Content awaitSameContent(Collection<ClusterNode> these) {
    return awaitSameContent(these, AGREEMENT);
  }

  /** Waits for this time at most until these nodes have the same content. */
  public Content awaitSameContent(Collection<ClusterNode> these, Duration timeout) {
    List<Content> last = new ArrayList<>();
    try {
      return Await.value(
          timeout,
          "the same content of " + these,
          () -> {
            last.clear();
            for (ClusterNode node : these) {
              last.add(Content.of(node));
            }
            return last.stream().distinct().count() == 1 ? last.getFirst() : null;
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; they hold " + last, e);
    }
  }

  /** Returns the state of each node and the end of its log, for messages. */
  public String describe() {
    StringBuilder text = new StringBuilder();
    for (ClusterNode node : nodes) {
      text.append("\n=== ").append(node).append(' ').append(node.addresses().httpAddress());
      text.append(node.isPaused() ? " paused" : node.isRunning() ? " runs" : " does not run");
      if (node.isUp()) {
        for (String target :
            List.of("/ready", "/cluster/leadership", "/stats", ShardAdmin.SHARDS)) {
          text.append('\n').append(target).append(": ").append(shown(node, target));
        }
      }
      text.append('\n').append(node.logTail());
    }
    return text.toString();
  }

  private static String shown(ClusterNode node, String target) {
    try {
      return node.client().within(BRIEFLY).get(target).toString();
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Deletes the nodes' data and output. No node may run. */
  void delete() throws IOException {
    ClusterNode.delete(folder);
  }

  public Path folder() {
    return folder;
  }

  @Override
  public void close() throws IOException {
    try {
      for (ClusterNode node : nodes) {
        node.close();
      }
    } finally {
      http.shutdownNow();
      network.close();
    }
  }
}
