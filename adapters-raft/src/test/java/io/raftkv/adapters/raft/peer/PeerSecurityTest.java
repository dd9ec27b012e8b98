package io.raftkv.adapters.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.link.ConnectionSecurity;
import io.raftkv.adapters.raft.link.PeerListener;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS on the peers' port, from both sides. */
final class PeerSecurityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final TestCa AUTHORITY = TestCa.named("authority");
  private static final TestCa OTHER = TestCa.named("other");
  private static final TestIdentity NODE = AUTHORITY.issue(CertificateSpec.node("n1"));
  private static final PeerSecurity SECURITY =
      new PeerSecurity(new PeerTls(NODE.keys(), AUTHORITY.trust(), false, false, null));
  private static final PeerSecurity BOTH =
      new PeerSecurity(new PeerTls(NODE.keys(), AUTHORITY.trust(), false, true, null));
  private static final PeerMessage QUESTION = new PeerMessage.TermRequest(new UUID(1, 2));

  private final PeerPair nodes = new PeerPair();

  private void serve(@Nullable PeerSecurity security) throws IOException {
    nodes.serve(new Echo(), security);
  }

  private static final class Echo implements PeerHandler {
    @Override
    public CompletableFuture<PeerMessage> handle(PeerMessage request) {
      return CompletableFuture.completedFuture(request);
    }

    @Override
    public InputStream transfer(PeerMessage.TransferSnapshot request) throws IOException {
      throw new IOException("there is none");
    }

    @Override
    public @Nullable String objectionToVote(LogPosition end) {
      return null;
    }
  }

  @BeforeEach
  void begin() throws IOException {
    serve(SECURITY);
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  private PeerMessage ask(String host, @Nullable PeerSecurity as) {
    return nodes.calls(as).call(host + ":" + nodes.port(), QUESTION, TIMEOUT).join();
  }

  private void refused(String host, @Nullable PeerSecurity as) {
    CompletionException refusal = assertThrows(CompletionException.class, () -> ask(host, as));
    assertInstanceOf(PeerUnreachableException.class, refusal.getCause());
  }

  @Test
  void nodesWithCertificatesAreServed() {
    assertEquals(QUESTION, ask("127.0.0.1", SECURITY));
    TestIdentity other = AUTHORITY.issue(CertificateSpec.node("n2").withKey("RSA"));
    assertEquals(
        QUESTION,
        ask(
            "localhost",
            new PeerSecurity(new PeerTls(other.keys(), AUTHORITY.trust(), false, false, null))));
  }

  @Test
  void missingOrForeignCertificateIsRefused() {
    refused("127.0.0.1", null);
    TestIdentity untrusted = OTHER.issue(CertificateSpec.node("n1"));
    refused(
        "127.0.0.1",
        new PeerSecurity(new PeerTls(untrusted.keys(), AUTHORITY.trust(), false, false, null)));
    refused(
        "127.0.0.1", new PeerSecurity(new PeerTls(NODE.keys(), OTHER.trust(), false, false, null)));
    SSLContext nameless = AUTHORITY.context(null);
    assertThrows(IOException.class, () -> connect(nameless, "TLSv1.3"));
  }

  @Test
  void certificateMustNameTheCalledHost() throws IOException {
    TestIdentity elsewhere = AUTHORITY.issue(CertificateSpec.node("n2").forHosts("n2.example"));
    serve(new PeerSecurity(new PeerTls(elsewhere.keys(), AUTHORITY.trust(), false, false, null)));
    refused("127.0.0.1", SECURITY);
    refused("localhost", SECURITY);
  }

  @Test
  void nodeWithTlsMakesNoUnencryptedCalls() throws IOException {
    serve(null);
    refused("127.0.0.1", SECURITY);
    assertEquals(QUESTION, ask("127.0.0.1", null));
  }

  @Test
  void aPortThatAllowsPlainServesAllNodesAndCountsPlain() throws IOException {
    serve(BOTH);
    assertEquals(QUESTION, ask("127.0.0.1", SECURITY));
    assertEquals(QUESTION, ask("127.0.0.1", BOTH));
    assertEquals(0, nodes.plainAccepted());
    assertEquals(QUESTION, ask("127.0.0.1", null));
    assertEquals(1, nodes.plainAccepted());
  }

  @Test
  void aNodeThatAllowsPlainCallsAllNodes() throws IOException {
    assertEquals(QUESTION, ask("127.0.0.1", BOTH));
    serve(null);
    assertEquals(QUESTION, ask("127.0.0.1", BOTH));
  }

  /** Otherwise the last restart of the first round would end the cluster's quorum. */
  @Test
  void aRefusedCertificateShowsAsAPlainConnectionWhileThoseAreAllowed() throws IOException {
    serve(BOTH);
    TestIdentity untrusted = OTHER.issue(CertificateSpec.node("n2"));
    assertEquals(
        QUESTION,
        ask(
            "127.0.0.1",
            new PeerSecurity(new PeerTls(untrusted.keys(), AUTHORITY.trust(), false, true, null))));
    assertEquals(1, nodes.plainAccepted());
  }

  @Test
  @EnabledOnOs(OS.LINUX) // others have only one address on loopback
  void theTrustManagerLearnsFromWhereANodeCalls() throws IOException {
    SwitchedTrust trust = new SwitchedTrust(AUTHORITY.trust());
    serve(new PeerSecurity(new PeerTls(NODE.keys(), trust, false, false, null)));
    InetAddress source = InetAddress.ofLiteral("127.0.0.2");
    assertEquals(
        QUESTION,
        ask(
            "127.0.0.1",
            new PeerSecurity(new PeerTls(NODE.keys(), AUTHORITY.trust(), false, false, source))));
    assertEquals("127.0.0.2", trust.lastCaller);
  }

  @Test
  void aUnixSocketHasTheSameChecksAndIsRemovedAtTheEnd(@TempDir Path folder) throws IOException {
    String secured = nodes.listenOn(folder.resolve("tls"));
    assertEquals(QUESTION, nodes.calls(SECURITY).call(secured, QUESTION, TIMEOUT).join());
    TestIdentity untrusted = OTHER.issue(CertificateSpec.node("n2"));
    PeerCalls stranger =
        nodes.calls(
            new PeerSecurity(new PeerTls(untrusted.keys(), AUTHORITY.trust(), false, false, null)));
    CompletionException refusal =
        assertThrows(
            CompletionException.class, () -> stranger.call(secured, QUESTION, TIMEOUT).join());
    assertInstanceOf(PeerUnreachableException.class, refusal.getCause());

    serve(null);
    String plain = nodes.listenOn(folder.resolve("plain"));
    assertEquals(QUESTION, nodes.calls(null).call(plain, QUESTION, TIMEOUT).join());
    nodes.close();
    assertArrayEquals(new String[0], folder.toFile().list());
  }

  @Test
  void tlsBelow13IsRefused() throws IOException {
    SSLContext node = AUTHORITY.context(NODE);
    assertThrows(IOException.class, () -> connect(node, "TLSv1.2"));
    connect(node, "TLSv1.3");
  }

  /** Otherwise a certificate could outlive the trust in it, as long as its session lasts. */
  @Test
  void sessionsAreNotResumed() throws IOException {
    SwitchedTrust trust = new SwitchedTrust(AUTHORITY.trust());
    serve(new PeerSecurity(new PeerTls(NODE.keys(), trust, false, false, null)));
    SSLContext node = AUTHORITY.context(NODE);
    connect(node, "TLSv1.3");
    trust.trustNobody();
    assertThrows(IOException.class, () -> connect(node, "TLSv1.3"));
  }

  /** Shows that the test above proves something: by default a session is resumed. */
  @Test
  void theJdkResumesSessionsByDefault() throws Exception {
    SwitchedTrust trust = new SwitchedTrust(AUTHORITY.trust());
    SSLContext usual = SSLContext.getInstance("TLSv1.3");
    usual.init(new KeyManager[] {NODE.keys()}, new TrustManager[] {trust}, null);
    ConnectionSecurity resuming = mock();
    when(resuming.fromNode(any()))
        .thenAnswer(
            _ -> {
              SSLEngine engine = usual.createSSLEngine();
              engine.setUseClientMode(false);
              engine.setNeedClientAuth(true);
              return engine;
            });
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    ConnectionLimit limit = new ConnectionLimit(8, 0, System::nanoTime);
    try (PeerThreads threads = new PeerThreads();
        PeerListener port = PeerListener.open(anyPort, limit, resuming, threads, (_, _) -> {})) {
      SSLContext node = AUTHORITY.context(NODE);
      connect(node, "TLSv1.3", port.number());
      trust.trustNobody();
      connect(node, "TLSv1.3", port.number());
    }
  }

  private void connect(SSLContext as, String protocol) throws IOException {
    connect(as, protocol, nodes.port());
  }

  /** Begins as a node does, does the TLS handshake, and reads the first byte of the greeting. */
  private static void connect(SSLContext as, String protocol, int port) throws IOException {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        SSLSocket socket =
            (SSLSocket) as.getSocketFactory().createSocket(plain, "127.0.0.1", port, true)) {
      plain.getOutputStream().write("RKVLINK1".getBytes(StandardCharsets.US_ASCII));
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.setEnabledProtocols(new String[] {protocol});
      if (socket.getInputStream().read() < 0) {
        throw new IOException("closed before anything was said");
      }
    }
  }
}
