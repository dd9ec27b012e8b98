package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.Shard;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that knows one endpoint of a store. With shards, the keys from m to p are in one. */
final class DirectRoutingTest {
  private final RealServer server = new RealServer();
  private final List<GrpcEndpoint> endpoints = new ArrayList<>();
  private int writes;

  @AfterEach
  void stop() throws InterruptedException {
    for (GrpcEndpoint endpoint : endpoints) {
      RealServer.stop(endpoint);
    }
    server.close();
  }

  private GrpcEndpoint open(RealServer of) throws IOException {
    endpoints.add(of.open());
    return endpoints.getLast();
  }

  /**
   * Gives the shard to nodes at these addresses. Only the last has the name of the test's server.
   */
  private void advertise(String... addresses) {
    List<Cluster.Member> members = new ArrayList<>();
    for (int i = 0; i < addresses.length; i++) {
      members.add(
          new Cluster.Member(
              "n" + (addresses.length - i),
              "",
              true,
              "follower",
              null,
              null,
              0,
              0,
              0,
              null,
              null,
              Map.of("grpc", addresses[i])));
    }
    server.cluster.members = members;
    server.shards.views =
        List.of(
            new Shards.View(
                1,
                new io.raftkv.domain.key.KeyRange(Key.of("m"), true, Key.of("p"), false),
                Shard.Stage.SERVING,
                0,
                0,
                0,
                0,
                null,
                members.stream().map(Cluster.Member::id).toList(),
                Shards.Detail.NONE));
    endpoints.forEach(GrpcEndpoint::tick);
  }

  private RaftKvClientBuilder client() throws IOException {
    return RaftKvClient.builder()
        .endpoints(RealServer.name(open(server)))
        .deadline(Duration.ofSeconds(30));
  }

  private boolean wasCalled(int port, String method) {
    return server.calls.stream()
        .anyMatch(call -> call.startsWith(port + " ") && call.endsWith(method));
  }

  private void writeUntil(RaftKvClient client, BooleanSupplier done) {
    long end = System.nanoTime() + Duration.ofSeconds(40).toNanos();
    do {
      assertTrue(System.nanoTime() < end, "not in time");
      assertEquals(++writes, client.put("m", "v").version());
    } while (!done.getAsBoolean());
  }

  @Test
  void callsGoToTheShardsNodeWhileItLives() throws Exception {
    GrpcEndpoint node = open(server);
    int port = node.address().getPort();
    advertise(RealServer.name(node));
    Set<String> intercepted = ConcurrentHashMap.newKeySet();
    try (RaftKvClient client =
        client().interceptors(new InterceptorsTest.Steps(intercepted::add)).build()) {
      writeUntil(client, () -> wasCalled(port, "Put"));
      assertTrue(intercepted.contains("Put"));
      assertFalse(intercepted.contains("Check"), "an interceptor may add credentials");
      assertFalse(client.delete("a").existed() || client.delete("p").existed());
      RealServer.stop(endpoints.removeFirst());
      writeUntil(client, () -> true);
      assertFalse(wasCalled(port, "Delete"), "keys outside the shard have no route");
    }
  }

  @Test
  void addressesThatLeadElsewhereGetNoCalls() throws Exception {
    try (RealServer other = new RealServer();
        ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      GrpcEndpoint node = open(server);
      advertise(
          "no address",
          "127.0.0.1:" + silent.getLocalPort(),
          RealServer.name(open(other)),
          RealServer.name(node));
      try (RaftKvClient client = client().build()) {
        writeUntil(
            client, () -> wasCalled(node.address().getPort(), "Put") && !other.calls.isEmpty());
        int before = writes;
        writeUntil(client, () -> writes > before + 20);
      }
      assertTrue(
          other.calls.stream().allMatch(call -> call.endsWith("Check")), other.calls::toString);
    }
  }

  @Test
  void nobodyAsksForRoutesWithoutShardsOrAgainstTheSettings() throws Exception {
    try (RaftKvClient client = client().build()) {
      writeUntil(client, () -> writes == 20);
    }
    advertise(RealServer.name(open(server)));
    try (RaftKvClient client = client().directRouting(false).build()) {
      writeUntil(client, () -> writes == 40);
    }
    assertTrue(
        server.calls.stream().allMatch(call -> call.endsWith("Put")), server.calls::toString);
  }
}
