package io.raftkv.system.operations;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A standalone server or a cluster, with its settings and the target of its backups. */
final class Site {
  /** The longest time of any wait. */
  static final Duration TIMEOUT =
      Duration.ofSeconds(Long.getLong("raftkv.operations.timeout", 240));

  static final String PASSWORD = "password-of-the-admin";

  private final Deployment deployment;
  private final String name;
  private final List<ClusterNode> nodes = new CopyOnWriteArrayList<>(); // AlarmWatch reads it
  private final Path backups;
  private boolean isCluster;
  private int added;

  Site(Deployment deployment, String name, int members) throws IOException {
    this.deployment = deployment;
    this.name = name;
    backups = Files.createDirectory(deployment.newPath(name + "-backups"));
    add();
    growTo(members);
  }

  /** Adds a node without starting it. */
  ClusterNode add() throws IOException {
    ClusterNode node = deployment.newNode(name + ++added);
    nodes.add(node);
    return node;
  }

  void remove(ClusterNode node) {
    nodes.remove(node);
  }

  /** Makes the site a cluster of this size from its next start on, unless the size is 0. */
  void growTo(int members) throws IOException {
    isCluster = members > 0;
    while (nodes.size() < members) {
      add();
    }
  }

  List<ClusterNode> nodes() {
    return List.copyOf(nodes);
  }

  boolean isCluster() {
    return isCluster;
  }

  Path backups() {
    return backups;
  }

  String urls() {
    return nodes.stream()
        .map(node -> "http://" + node.addresses().httpAddress())
        .collect(Collectors.joining(","));
  }

  /** Returns a node's usual flags, without those that begin with one of the given texts. */
  List<String> flags(ClusterNode node, String... omitted) {
    Features features = deployment.features();
    List<String> flags = new ArrayList<>();
    flags.add("--wal.segment-size=1048576");
    flags.add("--storage.disk-quota-bytes=128000000");
    flags.add("--storage.history-bytes=250000"); // so that a few writes fill a block
    flags.add("--backup.to=" + backups);
    flags.add("--backup.continuous=true");
    flags.addAll(deployment.keyFlags());
    if (isCluster) {
      flags.add("--raft.enabled=true");
      flags.add("--raft.node-id=" + node.name());
      flags.add("--raft.raft-addr=" + node.addresses().raftAddress());

      flags.add("--raft.cluster-token=q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P-" + name);
      flags.add("--raft.initial-cluster=" + ClusterProcesses.initialCluster(nodes));
    }
    if (nodes.size() > 1) {
      flags.add("--raft.join-addr=" + urls());
    } else if (isCluster) {
      flags.add("--raft.election-timeout=1s"); // a sole member then starts sooner
    }
    if (features.auth()) {
      flags.add("--auth.enabled=true");
      flags.add("--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o");
      flags.add("--auth.admin-key=" + deployment.apiKey());
      flags.add("--auth.admin-password=" + PASSWORD);
    }
    if (deployment.hasStandby()) {
      Site other = equals(deployment.primary()) ? deployment.standby() : deployment.primary();
      flags.add("--standby.peer=" + other.urls());
      if (features.auth()) {
        flags.add("--standby.api-key=" + deployment.apiKey());
      }
      if (features.standby() == Features.Standby.BUCKET) {
        flags.add("--standby.from=" + other.backups);
      }
    }
    flags.removeIf(flag -> Stream.of(omitted).anyMatch(flag::startsWith));
    return flags;
  }

  /** Starts the nodes that do not run. They start together, since each may wait for the others. */
  void launch(String... omitted) {
    nodes.stream()
        .filter(node -> !node.isRunning())
        .map(node -> Deployment.inBackground(() -> node.start(flags(node, omitted))))
        .toList()
        .forEach(start -> start.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
  }

  /** Starts the nodes that do not run, and waits until all are ready. */
  void start(String... omitted) {
    launch(omitted);
    nodes.forEach(node -> call(node, "GET", "/ready", ""));
  }

  void stop() throws IOException {
    for (ClusterNode node : running()) {
      node.stop();
    }
  }

  void kill() throws IOException {
    for (ClusterNode node : running()) {
      node.kill();
    }
  }

  /** Kills the nodes, and empties their folders. */
  void wipe() throws IOException {
    kill();
    for (ClusterNode node : nodes) {
      deployment.moveAside(node.folder());
    }
  }

  /** Empties the target of a new store if a standby reads it. Otherwise the stores share it. */
  void renewTarget() throws IOException {
    if (deployment.features().standby() == Features.Standby.BUCKET) {
      deployment.moveAside(backups);
    }
  }

  /** Restarts a rolled-back site with an empty target, since the old one may have two histories. */
  void restartWithNewTarget() throws IOException {
    stop();
    deployment.moveAside(backups);
    start();
  }

  List<ClusterNode> running() {
    return nodes.stream().filter(ClusterNode::isRunning).toList();
  }

  ClusterNode leader() {
    return isCluster ? deployment.processes().awaitLeader(running()) : nodes.getFirst();
  }

  boolean hasShards() throws IOException {
    return isCluster && call("GET", ShardAdmin.SHARDS, "").body().contains("\"serving\"");
  }

  NodeResponse call(String method, String target, String body, String... headers) {
    return call(running().getFirst(), method, target, body, headers);
  }

  /** Repeats a request until it succeeds. */
  static NodeResponse call(
      ClusterNode node, String method, String target, String body, String... headers) {
    return Await.value(
        TIMEOUT,
        method + " " + target + " at " + node,
        () -> successful(node.client().within(TIMEOUT).call(method, target, body, headers)));
  }

  static NodeResponse successful(NodeResponse response) throws IOException {
    if (response.status() >= 300) {
      throw new IOException(response.toString());
    }
    return response;
  }

  /** Returns the line of a node's metrics with this series. */
  static String metric(ClusterNode node, String series) {
    Await.pass(Duration.ofMillis(500)); // callers poll, and a scrape is expensive
    return call(node, "GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith(series))
        .collect(Collectors.joining());
  }
}
