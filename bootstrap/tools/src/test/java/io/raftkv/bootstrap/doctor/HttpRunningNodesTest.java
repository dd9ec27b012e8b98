package io.raftkv.bootstrap.doctor;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the probe of a node over TLS, whose certificate does not name the loopback address. */
final class HttpRunningNodesTest {
  private static final TestCa CA = TestCa.named("authority");
  private static final TestIdentity OWN = CA.issue(CertificateSpec.server().forHosts("n1.test"));

  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  @TempDir Path folder;

  private Optional<RunningNodes.Node> probe(String body) throws IOException {
    OWN.write(folder.resolve("cert.pem"), folder.resolve("key.pem"));
    try (ServerSocket node =
        CA.context(OWN)
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.startVirtualThread(() -> respond(node, body));
      return new HttpRunningNodes(
              Checked.configuration(
                  "--server.http-addr=127.0.0.1:" + node.getLocalPort(),
                  "--tls.enabled",
                  "--tls.cert-file=" + folder.resolve("cert.pem"),
                  "--tls.key-file=" + folder.resolve("key.pem")),
              InstantSource.fixed(now))
          .here();
    }
  }

  private void respond(ServerSocket node, String body) {
    String date =
        DateTimeFormatter.RFC_1123_DATE_TIME.format(now.plusSeconds(70).atZone(ZoneOffset.UTC));
    String head =
        "HTTP/1.1 200 OK\r\nConnection: close\r\nDate: %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(date, body.length());
    try (Socket client = node.accept()) {
      client.getOutputStream().write((head + body).getBytes(US_ASCII));
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // The client has left, or the test has ended.
    }
  }

  @Test
  void readsTheClockAndTheAlarms() throws IOException {
    RunningNodes.Node node =
        probe("{\"service\":\"RaftKV\",\"endpoints\":{},\"alarms\":[\"store_full\",\"later\"]}")
            .orElseThrow();
    assertEquals(70_500, node.ahead().toMillis());
    assertEquals(List.of("store_full", "later"), node.alarms());
    assertEquals(List.of(), probe("{\"service\":\"RaftKV\"}").orElseThrow().alarms());
  }

  @Test
  void aNodeThatServesOnlyItsMachineIsRunning() throws IOException {
    assertEquals(70_500, probe("{\"code\":\"local_only\"}").orElseThrow().ahead().toMillis());
  }

  @Test
  void theNodeItselfIsNoOtherNode() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.startVirtualThread(() -> respond(node, "{\"service\":\"RaftKV\"}"));
      var settings =
          Checked.configuration(
              "--server.http-addr=127.0.0.1:" + node.getLocalPort(),
              "--raft.enabled",
              "--raft.initial-cluster=node1=127.0.0.1:7000,n2=127.0.0.1:7002");
      assertEquals(List.of(), new HttpRunningNodes(settings, InstantSource.fixed(now)).others());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 127.0.0.1, 0",
    "localhost, 127.0.0.1, 0",
    "0.0.0.0, 127.0.0.1, 0",
    "127.0.0.1, 0.0.0.0, 0",
    "127.0.0.2, 127.0.0.1, 1"
  })
  void anAddressToJoinCountsOnlyIfThisNodeDoesNotListenThere(
      String ownHost, String joinHost, int others) throws IOException {
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.startVirtualThread(() -> respond(node, "{\"service\":\"RaftKV\"}"));
      var settings =
          Checked.configuration(
              "--server.http-addr=" + ownHost + ":" + node.getLocalPort(),
              "--raft.enabled",
              "--raft.join-addr=http://" + joinHost + ":" + node.getLocalPort());
      var nodes = new HttpRunningNodes(settings, InstantSource.fixed(now));
      assertEquals(others, nodes.others().size());
    }
  }

  @Test
  void anotherServiceIsNoNode() throws IOException {
    assertEquals(Optional.empty(), probe("<html>"));
    assertEquals(Optional.empty(), probe("{\"other\":{\"service\":\"RaftKV\"}}"));
  }
}
