package io.raftkv.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.KeyRange;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RangeQuery;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.HaProxy;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.load.ContractClient;
import io.raftkv.system.load.GrpcContractClient;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Restarts and kills nodes while clients follow the API's contract. Some clients know the nodes,
 * and others use HAProxy.
 */
final class RollingRestartIT {
  /** The time until HAProxy notices a dead node: two checks, a second apart, on a busy machine. */
  private static final Duration DETECTION = Duration.ofSeconds(5);

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  private static ClusterProcesses cluster;
  private static HaProxy proxy;

  @BeforeAll
  static void form() throws IOException {
    Programs.require("haproxy", "haproxy");
    cluster = CLUSTERS.form(3, "--auth.enabled=false");
    proxy = HaProxy.start("haproxy.cfg", cluster.nodes());
    proxy.awaitAllUp();
  }

  @AfterAll
  static void end() {
    if (proxy != null) {
      proxy.close();
    }
  }

  private static ContractClient http(List<String> addresses, int first) {
    return new HttpContractClient(
        NodeClient.connections(),
        addresses.stream().map(address -> URI.create("http://" + address)).toList(),
        first);
  }

  @Test
  void noRequestFailsDuringARollingRestart() throws IOException {
    List<String> http = cluster.nodes().stream().map(n -> n.addresses().httpAddress()).toList();
    List<String> grpc = cluster.nodes().stream().map(n -> n.addresses().grpcAddress()).toList();
    List<String> httpProxy = List.of(proxy.addresses().httpAddress());
    List<String> grpcProxy = List.of(proxy.addresses().grpcAddress());
    SteadyLoad load = new SteadyLoad();
    try (load) {
      for (int i = 0; i < 3; i++) {
        load.add("http-" + i, http(http, i));
        load.add("grpc-" + i, GrpcContractClient.plain(RaftKvClient::builder, grpc, i));
      }
      load.add("java", GrpcContractClient.java(RaftKvClient::builder, grpc));
      load.add("proxied-http", http(httpProxy, 0));
      load.add("proxied-grpc", GrpcContractClient.plain(RaftKvClient::builder, grpcProxy, 0));
      load.awaitMore(10);
      for (ClusterNode node : cluster.nodes()) {
        long begun = System.nanoTime();
        assertEquals(0, node.stop());
        System.out.println(node + " stopped in " + Duration.ofNanos(System.nanoTime() - begun));
        load.awaitMore(10);
        node.restart();
        cluster.awaitReady(List.of(node));
        proxy.awaitState(node.name(), "UP", ClusterProcesses.AGREEMENT);
        load.awaitMore(10);
      }
    }
    System.out.println("a rolling restart under " + load);
    cluster.nodes().forEach(node -> assertEquals(List.of(), node.raisedAlarms()));
    assertEquals(List.of(), load.unknownWrites());
    assertEquals(List.of(), load.badReads());
  }

  /** Checks that only the outcome of writes that the leader had under way may be unknown. */
  @Test
  void noReadThroughHaproxyFailsWhenTheLeaderIsKilled() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    SteadyLoad load = new SteadyLoad();
    try (load) {
      for (int i = 0; i < 4; i++) {
        load.add("killed-" + i, http(List.of(proxy.addresses().httpAddress()), 0));
      }
      load.awaitMore(10);
      leader.kill();
      proxy.awaitState(leader.name(), "DOWN", DETECTION);
      load.awaitMore(10);
    }
    System.out.println("a leader killed under " + load + ", unknown: " + load.unknownWrites());
    assertEquals(List.of(), load.badReads());
    Map<String, String> stored;
    try (RaftKvClient client = RaftKvClient.connect(proxy.addresses().grpcAddress())) {
      stored =
          client.stream(RangeQuery.of(KeyRange.prefix("killed-")))
              .collect(Collectors.toMap(entry -> entry.key().utf8(), entry -> entry.utf8()));
    }
    load.written().forEach((key, value) -> assertEquals(value, stored.get(key), key));
    stored.forEach((key, value) -> assertEquals("of " + key, value));
    leader.restart();
    cluster.awaitReady(cluster.nodes());
    proxy.awaitAllUp();
  }

  /** Checks what also happens in an election that takes longer than two checks. */
  @Test
  void haproxyUsesALiveNodeWhileNoneIsReady() throws IOException {
    assertEquals(201, cluster.nodes().getLast().client().call("PUT", "/keys/kept", "x").status());
    cluster.awaitSameContent(cluster.nodes());
    List<ClusterNode> killed = cluster.nodes().subList(0, 2);
    for (ClusterNode node : killed) {
      node.kill();
    }
    for (ClusterNode node : cluster.nodes()) {
      proxy.awaitState(node.name(), "DOWN", ClusterProcesses.AGREEMENT);
    }
    NodeClient client =
        new NodeClient(
            NodeClient.connections(), URI.create("http://" + proxy.addresses().httpAddress()));
    assertEquals("x", client.get("/keys/kept?consistency=stale").body());
    for (ClusterNode node : killed) {
      node.restart();
    }
    cluster.awaitReady(cluster.nodes());
    proxy.awaitAllUp();
  }
}
