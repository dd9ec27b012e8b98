package io.raftkv.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;

/** The nodes of a local cluster. Each is a process of the distribution with its own folder. */
public final class LocalCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Pattern CONTENT =
      Pattern.compile("\"key_count\":(\\d+).*\"revision\":(\\d+),.*\"state_hash\":\"([0-9a-f]+)\"");

  private final Path folder;
  private final Map<String, String> environment;
  private final Map<String, String> raftAddresses = new HashMap<>();
  private final List<ServerProcess> launched = new ArrayList<>();
  private final List<Node> started = new ArrayList<>();

  /**
   * Creates a cluster without nodes.
   *
   * @param folder the folder of the data folders, which are named after their nodes
   */
  public LocalCluster(Path folder) {
    this(folder, Map.of());
  }

  /** Creates a cluster without nodes. Each node will get these additional environment variables. */
  LocalCluster(Path folder, Map<String, String> environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /** A running node. */
  public record Node(String name, ServerProcess process, URI uri, ServerClient client) {}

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
  String raftAddress(String name) {
    return raftAddresses.computeIfAbsent(name, _ -> "127.0.0.1:" + LoopbackPort.next());
  }

  /** Starts the node's process without waiting until the node serves. */
  ServerProcess launch(String name, String... flags) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--raft.enabled",
                "--raft.node-id=" + name,
                "--raft.raft-addr=" + raftAddress(name)));
    all.addAll(List.of(flags));
    ServerProcess process =
        ServerProcess.launch(dataFolder(name), environment, all.toArray(String[]::new));
    launched.add(process);
    return process;
  }

  /** Waits until the launched node serves. */
  Node await(String name, ServerProcess process) throws IOException {
    URI uri = process.awaitReady(TIMEOUT);
    Node node = new Node(name, process, uri, new ServerClient(uri));
    started.add(node);
    until("ready", node, () -> node.client().get("/ready").status() == 200);
    return node;
  }

  public Node start(String name, String... flags) throws IOException {
    return await(name, launch(name, flags));
  }

  /** A condition that becomes true after a while. */
  interface Condition {
    boolean holds() throws IOException;
  }

  private static void until(String what, Node node, Condition condition) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() > deadline) {
        Assertions.fail(
            node.name()
                + " is not "
                + what
                + ": "
                + node.client().get("/ready").text()
                + node.client().get("/cluster/leadership").text()
                + node.client().get("/stats").text()
                + node.process().out()
                + node.process().err());
      }
      node.process().runFor(Duration.ofMillis(50));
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
    for (ServerProcess process : launched) {
      process.close();
    }
  }
}
