package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.TlsOptions;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.load.ContractClient;
import io.raftkv.system.load.GrpcContractClient;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import io.raftkv.system.monitoring.Exposition;
import io.raftkv.system.monitoring.SeriesTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Switches TLS and access control on as the manual says, while clients write and read. */
final class RollingSecurityIT {
  private static final String KEY = "rftkv_of-the-test-of-the-switch";
  private static final String ACCEPTED = "raftkv_plain_connections_accepted_total";

  @RegisterExtension final Clusters clusters = new Clusters();

  @SuppressWarnings("NullAway.Init") // the test forms it, with its token
  private ClusterProcesses cluster;

  private ClusterTls tls;
  private HttpClient secure;

  @BeforeEach
  void certify(@TempDir Path folder) throws IOException {
    tls = new ClusterTls(folder);
    secure = NodeClient.connections(tls.client());
  }

  @AfterEach
  void disconnect() {
    secure.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ClusterProcesses.TOKEN})
  void noRequestFails(String token) throws IOException {
    cluster = clusters.form(3, "--raft.cluster-token=" + token);
    List<String> grpc =
        cluster.nodes().stream().map(node -> node.addresses().grpcAddress()).toList();
    // The keys of the clients over HTTP are in a shard, the others in the first group.
    var _ = new ShardAdmin(cluster.awaitLeader()).split("http-");
    SteadyLoad before = new SteadyLoad();
    SteadyLoad after = new SteadyLoad();
    try (after) {
      try (before) {
        before.add("http-plain", new HttpContractClient(NodeClient.connections(), urls("http"), 0));
        before.add("grpc-plain", warm(RaftKvClient::builder, grpc));
        restartAll(before, true);
        assertEquals(
            token.isEmpty(),
            sum(ACCEPTED, "port", "peer") > 0,
            "nodes that had not switched yet called without TLS, unless they had a token");
        assertTrue(sum("raftkv_plain_connections", "port", "http") > 0);
        assertTrue(sum("raftkv_plain_connections", "port", "grpc") > 0);
        assertTrue(sum("raftkv_auth_attempts_total", "method", "none", "outcome", "success") > 0);
        after.add(
            "http-tls",
            new HttpContractClient(
                NodeClient.connections(tls.client()), urls("https"), 0, "X-API-Key", KEY));
        after.add(
            "grpc-tls",
            warm(
                () -> RaftKvClient.builder().tls(TlsOptions.trusting(tls.cas())).apiKey(KEY),
                grpc));
      }
      Await.until(
          ClusterProcesses.AGREEMENT,
          "the end of the plain connections",
          () ->
              sum("raftkv_plain_connections", "port", "grpc") == 0
                  && sum("raftkv_plain_connections", "port", "peer") == 0);
      for (SeriesTable.Row row : SeriesTable.read().rows(SeriesTable.Where.PLAIN_ALLOWED)) {
        assertEquals(row.type(), metrics(cluster.nodes().getFirst()).types().get(row.name()));
      }
      restartAll(after, false);
    }
    for (ClusterNode node : cluster.nodes()) {
      assertEquals(400, node.client().with("X-API-Key", KEY).read("http-plain-0").status());
      assertEquals(401, overTls(node).read("http-plain-0").status());
      assertEquals("of http-plain-0", asAdmin(node).read("http-plain-0").body());
      assertFalse(node.logOfLastStart().contains("without TLS"), node.logTail());
    }
    assertEquals(
        List.of(),
        Stream.of(
                before.unknownWrites(), before.badReads(), after.unknownWrites(), after.badReads())
            .flatMap(List::stream)
            .toList());
  }

  /** Restarts all nodes. In the first round the leader is last, so a follower creates the admin. */
  private void restartAll(SteadyLoad load, boolean allowsOldClients) throws IOException {
    ClusterNode last = allowsOldClients ? cluster.awaitLeader() : cluster.nodes().getFirst();
    List<ClusterNode> order = new ArrayList<>(cluster.without(last));
    order.add(last);
    for (ClusterNode node : order) {
      load.awaitMore(5);
      List<String> flags = new ArrayList<>(node.flags());
      if (allowsOldClients) {
        flags.addAll(tls.flags(node.name()));
        flags.addAll(
            List.of(
                "--auth.enabled",
                "--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o",
                "--auth.admin-key=" + KEY,
                "--auth.allow-anonymous",
                "--tls.allow-plain"));
      } else {
        flags.removeIf(flag -> flag.contains(".allow-"));
      }
      assertEquals(0, node.stop());
      node.start(flags);
      Await.until(
          ClusterProcesses.START,
          node + " is ready",
          () -> overTls(node).get("/ready").status() == 200);
      assertEquals(allowsOldClients, node.logOfLastStart().contains("tls.allow_plain is set"));
    }
    load.awaitMore(5);
  }

  /**
   * Returns a Java client. On a busy machine, loading its classes may outlast a call's deadline.
   */
  private static ContractClient warm(Supplier<RaftKvClientBuilder> settings, List<String> servers) {
    try (RaftKvClient first =
        settings.get().endpoints(servers).deadline(ClusterProcesses.START).build()) {
      var _ = first.put("warm", "x");
    }
    return GrpcContractClient.java(settings, servers);
  }

  private List<URI> urls(String scheme) {
    return cluster.nodes().stream()
        .map(node -> URI.create(scheme + "://" + node.addresses().httpAddress()))
        .toList();
  }

  private NodeClient overTls(ClusterNode node) {
    return new NodeClient(secure, URI.create("https://" + node.addresses().httpAddress()));
  }

  private NodeClient asAdmin(ClusterNode node) {
    return overTls(node).with("X-API-Key", KEY);
  }

  private Exposition metrics(ClusterNode node) throws IOException {
    return Exposition.of(asAdmin(node).get("/metrics").body());
  }

  private double sum(String series, String... labels) throws IOException {
    double sum = 0;
    for (ClusterNode node : cluster.nodes()) {
      sum += metrics(node).sum(series, labels);
    }
    return sum;
  }
}
