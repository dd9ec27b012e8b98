package io.raftkv.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import io.raftkv.system.network.Loopback;
import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.system.network.NodeNetwork.NodeAddresses;
import io.raftkv.testkit.tls.CertificateSpec;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Upgrades clusters of 1.3.0 with each kind of link between their nodes, by the manual's steps. A
 * client writes and reads meanwhile, and none of its requests may fail.
 */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
@Timeout(value = 30, unit = TimeUnit.MINUTES) // may include the build
final class LinksUpgradeIT {
  private static final String RELEASE = "6272aeb25";
  private static final String ELECTIONS = "--raft.election-timeout=1s";
  private static final String TOKEN = "--raft.cluster-token=" + ClusterProcesses.TOKEN;
  private static final String ALLOW_PLAIN = "--tls.peer-allow-plain=true";
  private static final String AUTO = "--tls.peer-enabled=auto";

  private static final String NO_PLAIN_LINKS =
      "(?s).*\nraftkv_plain_connections\\{[^}]*port=\"peer\"[^}]*} 0(\\.0)?\n.*";

  @RegisterExtension final Clusters clusters = new Clusters();
  private final SteadyLoad load = new SteadyLoad();

  @Test
  void anOpenClusterStaysOpenOnlyIfItSaysSo() throws Exception {
    ClusterProcesses cluster = clusters.open(NetworkNamespaces.open(), ELECTIONS, AUTO);
    try (load) {
      begin(cluster, NodeClient.connections(), "http");
      ToolRun advice = doctor(cluster.nodes().getFirst());
      assertTrue(advice.out().contains("tls.peer_enabled=false"), advice::toString);
      assertTrue(advice.out().contains("auth.enabled"), "the other checks have run, too");
      restartAll(cluster, AUTO, "--tls.peer-enabled=false");
    }
    verify(cluster);
  }

  @Test
  void aClusterWithATokenEncryptsItsLinksInTwoRounds() throws Exception {
    ClusterProcesses cluster = clusters.open(new Loopback(), ELECTIONS, TOKEN);
    try (load) {
      begin(cluster, NodeClient.connections(), "http");
      ToolRun advice = doctor(cluster.nodes().getFirst());
      assertTrue(
          advice.out().matches("(?s).*fail +peer n2: [^\n]*1.3.0[^\n]*\n[^\n]*allow_plain=true.*"),
          advice::toString);
      restartAll(cluster, "", ALLOW_PLAIN);
      for (ClusterNode node : cluster.nodes()) {
        Await.until(
            ClusterProcesses.AGREEMENT,
            node + " has no plain link",
            () -> node.client().get("/metrics").body().matches(NO_PLAIN_LINKS));
      }
      restartAll(cluster, ALLOW_PLAIN);
    }
    verify(cluster);
    for (ClusterNode node : cluster.nodes()) {
      assertFalse(node.logOfLastStart().contains("without TLS"), node.logTail());
    }
    ToolRun advice = doctor(cluster.nodes().getFirst());
    assertTrue(advice.out().contains("answers over TLS"), advice::toString);
  }

  /** The short token only guarded joins, so each upgraded node can have the new one at once. */
  @Test
  void aClusterWithCertificatesOnlyReplacesAGuessableToken(@TempDir Path folder) throws Exception {
    ClusterTls tls = new ClusterTls(folder);
    String guessable = "--raft.cluster-token=only-for-nodes";
    ClusterProcesses cluster =
        clusters.open(new Loopback(), tls, ELECTIONS, "--tls.enable-mtls", guessable);
    try (load) {
      begin(cluster, NodeClient.connections(tls.client()), "https");
      ToolRun advice = doctor(cluster.nodes().getFirst());
      assertTrue(advice.out().contains("give each upgraded node the new token"), advice::toString);
      restartAll(cluster, guessable, TOKEN);
    }
    verify(cluster);
    assertTrue(greets(cluster, tls, CertificateSpec.node("n4")));
    assertFalse(greets(cluster, tls, CertificateSpec.node("client").forHosts("laptop.test")));
  }

  /** Returns whether a peers' port admits a certificate of the CA that also signs for clients. */
  private static boolean greets(ClusterProcesses cluster, ClusterTls tls, CertificateSpec spec)
      throws IOException {
    NodeAddresses at = cluster.nodes().getFirst().addresses();
    try (Socket socket = new Socket(at.host(), at.raftPort())) {
      socket.setSoTimeout((int) ClusterProcesses.AGREEMENT.toMillis());
      socket.getOutputStream().write("RKVLINK1".getBytes(StandardCharsets.US_ASCII));
      SSLSocketFactory sockets = tls.first.context(tls.first.issue(spec)).getSocketFactory();
      return sockets.createSocket(socket, at.host(), at.raftPort(), false).getInputStream().read()
          >= 0;
    } catch (SSLException | SocketException _) {
      return false;
    }
  }

  private void begin(ClusterProcesses cluster, HttpClient http, String scheme) throws Exception {
    Path earlier = EarlierBuild.of(RELEASE);
    for (int i = 0; i < 3; i++) {
      cluster.add().install(earlier);
    }
    cluster.startAll();
    List<URI> urls =
        cluster.nodes().stream()
            .map(node -> URI.create(scheme + "://" + node.addresses().httpAddress()))
            .toList();
    load.add("key", new HttpContractClient(http, urls, 0));
  }

  /** Runs this version's doctor with the node's present settings. */
  private static ToolRun doctor(ClusterNode node) {
    return ToolRun.of(
        Stream.concat(
                Stream.of(
                    "doctor",
                    "--server.http-addr=" + node.addresses().httpAddress(),
                    "--server.grpc-addr=" + node.addresses().grpcAddress(),
                    "--storage.data-dir=" + node.folder().resolve("data")),
                node.flags().stream())
            .toArray(String[]::new));
  }

  /** Restarts the nodes one by one with this version, without one flag and with some others. */
  private void restartAll(ClusterProcesses cluster, String dropped, String... added)
      throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      load.awaitMore(10);
      List<String> flags = new ArrayList<>(node.flags());
      flags.remove(dropped);
      flags.addAll(List.of(added));
      assertEquals(0, node.stop());
      node.install(Distribution.FOLDER);
      node.start(flags);
      cluster.awaitReady(cluster.nodes());
    }
    load.awaitMore(10);
  }

  private void verify(ClusterProcesses cluster) throws IOException {
    assertEquals(List.of(), load.unknownWrites());
    assertEquals(List.of(), load.badReads());
    assertEquals(load.written().size(), cluster.awaitSameContent(cluster.nodes()).keyCount());
    for (ClusterNode node : cluster.nodes()) {
      assertFalse(node.logOfLastStart().contains("does not share"), node.logTail());
    }
  }
}
