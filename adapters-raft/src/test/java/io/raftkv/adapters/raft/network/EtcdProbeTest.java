package io.raftkv.adapters.raft.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.link.ConnectionSecurity;
import io.raftkv.adapters.raft.link.PeerListener;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.network.EtcdProbe.Answer;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EtcdProbeTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long CLUSTER = 0xcdf818194e3a8c32L;
  private static final String ETCD =
      "HTTP/1.0 200 OK\r\nX-Etcd-Cluster-Id: cdf818194e3a8c32\r\n\r\n[]";
  private static final TestCa CA = TestCa.named("peers");
  private static final SSLContext TLS =
      TestCa.contextTrusting(CA.issue(CertificateSpec.node("n1")), CA);

  private final EtcdProbe plain = new EtcdProbe(null, null, TIMEOUT);
  private final EtcdProbe secured = new EtcdProbe(TLS, LOOPBACK, TIMEOUT);

  /** Sends the response to every caller until the socket is closed, and returns its address. */
  private static String serve(ServerSocket server, String response) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              while (!server.isClosed()) {
                try (Socket caller = server.accept()) {
                  if (caller.getInputStream().read(new byte[8192]) > 0) {
                    caller.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                  }
                } catch (IOException _) {
                  // The caller has used another protocol, or the test is over.
                }
              }
            });
    return "127.0.0.1:" + server.getLocalPort();
  }

  @Test
  void onlyEtcdOfTheSameClusterSaysYes() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, LOOPBACK)) {
      String address = serve(server, ETCD);
      assertEquals(Answer.YES, plain.ask(address, CLUSTER));
      assertEquals(Answer.YES, secured.ask(address, CLUSTER));
      assertEquals(Answer.NO, plain.ask(address, 1));
    }
  }

  @Test
  void etcdWithTlsAnswersOnlyANodeWithACertificate() throws IOException {
    try (var server =
        (SSLServerSocket) TLS.getServerSocketFactory().createServerSocket(0, 8, LOOPBACK)) {
      server.setNeedClientAuth(true);
      String address = serve(server, ETCD);
      assertEquals(Answer.YES, secured.ask(address, CLUSTER));
      assertEquals(Answer.UNKNOWN, plain.ask(address, CLUSTER));
    }
  }

  @Test
  void silenceAndTheErrorOfAProxyAreUnknown() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, LOOPBACK)) {
      EtcdProbe quick = new EtcdProbe(TLS, null, Duration.ofMillis(50));
      assertEquals(Answer.UNKNOWN, quick.ask("127.0.0.1:" + server.getLocalPort(), CLUSTER));
      assertEquals(Answer.UNKNOWN, plain.ask(serve(server, "HTTP/1.0 503 Busy\r\n\r\n"), CLUSTER));
    }
  }

  @Test
  void aClosedPortSaysNo() throws IOException {
    try (Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(LOOPBACK, 0));
      assertEquals(Answer.NO, plain.ask("127.0.0.1:" + reserved.getLocalPort(), CLUSTER));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoppedOrSwappedPeerOnAUnixSocketSaysNo(boolean hasTls, @TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("s");
    String address = PeerSocket.encode("unix://" + file).replace("http://", "");
    EtcdProbe probe = hasTls ? secured : plain;
    assertEquals(Answer.NO, probe.ask(address, CLUSTER));
    SSLEngine engine = TLS.createSSLEngine();
    engine.setUseClientMode(false);
    ConnectionSecurity security = mock();
    when(security.fromNode(any())).thenReturn(engine);
    try (PeerThreads threads = new PeerThreads();
        PeerListener _ =
            PeerListener.open(
                UnixDomainSocketAddress.of(file),
                new ConnectionLimit(8, 0, System::nanoTime),
                hasTls ? security : null,
                threads,
                (_, _) -> {})) {
      assertEquals(Answer.NO, probe.ask(address, CLUSTER));
    }
  }
}
