package io.raftkv.system.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone server with TLS, and kvcli as its client. */
final class TlsIT {
  @TempDir Path folder;
  private final TestCa ca = TestCa.named("authority");

  @BeforeEach
  void writeCertificates() throws IOException {
    ca.issue(CertificateSpec.server())
        .write(folder.resolve("server-cert.pem"), folder.resolve("server-key.pem"));
    ca.issue(CertificateSpec.client("admin"))
        .write(folder.resolve("client-cert.pem"), folder.resolve("client-key.pem"));
    Files.writeString(folder.resolve("ca.pem"), ca.text());
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  private String[] flags(String... more) {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--tls",
                "--tls-cert=" + file("server-cert.pem"),
                "--tls-key=" + file("server-key.pem"),
                "--tls-ca=" + file("ca.pem")));
    flags.addAll(List.of(more));
    return flags.toArray(String[]::new);
  }

  private Ended cli(String address, boolean certificate, String... arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("--tls", "--ca-cert", file("ca.pem")));
    if (certificate) {
      all.addAll(List.of("--cert", file("client-cert.pem"), "--key", file("client-key.pem")));
    }
    all.addAll(List.of(arguments));
    return KvCliProcess.run(
        folder, Map.of("RAFTKV_SERVER", address), "", all.toArray(String[]::new));
  }

  @Test
  void kvcliConnectsOverTls() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder.resolve("data"), flags())) {
      String address = server.awaitReady().getAuthority();
      assertTrue(server.out().contains("insecure=[no authentication]"), server.out());
      assertEquals(
          new Ended(0, "Put key 'a' (5 bytes)\n", ""), cli(address, false, "put", "a", "hello"));
      assertEquals(new Ended(0, "hello\n", ""), cli(address, true, "get", "a"));
      Ended backup = cli(address, false, "backup", file("a.rkv"));
      assertEquals(0, backup.code(), backup.toString());
      assertTrue(Files.size(folder.resolve("a.rkv")) > 0);
      Ended plain = KvCliProcess.run(folder, Map.of("RAFTKV_SERVER", address), "", "get", "a");
      assertEquals(1, plain.code(), plain.toString());
      assertTrue(plain.err().contains("https://"), plain.toString());
    }
  }

  /** Checks the AOT cache too, since a server loads all of its classes. */
  @Test
  void tlsLoadsNoUnusedSecurityProvider() throws Exception {
    assumeTrue(Files.exists(Distribution.FOLDER.resolve("libexec/raftkv.aot")), "needs the cache");
    assumeTrue(Files.notExists(Path.of("/etc/krb5.conf")), "Kerberos keeps all providers");
    var logged = Map.of("_JAVA_OPTIONS", "-Xlog:class+load:file=" + file("classes"));
    try (ServerProcess server =
        ServerProcess.launch(folder.resolve("data"), logged, flags("--tls.enable-mtls"))) {
      assertEquals(0, cli(server.awaitReady().getAuthority(), true, "put", "a", "b").code());

      String classes = Files.readString(folder.resolve("classes"));
      assertTrue(classes.contains(" sun.security.ssl.SSLEngineImpl "));
      assertFalse(classes.contains(".BouncyCastleProvider "));
    }
  }

  @Test
  void renegotiationIsRefused() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder.resolve("data"), flags())) {
      URI uri = server.awaitReady();
      try (SSLSocket socket =
          (SSLSocket)
              ca.context(null).getSocketFactory().createSocket(uri.getHost(), uri.getPort())) {
        socket.setSoTimeout(10_000);
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertTrue(health(socket).startsWith("HTTP/1.1 200"));
        socket.startHandshake();
        assertThrows(IOException.class, () -> health(socket));
      }
    }
  }

  /** Requests /health, and returns the beginning of the response. One TLS record contains it. */
  private static String health(SSLSocket socket) throws IOException {
    socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: t\r\n\r\n".getBytes(US_ASCII));
    byte[] start = new byte[1_000];
    int count = socket.getInputStream().read(start);
    if (count < 0) {
      throw new IOException("closed");
    }
    return new String(start, 0, count, US_ASCII);
  }

  @Test
  void kvcliSendsItsCertificateForMutualTls() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(folder.resolve("data"), flags("--tls.enable-mtls"))) {
      String address = server.awaitReady().getAuthority();
      assertEquals(
          new Ended(0, "Put key 'a' (5 bytes)\n", ""), cli(address, true, "put", "a", "hello"));
      assertEquals(0, cli(address, true, "backup", file("b.rkv")).code());
      Ended assertRefused = cli(address, false, "get", "a");
      assertEquals(3, assertRefused.code(), assertRefused.toString());
      assertTrue(assertRefused.err().contains("--cert"), assertRefused.err());
      assertEquals(1, assertRefused.err().lines().count(), assertRefused.err());
    }
  }

  @Test
  void aRevocationClosesTheOpenConnectionsOfThatClient() throws Exception {
    TestIdentity leaked = ca.issue(CertificateSpec.client("ann"));
    TestIdentity renewed = ca.issue(CertificateSpec.client("ann"));
    Path list = Files.writeString(folder.resolve("crl.pem"), ca.revocationList());
    String[] flags =
        flags("--tls.enable-mtls", "--tls.crl-file=" + list, "--etcd.addr=127.0.0.1:0");
    try (ServerProcess server = ServerProcess.start(folder.resolve("data"), flags);
        SSLSocket http = connect(server, "http", leaked);
        SSLSocket grpc = connect(server, "grpc", leaked);
        SSLSocket etcd = connect(server, "etcd", leaked);
        SSLSocket other = connect(server, "http", renewed)) {
      assertTrue(health(http).startsWith("HTTP/1.1 200"));
      assertTrue(health(etcd).startsWith("HTTP/1.1 "));
      assertTrue(grpc.getInputStream().read() >= 0, "the settings of HTTP/2");

      Files.writeString(list, ca.revocationList(leaked));
      Await.until(
          Duration.ofSeconds(30),
          "a closed connection at each port",
          () ->
              server.out().lines().filter(line -> line.contains("revoked certificate: 1")).count()
                  == 3);

      for (SSLSocket socket : List.of(http, grpc, etcd)) {
        awaitEnd(socket);
      }
      assertTrue(health(other).startsWith("HTTP/1.1 200"));
    }
  }

  private SSLSocket connect(ServerProcess server, String api, TestIdentity as) throws IOException {
    Matcher port = Pattern.compile(api + "=127\\.0\\.0\\.1:(\\d+)").matcher(server.out());
    assertTrue(port.find(), server.out());
    SSLSocket socket =
        (SSLSocket)
            ca.context(as)
                .getSocketFactory()
                .createSocket("127.0.0.1", Integer.parseInt(port.group(1)));
    socket.setSoTimeout(10_000);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {api.equals("grpc") ? "h2" : "http/1.1"});
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** Fails with a timeout if the server keeps the connection. */
  private static void awaitEnd(SSLSocket socket) throws IOException {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketException _) {
      // A reset is an end, too.
    }
  }

  private void assertRefused(String... expected) throws Exception {
    try (ServerProcess server =
        ServerProcess.launch(folder.resolve("data"), flags("--tls.enable-mtls"))) {
      assertEquals(
          2, server.exitCode(), "the exit code tells a supervisor not to restart the server");
      assertEquals(1, server.err().lines().filter(line -> !line.startsWith("WARNING")).count());
      for (String part : expected) {
        assertTrue(server.err().contains(part), server.err());
      }
      assertFalse(server.out().contains("ready in"), server.out());
    }
  }

  @Test
  void anInvalidCertificateFileEndsTheStart() throws Exception {
    Files.writeString(folder.resolve("server-key.pem"), "not a key");
    assertRefused(
        "kvstore: cannot start: tls.key_file " + file("server-key.pem"), "no private key");
    Files.delete(folder.resolve("ca.pem"));
    writeServer();
    assertRefused("kvstore: cannot start: tls.ca_file " + file("ca.pem"), "no such file");
  }

  private void writeServer() throws IOException {
    ca.issue(CertificateSpec.server())
        .write(folder.resolve("server-cert.pem"), folder.resolve("server-key.pem"));
  }
}
