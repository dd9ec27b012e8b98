package io.raftkv.adapters.http.socket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.application.admission.ProxyHeader;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which clients the endpoint serves over TLS. */
final class TlsConnectionsTest {
  private static final byte[] NO_BODY = {};
  private static final TestCa AUTHORITY = TestCa.named("authority");
  private static final TestCa STRANGER = TestCa.named("stranger");
  private static final TestIdentity SERVER = AUTHORITY.issue(CertificateSpec.server());

  private final AtomicReference<SSLContext> present =
      new AtomicReference<>(AUTHORITY.context(SERVER));
  private ServedStore open;
  private ServedStore mutual;

  @BeforeEach
  void start() throws IOException {
    open =
        new ServedStore(
            new ServerTls(present::get, false, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    mutual =
        new ServedStore(
            new ServerTls(present::get, true, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
  }

  @AfterEach
  void stop() {
    open.close();
    mutual.close();
  }

  private static int health(ServedStore server, SSLContext client) throws IOException {
    try (RawHttp http = new RawHttp(server.endpoint.address(), client)) {
      return http.call("GET", "/health", NO_BODY).status();
    }
  }

  private static SSLSession session(ServedStore server, SSLContext client, String... protocols)
      throws IOException {
    InetSocketAddress address = server.endpoint.address();
    try (SSLSocket socket =
        (SSLSocket)
            client.getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
      if (protocols.length > 0) {
        socket.setEnabledProtocols(protocols);
      }
      socket.startHandshake();
      socket.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      assertTrue(socket.getInputStream().readAllBytes().length > 0);
      return socket.getSession();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void tls12AndTls13AreSupported(String protocol) throws IOException {
    assertEquals(protocol, session(open, AUTHORITY.context(null), protocol).getProtocol());
  }

  /** The header of HAProxy for a client with IPv4, or a version that does not exist. */
  private static byte[] proxyHeader(int version) {
    return HexFormat.of()
        .parseHex("0d0a0d0a000d0a515549540a" + version + "111000c" + "c0000207c000020112341f90");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 16, 28})
  void aProxysHeaderMayArriveInPieces(int piece) throws IOException {
    InetSocketAddress address = open.endpoint.address();
    try (Socket tcp = new Socket(address.getAddress(), address.getPort())) {
      tcp.setTcpNoDelay(true);
      byte[] header = proxyHeader(2);
      for (int from = 0; from < header.length; from += piece) {
        tcp.getOutputStream().write(header, from, Math.min(piece, header.length - from));
      }
      Socket secured =
          AUTHORITY.context(null).getSocketFactory().createSocket(tcp, "localhost", 1, true);
      secured.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      assertTrue(new String(secured.getInputStream().readAllBytes(), US_ASCII).contains(" 200 "));
    }
  }

  @Test
  void anInvalidProxysHeaderEndsTheConnection() throws IOException {
    InetSocketAddress address = open.endpoint.address();
    try (Socket tcp = new Socket(address.getAddress(), address.getPort())) {
      tcp.getOutputStream().write(proxyHeader(3), 0, ProxyHeader.FIXED_BYTES);
      assertEquals(-1, tcp.getInputStream().read());
    }
  }

  @Test
  void clientThatDoesNotTrustTheServerSendsNothing() {
    assertThrows(SSLException.class, () -> health(open, STRANGER.context(null)));
    assertTrue(open.observed.isEmpty());
  }

  @Test
  void requiredClientCertificateIsChecked() throws IOException {
    TestIdentity admin = AUTHORITY.issue(CertificateSpec.client("admin"));
    assertEquals(200, health(mutual, AUTHORITY.context(admin)));
    assertEquals(
        200, health(mutual, AUTHORITY.context(AUTHORITY.issue(CertificateSpec.node("n1")))));
    assertRefused(AUTHORITY.context(null));
    assertRefused(withIdentity(STRANGER.issue(CertificateSpec.client("admin"))));
    assertRefused(withIdentity(SERVER)); // this certificate is only for servers
    assertEquals(2, mutual.observed(2).size());
  }

  private static SSLContext withIdentity(TestIdentity identity) {
    return AUTHORITY.context(identity);
  }

  /** Sends a request, because a client with TLS 1.3 notices the refusal only when it reads. */
  private void assertRefused(SSLContext client) {
    assertThrows(IOException.class, () -> health(mutual, client));
  }

  @Test
  void newContextIsUsedForNewConnections() throws IOException {
    SSLContext client = AUTHORITY.context(null);
    try (RawHttp before = new RawHttp(open.endpoint.address(), client)) {
      assertEquals(200, before.call("GET", "/health", NO_BODY).status());
      present.set(STRANGER.context(STRANGER.issue(CertificateSpec.server())));
      assertEquals(200, before.call("GET", "/health", NO_BODY).status());
      // The old TLS session must not be resumed either, since it would hide the new certificate.
      assertThrows(SSLException.class, () -> health(open, client));
      assertEquals(200, health(open, STRANGER.context(null)));
    }
  }

  @Test
  void plainHttpIsToldToUseHttps() throws IOException {
    for (ServedStore server : new ServedStore[] {open, mutual}) {
      try (RawHttp plain = new RawHttp(server.endpoint.address(), null)) {
        RawHttp.Response response = plain.call("GET", "/health", NO_BODY);
        HttpTestCase.assertError(400, "bad_request", response);
        assertTrue(response.text().contains("https://"), response.text());
        assertEquals("close", response.header("Connection"));
      }
    }
    assertEquals(200, health(open, AUTHORITY.context(null)));
    assertTrue(open.observed(2).getFirst().startsWith("OTHER unmatched 400 "));
  }

  @Test
  void aPortThatAllowsPlainServesBothAndCountsPlain() throws IOException {
    try (ServedStore both =
            new ServedStore(
                new ServerTls(
                    present::get, false, true, List.of("TLSv1.3", "TLSv1.2"), List.of()));
        RawHttp secured = new RawHttp(both.endpoint.address(), AUTHORITY.context(null));
        RawHttp plain = new RawHttp(both.endpoint.address(), null)) {
      for (RawHttp http : List.of(secured, plain, secured, plain)) {
        assertEquals(201, http.call("PUT", "/keys/a", new byte[100_000]).status());
        assertEquals(200, http.call("GET", "/health", NO_BODY).status());
      }
      assertThrows(SSLException.class, () -> health(both, STRANGER.context(null)));
      assertEquals(1, both.endpoint.connections().plainAccepted());
      assertEquals(1, both.endpoint.connections().plainOpen());
    }
  }

  @Test
  void aPlainRequestMayPauseAfterItsFirstByte() throws IOException {
    try (ServedStore both =
            new ServedStore(
                new ServerTls(
                    present::get, false, true, List.of("TLSv1.3", "TLSv1.2"), List.of()));
        Socket plain = new Socket()) {
      plain.connect(both.endpoint.address());
      plain.setSoTimeout(10_000);
      plain.getOutputStream().write('G');
      assertEquals(200, health(both, AUTHORITY.context(null)));
      plain.getOutputStream().write("ET /health HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      String received = new String(plain.getInputStream().readAllBytes(), US_ASCII);
      assertTrue(received.contains(" 200 "), received);
    }
  }

  @Test
  void otherProtocolsGetNoResponse() throws IOException {
    try (Socket plain = new Socket()) {
      plain.connect(open.endpoint.address());
      plain.setSoTimeout(10_000);
      plain.getOutputStream().write("*1\r\n$4\r\nPING\r\n".getBytes(US_ASCII));
      byte[] received = plain.getInputStream().readAllBytes();
      assertTrue(
          received.length < 16, "an alert of TLS at most, but " + new String(received, US_ASCII));
    }
    assertEquals(200, health(open, AUTHORITY.context(null)));
    assertEquals(1, open.observed(1).size());
  }

  /** The idle connections are more than the server may serve at once. */
  @Test
  void unfinishedHandshakesTimeOutAndOthersAreServed() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (RawHttp early = new RawHttp(open.endpoint.address(), AUTHORITY.context(null))) {
      for (int i = 0; i < 300; i++) {
        Socket socket = new Socket();
        socket.setSoTimeout(20_000);
        socket.connect(open.endpoint.address());
        if (i % 2 == 0) {
          socket
              .getOutputStream()
              .write(new byte[] {22, 3, 1, 2, 0, 1}); // the start of a client hello
        }
        idle.add(socket);
      }
      assertEquals(200, early.call("GET", "/health", NO_BODY).status());
      assertEquals(200, health(open, AUTHORITY.context(null)));
      for (Socket socket : idle) {
        InputStream in = socket.getInputStream();
        assertEquals(-1, endOf(in));
      }
      assertEquals(200, early.call("GET", "/health", NO_BODY).status());
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static int endOf(InputStream in) {
    try {
      return in.read();
    } catch (java.net.SocketTimeoutException e) {
      throw new AssertionError("it is still open", e);
    } catch (IOException reset) {
      return -1;
    }
  }

  @Test
  void connectionMayBeIdleAfterItsHandshake() throws IOException {
    try (RawHttp http = new RawHttp(open.endpoint.address(), AUTHORITY.context(null))) {
      assertEquals(200, http.call("GET", "/health", NO_BODY).status());
      http.pause(Duration.ofMillis(2_500)); // longer than the timeout of the handshake
      assertEquals(200, http.call("GET", "/health", NO_BODY).status());
    }
  }
}
