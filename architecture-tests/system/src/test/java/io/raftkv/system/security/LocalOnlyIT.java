package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.TlsOptions;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.HaProxy;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.network.Loopback;
import io.raftkv.system.network.NetworkNamespaces;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Checks whom a server takes for a caller on its own machine, and what the others get. */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class LocalOnlyIT {
  private static final String BOTH_WAYS =
      "auth.enabled: true and an auth.jwt_secret, or open the node to everybody with auth.enabled:"
          + " false";
  private static final String RANGE = "{\"key\":\"YQ==\"}";
  private static final String LOGIN = "{\"username\":\"admin\",\"password\":\"admin\"}";

  @RegisterExtension final Clusters clusters = new Clusters();
  @TempDir Path folder;

  private static NodeClient at(String address) {
    return new NodeClient(NodeClient.connections(), URI.create("http://" + address));
  }

  private static void assertRefused(NodeResponse response) {
    assertEquals(403, response.status(), response::body);
    assertTrue(response.body().contains(BOTH_WAYS), response::body);
  }

  private static void assertFails(String text, Executable call) {
    String message = String.valueOf(assertThrows(RaftKvException.class, call).getMessage());
    assertTrue(message.contains(text), message);
  }

  @Test
  void anotherMachineGetsOnlyProbesUntilTheOwnerOpensTheNode() throws IOException {
    assumeTrue(NetworkNamespaces.unavailableReason().isEmpty(), "needs root and iproute2");
    ClusterProcesses cluster = clusters.open(NetworkNamespaces.open());
    ClusterNode node = cluster.add();
    node.serveEtcd();
    node.start(List.of());
    cluster.awaitReady(List.of(node));
    NodeClient etcd = at(node.etcdAddress());

    assertEquals(200, node.client().get("/health").status());
    assertEquals(200, etcd.get("/readyz").status());
    assertEquals("local_only", node.client().put("a", "1").code());
    for (String path : List.of("/keys/a", "/stats", "/metrics", "/admin/backup", "/ui", "/")) {
      assertRefused(node.client().get(path));
    }
    assertRefused(etcd.post("/v3/kv/range", RANGE));
    assertRefused(etcd.post("/v3/auth/status", "{}"));
    assertRefused(etcd.get("/metrics"));
    try (RaftKvClient client = RaftKvClient.connect(node.addresses().grpcAddress())) {
      assertFails(BOTH_WAYS, () -> client.get("a"));
    }

    assertEquals(0, node.stop());
    node.start(List.of("--auth.enabled=false"));
    cluster.awaitReady(List.of(node));
    assertEquals(201, node.client().put("a", "1").status());
    assertEquals(200, etcd.post("/v3/kv/range", RANGE).status());
  }

  @Test
  void aProxyAndAForeignHostNameAreNotThisMachine() throws IOException {
    Programs.require("haproxy", "haproxy");
    ClusterProcesses cluster = clusters.open(new Loopback());
    ClusterNode node = cluster.add();
    node.serveEtcd();
    node.start(List.of("--server.cors-origins=http://localhost:3000"));
    cluster.awaitReady(List.of(node));

    assertEquals(201, node.client().put("a", "1", "Origin", "http://localhost:3000").status());
    String http = node.addresses().httpAddress();
    assertEquals("200", status(http, "GET /keys/a HTTP/1.0\r\nHost: localhost"));
    assertEquals("403", status(http, "GET /keys/a HTTP/1.1\r\nHost: page.example"));
    assertEquals("200", status(node.etcdAddress(), "GET /version HTTP/1.1\r\nHost: localhost"));
    assertEquals("403", status(node.etcdAddress(), "GET /version HTTP/1.1\r\nHost: page.example"));
    try (HaProxy proxy = HaProxy.start("haproxy.cfg", List.of(node, node, node));
        RaftKvClient client = RaftKvClient.connect(proxy.addresses().grpcAddress())) {
      proxy.awaitAllUp();
      assertRefused(at(proxy.addresses().httpAddress()).read("a"));
      assertFails(BOTH_WAYS, () -> client.get("a"));
    }
  }

  private static String status(String address, String head) throws IOException {
    URI uri = URI.create("http://" + address);
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      socket.getOutputStream().write((head + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII)
          .substring(9);
    }
  }

  @Test
  void theDefaultPasswordFailsThroughAProxyThatPassesTlsThrough() throws IOException {
    Programs.require("haproxy", "haproxy");
    ClusterTls tls = new ClusterTls(folder);
    ClusterProcesses cluster = clusters.open(new Loopback(), tls);
    ClusterNode node = cluster.add();
    List<String> flags = new ArrayList<>(tls.flags(node.name()));
    flags.addAll(List.of("--auth", "--auth-jwt-secret=your-secret-key", "--auth.bcrypt-cost=4"));
    node.start(flags);
    cluster.awaitReady(List.of(node));

    try (HaProxy proxy = HaProxy.start("haproxy-tls.cfg", List.of(node, node, node));
        RaftKvClient direct = asAdmin(tls, node.addresses().grpcAddress());
        RaftKvClient proxied = asAdmin(tls, proxy.addresses().grpcAddress())) {
      proxy.awaitAllUp();
      assertTrue(direct.get("a").isEmpty());
      String token = node.client().post("/auth/login", LOGIN).json().text("token");
      NodeClient through =
          new NodeClient(
              NodeClient.connections(tls.client()),
              URI.create("https://" + proxy.addresses().httpAddress()));
      assertEquals(401, through.post("/auth/login", LOGIN).status());
      assertEquals(401, through.with("Authorization", "Bearer " + token).read("a").status());
      assertFails("password", () -> proxied.get("a"));
    }
  }

  private static RaftKvClient asAdmin(ClusterTls tls, String address) {
    return RaftKvClient.builder()
        .endpoints(address)
        .tls(TlsOptions.trusting(tls.cas()))
        .login("admin", "admin")
        .build();
  }
}
