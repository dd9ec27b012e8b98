package io.raftkv.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a local cluster, each with its own folder. They are processes of the distribution,
 * or run in the JVM of the tests.
 */
public final class LocalCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Pattern CONTENT =
      Pattern.compile("\"key_count\":(\\d+).*\"revision\":(\\d+),.*\"state_hash\":\"([0-9a-f]+)\"");

  private final Path folder;
  private final @Nullable Map<String, String> environment;
  private final Map<String, String> raftAddresses = new HashMap<>();
  private final List<ServerProcess> processes = new ArrayList<>();
  private final List<InProcessServer> servers = new ArrayList<>();
  private final List<Node> started = new ArrayList<>();

  private LocalCluster(Path folder, @Nullable Map<String, String> environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /** Creates a cluster without nodes. Each will be a process with these additional variables. */
  public static LocalCluster ofProcesses(Path folder, Map<String, String> environment) {
    return new LocalCluster(folder, environment);
  }

  /** Creates a cluster without nodes. Each will run in the JVM of the tests. */
  public static LocalCluster inProcess(Path folder) {
    return new LocalCluster(folder, null);
  }

  /** A running node. It has either a process, or a server in this JVM. */
  public record Node(
      String name,
      @Nullable ServerProcess ownProcess,
      @Nullable InProcessServer server,
      URI uri,
      ServerClient client) {
    public ServerProcess process() {
      return Objects.requireNonNull(ownProcess, "the node runs in this JVM");
    }

    /** Stops a node in this JVM as SIGTERM does. */
    void stop() {
      Objects.requireNonNull(server, "the node is a process").stop();
    }
  }

  /** A store's content. The hash covers keys, values, versions, revisions and deadlines. */
  record Content(long keys, long revision, String hash) {
    /** Returns a node's content, which includes all writes acknowledged before by any node. */
    static Content of(ServerClient client) throws IOException {
      assertEquals(404, client.get("/keys/nobody-writes-this").status());
      String stats = client.get("/stats").text();
      Matcher matcher = CONTENT.matcher(stats);
      if (!matcher.find()) {
        throw new IllegalStateException(stats);
      }
      return new Content(
          Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)), matcher.group(3));
    }

    /** Checks that a restored store has this content at a much later revision, and returns it. */
    Content restored(ServerClient client) throws IOException {
      Content now = of(client);
      assertEquals(new Content(keys, now.revision, hash), now);
      assertTrue(now.revision > revision + 1_000_000, now::toString);
      return now;
    }
  }

  Path dataFolder(String name) {
    return folder.resolve(name);
  }

  /** Returns the node's address for other nodes. A restart does not change it. */
  private String raftAddress(String name) {
    return raftAddresses.computeIfAbsent(name, _ -> "127.0.0.1:" + LoopbackPort.next());
  }

  /** Starts a node. The result waits until the node is ready. */
  private Supplier<Node> launch(String name, List<String> flags) throws IOException {
    String[] all =
        Stream.concat(
                Stream.of(
                    "--raft.enabled",
                    "--raft.node-id=" + name,
                    "--raft.raft-addr=" + raftAddress(name)),
                flags.stream())
            .toArray(String[]::new);
    if (environment == null) {
      InProcessServer server = InProcessServer.start(dataFolder(name), all);
      servers.add(server);
      return () -> ready(name, null, server, server.awaitReady());
    }
    ServerProcess process = ServerProcess.launch(dataFolder(name), environment, all);
    processes.add(process);
    return () -> ready(name, process, null, process.awaitReady(TIMEOUT));
  }

  private Node ready(
      String name, @Nullable ServerProcess process, @Nullable InProcessServer server, URI uri) {
    Node node = new Node(name, process, server, uri, new ServerClient(uri));
    started.add(node);
    until("ready", node, () -> node.client().get("/ready").status() == 200);
    return node;
  }

  /** Starts a node, and waits until it is ready. */
  public Node start(String name, String... flags) throws IOException {
    return launch(name, List.of(flags)).get();
  }

  /** Starts the initial members of a cluster, and waits until all are ready. */
  public Node[] startTogether(List<String> names, String... flags) throws IOException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add(
        names.stream()
            .map(name -> name + "=" + raftAddress(name))
            .collect(Collectors.joining(",", "--raft.initial-cluster=", "")));
    List<Supplier<Node>> launched = new ArrayList<>();
    for (String name : names) {
      launched.add(launch(name, all));
    }
    return launched.stream().map(Supplier::get).toArray(Node[]::new);
  }

  private static void until(String what, Node node, Await.Condition condition) {
    try {
      Await.until(TIMEOUT, node.name() + " is " + what, condition);
    } catch (AssertionError late) {
      ServerProcess process = node.ownProcess();
      String log = process == null ? "see " + InProcessServer.LOG : process.out() + process.err();
      throw new AssertionError(late.getMessage() + "; " + log, late);
    }
  }

  /** Waits until all the nodes have this content. */
  static void awaitContent(Content expected, Node... nodes) throws IOException {
    for (Node node : nodes) {
      until("at " + expected, node, () -> Content.of(node.client()).equals(expected));
      assertEquals(expected, Content.of(node.client()));
    }
  }

  @Override
  public void close() throws IOException {
    for (Node node : started) {
      node.client().close();
    }
    servers.forEach(InProcessServer::close);
    for (ServerProcess process : processes) {
      process.close();
    }
  }
}
