package io.raftkv.bootstrap.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node asks to join at several targets, of which only the last one lets it in. */
final class JoinClientTest {
  private final List<ServerSocket> members = new ArrayList<>();
  private final List<String> answered = new CopyOnWriteArrayList<>();
  private final List<String> headers = new CopyOnWriteArrayList<>();
  private volatile boolean joined;

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket member : members) {
      member.close();
    }
  }

  /** Starts a member that gives one response, and returns its port. */
  private int member(ServerSocketFactory sockets, String address, String status)
      throws IOException {
    ServerSocket member = sockets.createServerSocket(0, 10, InetAddress.ofLiteral(address));
    members.add(member);
    Thread.ofVirtual()
        .start(
            () -> {
              while (!member.isClosed()) {
                try (Socket client = member.accept()) {
                  respond(client, address, status);
                } catch (IOException refusedOrClosed) {
                  // the client tries again, or the test has ended
                }
              }
            });
    return member.getLocalPort();
  }

  private void respond(Socket client, String address, String status) throws IOException {
    BufferedReader in =
        new BufferedReader(
            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
    String request = in.readLine();
    String header = in.readLine();
    while (header != null && !header.isEmpty()) {
      headers.add(header);
      header = in.readLine();
    }
    answered.add(address + " " + request);
    if (status.startsWith("200")) {
      joined = true;
    }
    String respond = "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    client.getOutputStream().write(respond.getBytes(StandardCharsets.US_ASCII));
  }

  private static Configuration configured(String... flags) {
    return assertInstanceOf(ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1"))
        .configuration();
  }

  private void join(Configuration configuration, Optional<NodeTls> tls) {
    JoinTargets targets =
        new JoinTargets(
            configuration.value(Settings.JOIN_ADDR),
            host ->
                host.equals("localhost")
                    ? new InetAddress[] {
                      InetAddress.ofLiteral("127.0.0.1"), InetAddress.getByName("127.0.0.2")
                    }
                    : InetAddress.getAllByName(host));
    JoinClient request =
        new JoinClient(
            () -> !joined, configuration, tls, targets, () -> fail("no URL names a peer"));
    for (int attempt = 0; attempt < 10 && !joined; attempt++) {
      request.send().join();
    }
  }

  @Test
  void asksEachAddressInTurn() throws IOException {
    ServerSocketFactory plain = ServerSocketFactory.getDefault();
    int closed = member(plain, "127.0.0.1", "");
    members.removeFirst().close();
    int refuses = member(plain, "127.0.0.1", "503 Service Unavailable");
    int accepts = member(plain, "127.0.0.2", "200 OK");
    String urls =
        "http://127.0.0.1:%d, http://127.0.0.1:%d,http://localhost:%d"
            .formatted(closed, refuses, accepts);
    join(configured("--raft.enabled", "--raft.join-addr=" + urls), Optional.empty());
    String request = " POST /cluster/join HTTP/1.1";
    assertEquals(List.of("127.0.0.1" + request, "127.0.0.2" + request), answered);
  }

  @Test
  void sendsAProofInPlaceOfTheToken() throws IOException {
    String token = "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";
    int port = member(ServerSocketFactory.getDefault(), "127.0.0.1", "200 OK");
    join(
        configured(
            "--raft.enabled",
            "--raft.cluster-token=" + token,
            "--raft.join-addr=http://127.0.0.1:" + port),
        Optional.empty());
    String proof =
        new ClusterTokens(List.of(token)).proofFor(new JoinRequest("node1", "localhost:7000"));
    assertTrue(headers.contains("X-Cluster-Token: " + proof), headers::toString);
    assertFalse(headers.toString().contains(token));
  }

  /** The certificate names the host, and none of its addresses. */
  @Test
  void checksTheNameOfAHostWithSeveralAddresses(@TempDir Path folder) throws IOException {
    TestCa ca = TestCa.named("authority");
    TestIdentity own = ca.issue(CertificateSpec.node("n1").forHosts("localhost"));
    own.write(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    Files.writeString(folder.resolve("ca.pem"), ca.text());
    int accepts = member(ca.context(own).getServerSocketFactory(), "127.0.0.2", "200 OK");

    Configuration configuration =
        configured(
            "--raft.enabled",
            "--tls.enabled",
            "--tls.cert-file=" + folder.resolve("cert.pem"),
            "--tls.key-file=" + folder.resolve("key.pem"),
            "--tls.ca-file=" + folder.resolve("ca.pem"),
            "--raft.join-addr=https://localhost:" + accepts);
    join(configuration, Optional.of(NodeTls.of(configuration, InstantSource.system())));
    assertTrue(joined);
    assertEquals(1, answered.size());
  }
}
