package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a client with servers on real sockets, some of which fail. */
final class FailoverTest {
  private final RealServer server = new RealServer();
  private final List<GrpcEndpoint> opened = new ArrayList<>();
  @TempDir Path folder;

  @AfterEach
  void stop() throws InterruptedException {
    server.close();
    for (GrpcEndpoint endpoint : opened) {
      RealServer.stop(endpoint);
    }
  }

  private GrpcEndpoint open() throws IOException {
    GrpcEndpoint endpoint = server.open();
    opened.add(endpoint);
    return endpoint;
  }

  private void close(GrpcEndpoint endpoint) throws InterruptedException {
    opened.remove(endpoint);
    RealServer.stop(endpoint);
  }

  @Test
  void anotherEndpointAnswersWhenOneIsStopped() throws Exception {
    GrpcEndpoint first = open();
    GrpcEndpoint second = open();
    try (RaftKvClient client =
        RaftKvClient.connect(RealServer.name(first), RealServer.name(second))) {
      for (int i = 1; i <= 200; i++) {
        if (i == 50) {
          close(first);
        }
        assertEquals(i, client.put("k", "" + i).version(), "applied once, whichever server got it");
        assertEquals("" + i, client.get("k").get().utf8());
      }
    }
  }

  @Test
  void writesUnderWayWhenAServerStopsAreAppliedOnce() throws Exception {
    GrpcEndpoint first = open();
    GrpcEndpoint second = open();
    try (RaftKvClient client =
        RaftKvClient.connect(RealServer.name(first), RealServer.name(second))) {
      List<CompletableFuture<Written>> writes = new ArrayList<>();
      for (int i = 0; i < 600; i++) {
        writes.add(client.async().put("k", "" + i));
        if (i == 300) {
          close(first);
        }
      }
      CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).get();
      assertEquals(600, client.get("k").get().version());
    }
  }

  @Test
  void anUnreachableEndpointIsSkipped() throws Exception {
    String gone = "127.0.0.1:" + LoopbackPort.next();
    for (int i = 0; i < 4; i++) { // either may be called first
      try (RaftKvClient client =
          RaftKvClient.connect(gone, "localhost:" + open().address().getPort())) {
        client.put("k" + i, "1");
      }
    }
  }

  @Test
  void ipv6AddressesCanBeUsed() throws Exception {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "no IPv6 here");
    GrpcEndpoint endpoint = server.open("::1", LoopbackPort.next(), null);
    opened.add(endpoint);
    try (RaftKvClient client = RaftKvClient.connect("[::1]:" + endpoint.address().getPort())) {
      assertEquals(1, client.put("a", "1").version());
    }
  }

  @Test
  void theClientReconnectsToARestartedServer() throws Exception {
    GrpcEndpoint only = open();
    int port = only.address().getPort();
    try (RaftKvClient client = RaftKvClient.connect(RealServer.name(only))) {
      client.put("a", "1");
      close(only);
      CompletableFuture<Written> write = client.async().put("a", "2");
      RaftKvException failure =
          assertThrows(
              RaftKvException.class, () -> client.withDeadline(Duration.ofMillis(300)).get("a"));
      assertEquals(RaftKvException.UNREACHABLE, failure.code(), failure::getMessage);
      opened.add(server.open(port, null));
      assertEquals(2, write.get().version());
    }
  }

  @Test
  void theMessageNamesTheUnreachableEndpoint() throws Exception {
    int port = LoopbackPort.next();
    String gone = "127.0.0.1:" + port;
    try (RaftKvClient client =
        RaftKvClient.builder().endpoints(gone).retry(RetryPolicy.DEFAULT.maxAttempts(2)).build()) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> client.put("a", "1"));
      assertEquals(RaftKvException.UNREACHABLE, failure.code());
      assertEquals(Outcome.NOT_DONE, failure.outcome());
      assertTrue(failure.getMessage().contains(gone), failure.getMessage());
      assertTrue(failure.getMessage().contains(refusalOf(port)), failure.getMessage());
      assertTrue(failure.getMessage().contains("nothing was done"), failure.getMessage());
    }
  }

  /** Returns "Connection refused" in the system's language, which the client leaves as it is. */
  private static String refusalOf(int port) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    ConnectException refusal =
        assertThrows(ConnectException.class, () -> SocketChannel.open(address).close());
    return String.valueOf(refusal.getMessage()).replaceFirst(" \\(.*", "");
  }

  @Test
  void theCauseIsReportedEvenIfTimeRunsOutBeforeTheLastAttempt() throws Exception {
    String gone = "127.0.0.1:" + LoopbackPort.next();
    RetryPolicy eager =
        RetryPolicy.DEFAULT
            .maxAttempts(Integer.MAX_VALUE)
            .backoff(Duration.ofMillis(1), Duration.ofMillis(1));
    try (RaftKvClient client = RaftKvClient.builder().endpoints(gone).retry(eager).build()) {
      assertThrows(
          RaftKvException.class, () -> client.withDeadline(Duration.ofSeconds(1)).get("a"));
      for (int i = 0; i < 300; i++) {
        Duration deadline = Duration.ofNanos(5_000_000 + 10_007 * i);
        RaftKvException failure =
            assertThrows(RaftKvException.class, () -> client.withDeadline(deadline).get("a"));
        assertEquals(failure.attempts().getFirst().code(), failure.code(), failure::getMessage);
      }
    }
  }

  @Test
  void theOutcomeIsUnknownIfTheServerDoesNotKnowIt() throws Exception {
    try (RaftKvClient client = RaftKvClient.connect(RealServer.name(open()))) {
      assertTrue(client.get("a").isEmpty()); // connects, which may outlast the deadline below
      server.log.appendReply = new AppendReply.Unknown("the test says so");
      RaftKvException failure =
          assertThrows(
              RaftKvException.class,
              () -> client.withDeadline(Duration.ofMillis(300)).put("a", "1"));
      assertEquals(Outcome.UNKNOWN, failure.outcome());
      assertTrue(failure.attempts().size() > 1, "it was sent again with its request id");
      server.log.appendReply = null;
      assertEquals(new Written(1, 1), client.put("a", "2"));
    }
  }

  @Test
  void anInvalidApiKeyIsRefused() throws Exception {
    try (RealServer locked = new RealServer(true, RealServer.HISTORY_REVISIONS)) {
      GrpcEndpoint endpoint = locked.open();
      opened.add(endpoint);
      try (RaftKvClient client =
          RaftKvClient.builder().endpoints(RealServer.name(endpoint)).apiKey("rftkv_no").build()) {
        RaftKvException failure = assertThrows(RaftKvException.class, () -> client.put("a", "1"));
        assertEquals("unauthenticated", failure.code());
        assertEquals(Outcome.NOT_DONE, failure.outcome());
        assertEquals(1, failure.attempts().size(), "the call is not retried");
      }
    }
  }

  @Test
  void clientAndServerVerifyEachOthersCertificates() throws Exception {
    TestCa authority = TestCa.named("test");
    Path trusted = Files.writeString(folder.resolve("ca.pem"), authority.text());
    Path certificate = folder.resolve("client.pem");
    Path key = folder.resolve("client.key");
    authority.issue(CertificateSpec.client("ann")).write(certificate, key);
    var context = authority.context(authority.issue(CertificateSpec.server()));
    GrpcEndpoint endpoint =
        server.open(
            0, new ServerTls(() -> context, true, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    opened.add(endpoint);
    RaftKvClientBuilder builder =
        RaftKvClient.builder()
            .endpoints(RealServer.name(endpoint))
            .retry(RetryPolicy.DEFAULT.maxAttempts(2));
    TlsOptions tls = TlsOptions.trusting(trusted);
    try (RaftKvClient client = builder.tls(tls.clientCertificate(certificate, key)).build()) {
      assertEquals(1, client.put("a", "1").version());
    }
    try (RaftKvClient client = builder.tls(tls).build()) {
      assertThrows(RaftKvException.class, () -> client.put("a", "2"));
    }
    Path other = Files.writeString(folder.resolve("other.pem"), TestCa.named("other").text());
    try (RaftKvClient client = builder.tls(TlsOptions.trusting(other)).build()) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> client.put("a", "2"));
      assertEquals(RaftKvException.UNREACHABLE, failure.code(), failure::getMessage);
      assertEquals(Outcome.NOT_DONE, failure.outcome());
    }
  }

  @Test
  void aTooLargeAnswerNeedsAHigherLimit() throws IOException {
    String address = RealServer.name(open());
    try (RaftKvClient low =
            RaftKvClient.builder().endpoints(address).maxMessageBytes(64 << 10).build();
        RaftKvClient high =
            RaftKvClient.builder().endpoints(address).maxMessageBytes(128 << 10).build()) {
      high.put("a", "x".repeat(70_000));
      assertEquals(
          RaftKvException.RESPONSE_TOO_LARGE,
          assertThrows(RaftKvException.class, () -> low.get("a")).code());
      assertTrue(high.get("a").isPresent());
    }
  }
}
