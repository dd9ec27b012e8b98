package io.raftkv.system.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.TlsOptions;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.HaProxy;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.load.GrpcContractClient;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import io.raftkv.system.load.SteadyWriter;
import io.raftkv.system.network.Loopback;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes that accept only TLS. Each test begins with healthy nodes. */
final class TlsClusterIT {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final Pattern RENEWED = Pattern.compile("TLS uses the new files");

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  @TempDir static Path folder;
  private static ClusterTls tls;
  private static ClusterProcesses cluster;

  @BeforeAll
  static void form() throws IOException {
    tls = new ClusterTls(folder);
    // The nodes are open to the clients of a proxy.
    cluster =
        CLUSTERS.open(new Loopback(), tls, "--raft.election-timeout=1s", "--auth.enabled=false");
    cluster.form(3);
  }

  @BeforeEach
  void awaitHealthyNodes() throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      if (!node.isRunning()) {
        node.restart();
      }
    }
    cluster.awaitReady(cluster.nodes());
    cluster.awaitLeader();
  }

  @Test
  void servesClientsAndSurvivesTheLossOfTheLeader() throws IOException {
    ClusterNode first = cluster.nodes().getFirst();
    assertEquals(201, first.client().put("served", "x").status());
    for (ClusterNode node : cluster.nodes()) {
      assertEquals("x", node.client().read("served").body());
      assertFalse(node.logOfLastStart().contains("no TLS"), node.logTail());
    }
    ClusterNode leader = cluster.awaitLeader();
    leader.kill();
    List<ClusterNode> left = cluster.without(leader);
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a write without the leader",
        () -> left.getFirst().client().put("without", "y").status() == 201);
    assertEquals("y", left.getLast().client().read("without").body());
    leader.restart();
    cluster.awaitReady(cluster.nodes());
    assertEquals("y", leader.client().read("without").body());
  }

  /** Restarts a node behind HAProxy, which cannot read the connections. No request may fail. */
  @Test
  void servesClientsThroughHaproxy() throws IOException {
    Programs.require("haproxy", "haproxy");
    List<ClusterNode> three = cluster.nodes().subList(0, 3);
    ClusterNode first = three.getFirst();
    SteadyLoad load = new SteadyLoad();
    try (HaProxy proxy = HaProxy.start("haproxy-tls.cfg", three);
        load) {
      proxy.awaitAllUp();
      URI address = URI.create("https://" + proxy.addresses().httpAddress());
      for (int i = 0; i < 2; i++) {
        load.add(
            "through-http-" + i,
            new HttpContractClient(NodeClient.connections(tls.client()), List.of(address), 0));
        load.add(
            "through-grpc-" + i,
            GrpcContractClient.plain(
                () -> RaftKvClient.builder().tls(TlsOptions.trusting(tls.cas())),
                List.of(proxy.addresses().grpcAddress()),
                0));
      }
      load.awaitMore(10);
      String lead = "{\"target_node_id\":\"" + first + "\"}";
      assertEquals(200, first.client().post("/cluster/leadership/transfer", lead).status());
      assertEquals(0, first.stop());
      load.awaitMore(10);
      first.restart();
      cluster.awaitReady(List.of(first));
      proxy.awaitAllUp();
      load.awaitMore(10);
    }
    assertEquals(List.of(), load.unknownWrites());
    assertEquals(List.of(), load.badReads());
  }

  @Test
  void aNodeJoinsOverHttps() throws IOException {
    ClusterNode member = cluster.nodes().getFirst();
    assertEquals(201, member.client().put("joined", "x").status());
    ClusterNode joining = cluster.add("n4");
    cluster.startJoining(joining, member);
    cluster.awaitReady(List.of(joining));
    assertEquals("x", joining.client().read("joined").body());
  }

  @Test
  void refusesUnencryptedConnections() throws IOException {
    ClusterNode node = cluster.nodes().getFirst();
    int http = node.addresses().httpPort();
    int raft = node.addresses().raftPort();
    String response = plain(http, "GET /health HTTP/1.1\r\nHost: t\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 400 "), response);
    // A node would get a greeting. This caller gets nothing, or an alert of TLS.
    String greeting = plain(raft, "RKVLINK1 and no handshake");
    assertTrue(greeting.isEmpty() || greeting.charAt(0) == 21, greeting);
  }

  private static String plain(int port, String text) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(text.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (SocketException reset) {
      return "";
    }
  }

  @Test
  void acceptsOnlyCertificatesOfNodesAsPeers() throws IOException {
    ClusterNode node = cluster.nodes().getFirst();
    TestCa present = tls.present();
    TestCa stranger = TestCa.named("stranger");
    peer(node, present.issue(CertificateSpec.node("n9")));
    for (TestIdentity identity :
        List.of(
            present.issue(CertificateSpec.client("admin")),
            present.issue(CertificateSpec.server()),
            stranger.issue(CertificateSpec.node("n1")))) {
      assertThrows(IOException.class, () -> peer(node, identity), identity::toString);
    }
    assertThrows(IOException.class, () -> peer(node, null));
    assertTrue(node.log().contains("refused a caller at the peers' port"), node.logTail());
  }

  @Test
  void aRevokedNodeGetsNoMoreDataUntilItHasAnotherCertificate(@TempDir Path other)
      throws IOException {
    ClusterTls files = new ClusterTls(other);
    TestIdentity leaked = files.renew("n3", files.first);
    Path list = Files.writeString(other.resolve("crl.pem"), files.first.revocationList());
    ClusterProcesses three = CLUSTERS.open(new Loopback(), files, "--tls.peer-crl-file=" + list);
    three.form(3);
    ClusterNode revoked = three.nodes().getLast();
    NodeClient sound = three.nodes().getFirst().client();

    Files.writeString(list, files.first.revocationList(leaked));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the revoked node is cut off",
        () -> revoked.client().get("/ready").status() == 503);
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a write without that node",
        () -> sound.put("later", "x").status() / 100 == 2);
    assertNotEquals(200, revoked.client().get("/keys/later?consistency=stale").status());

    files.renew("n3", files.first);
    three.awaitReady(three.nodes());
    assertEquals("x", revoked.client().read("later").body());
    for (ClusterNode node : three.nodes()) {
      node.kill();
    }
  }

  /** Returns the CA of the certificate that clients see on a new connection. */
  private static String issuer(ClusterNode node) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            tls.client()
                .getSocketFactory()
                .createSocket(node.addresses().host(), node.addresses().httpPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.startHandshake();
      return ((java.security.cert.X509Certificate) socket.getSession().getPeerCertificates()[0])
          .getIssuerX500Principal()
          .getName();
    }
  }

  /** Connects to the port for peers, and returns the CA of the node's certificate. */
  private static Principal peer(ClusterNode node, @Nullable TestIdentity as) throws IOException {
    SSLContext context = TestCa.contextTrusting(as, tls.first, tls.second);
    String host = node.addresses().host();
    int port = node.addresses().raftPort();
    try (Socket plain = new Socket(InetAddress.getAllByName(host)[0], port)) {
      plain.setSoTimeout(TIMEOUT_MILLIS);
      plain.getOutputStream().write("RKVLINK1".getBytes(StandardCharsets.US_ASCII));
      SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, false);
      if (socket.getInputStream().read() < 0) {
        throw new IOException("closed before anything was said");
      }
      return ((java.security.cert.X509Certificate) socket.getSession().getPeerCertificates()[0])
          .getIssuerX500Principal();
    }
  }

  /** Adds the new CA, then replaces the certificates, and then removes the old CA. */
  @Test
  void replacesTheAuthorityUnderLoad() throws IOException {
    List<ClusterNode> nodes = cluster.nodes();
    try (SteadyWriter writer = new SteadyWriter("renewed-", nodes)) {
      writer.awaitAcknowledged(30);
      change(nodes, () -> tls.trust(tls.first, tls.second));
      change(
          nodes,
          () -> {
            for (ClusterNode node : nodes) {
              tls.renew(node.name(), tls.second);
            }
          });
      for (ClusterNode node : nodes) {
        assertEquals("CN=second", issuer(node));
      }
      change(nodes, () -> tls.trust(tls.second));
      writer.awaitAcknowledged(30);
      writer.verifyNoneFailed();
      ClusterNode any = nodes.getFirst();
      assertEquals("CN=second", peer(any, tls.second.issue(CertificateSpec.node("x"))).getName());
      assertThrows(IOException.class, () -> peer(any, tls.first.issue(CertificateSpec.node("x"))));
      // Checks new connections of both kinds: between nodes, and from clients.
      ClusterNode follower = cluster.without(cluster.awaitLeader()).getFirst();
      follower.kill();
      follower.restart();
      cluster.awaitReady(List.of(follower));
      try (HttpClient fresh = NodeClient.connections(tls.second.context(null))) {
        NodeClient client =
            new NodeClient(
                fresh, java.net.URI.create("https://" + follower.addresses().httpAddress()));
        assertEquals(201, client.put("fresh", "x").status());
      }
      writer.verifyAt(follower);
    }
    cluster.awaitSameContent(nodes);
  }

  /** A change of the TLS files. */
  private interface Change {
    void make() throws IOException;
  }

  /** Makes the change, and waits until all nodes use it. */
  private static void change(List<ClusterNode> nodes, Change change) throws IOException {
    List<Long> before = nodes.stream().map(TlsClusterIT::timesRenewed).toList();
    change.make();
    for (int i = 0; i < nodes.size(); i++) {
      ClusterNode node = nodes.get(i);
      long known = before.get(i);
      Await.until(
          Duration.ofSeconds(20), node + " uses the new files", () -> timesRenewed(node) > known);
    }
  }

  private static long timesRenewed(ClusterNode node) {
    return RENEWED.matcher(node.log()).results().count();
  }
}
