package io.raftkv.client.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.shell.ShellLines;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of TLS with a server, or a proxy in front of it, that requires a client certificate. */
final class TlsTest {
  private static final char[] PASSWORD = "changeit".toCharArray();

  @TempDir static Path folder;
  private static SSLContext context;
  private CannedServer server;

  @BeforeAll
  static void makeKeys() throws Exception {
    KeyStore own = identity("server", "RSA");
    KeyStore client = identity("client", "EC");
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(own, PASSWORD);
    KeyStore clients = KeyStore.getInstance("PKCS12");
    clients.load(null, null);
    clients.setCertificateEntry("client", client.getCertificate("client"));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(clients);
    context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
  }

  @BeforeEach
  void startServer() throws IOException {
    server = CannedServer.https(context, "over TLS");
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  /** Creates a key with its certificate. Writes them to the files NAME.key and NAME.crt as well. */
  private static KeyStore identity(String name, String algorithm) throws Exception {
    Path file = folder.resolve(name + ".p12");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                name,
                "-keyalg",
                algorithm,
                "-dname",
                "CN=" + name,
                "-ext",
                "SAN=ip:127.0.0.1",
                "-validity",
                "2",
                "-keystore",
                file.toString(),
                "-storepass",
                new String(PASSWORD)));
    Process keytool =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("keytool.log").toFile())
            .start();
    assertEquals(0, keytool.waitFor(), Files.readString(folder.resolve("keytool.log")));
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, PASSWORD);
    }
    Key key = store.getKey(name, PASSWORD);
    writePem(name + ".crt", "CERTIFICATE", store.getCertificate(name).getEncoded());
    writePem(name + ".key", "PRIVATE KEY", key.getEncoded());
    return store;
  }

  private static void writePem(String name, String kind, byte[] bytes) throws Exception {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    Files.writeString(
        folder.resolve(name),
        "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
  }

  private static String file(String name) {
    return folder.resolve(name).toString();
  }

  private Ended get(String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("get", "k"));
    return Ended.of(
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments.toArray(String[]::new));
  }

  @Test
  void verifiesServerAndClient() {
    Ended ended =
        get(
            "--tls",
            "--ca-cert",
            file("server.crt"),
            "--cert",
            file("client.crt"),
            "--key",
            file("client.key"));
    assertEquals(new Ended(0, "over TLS\n", ""), ended);
    assertEquals(List.of("GET /keys/k "), server.requests());
  }

  @Test
  void aShellNoticesNewContentOfTheFiles() throws IOException {
    Path cas = Files.copy(folder.resolve("client.crt"), folder.resolve("renewed.crt"));
    Map<String, String> environment =
        Map.of(
            "RAFTKV_SERVER", "https://127.0.0.1:" + server.port(),
            "RAFTKV_CA_CERT", cas.toString(),
            "RAFTKV_CERT", file("client.crt"),
            "RAFTKV_KEY", file("client.key"));
    PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, US_ASCII);
    CliContext shell =
        new CliContext(
            InputStream.nullInputStream(), out, out, ask -> null, environment, () -> false);
    assertTrue(shell.becomeShell());
    ShellLines lines = new KvCli(shell).shellLines();
    assertEquals(CliException.UNREACHABLE, lines.run("get k"));
    Files.copy(folder.resolve("server.crt"), cas, REPLACE_EXISTING);
    assertEquals(0, lines.run("get k"));
    shell.endShell();
  }

  @Test
  void takesTheFilesFromTheEnvironment() {
    Map<String, String> environment =
        Map.of(
            "RAFTKV_SERVER", "https://127.0.0.1:" + server.port(),
            "RAFTKV_CA_CERT", file("server.crt"),
            "RAFTKV_CERT", file("client.crt"),
            "RAFTKV_KEY", file("client.key"));
    assertEquals(new Ended(0, "over TLS\n", ""), Ended.of(environment, "get", "k"));
    assertUsageError(
        Ended.of(environment, "--server", "127.0.0.1:" + server.port(), "get", "k"),
        "RAFTKV_CA_CERT is for TLS; add --tls");
    assertEquals(1, server.requests().size(), "nothing was sent in the clear");
  }

  @Test
  void sendsNothingToAnUntrustedServer() {
    Ended ended =
        Ended.of(Map.of(), "--server", "https://127.0.0.1:" + server.port(), "put", "k", "secret");
    assertEquals(CliException.UNREACHABLE, ended.code());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(
        ended.err().startsWith("Error: the TLS handshake with https://127.0.0.1:"), ended.err());
    assertEquals(List.of(), server.requests());
  }

  @Test
  void failsWithoutTheClientCertificate() {
    Ended ended = get("--tls", "--ca-cert", file("server.crt"));
    assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertEquals(List.of(), server.requests());
  }

  @Test
  void reportsAServerWithoutTls() throws Exception {
    Ended ended =
        getFrom(
            socket -> {
              InputStream in = socket.getInputStream();
              var _ = in.read();
              socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
              socket.shutdownOutput();
              // With unread bytes, a close would reset the connection before the answer is read.
              in.transferTo(OutputStream.nullOutputStream());
            });
    assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
    assertTrue(ended.err().startsWith("Error: TLS with https://127.0.0.1:"), ended.err());
  }

  @Test
  void suggestsACertificateIfTheConnectionEndsAfterTheHandshake() throws Exception {
    Ended ended =
        getFrom(
            socket -> {
              SSLSocket tls =
                  (SSLSocket) context.getSocketFactory().createSocket(socket, null, false);
              tls.startHandshake();
              var _ = socket.getInputStream().read(); // the request; TCP then ends without an alert
            });
    assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
    assertTrue(ended.err().contains("was lost; if the server requires"), ended.err());
    assertTrue(ended.err().contains("see --cert"), ended.err());
  }

  private interface SocketHandler {
    void serve(Socket socket) throws IOException;
  }

  /** Serves any number of connections, since timing decides whether Java's client tries again. */
  private Ended getFrom(SocketHandler handler) throws Exception {
    Ended ended;
    Future<?> served;
    try (ExecutorService thread = Executors.newSingleThreadExecutor();
        ServerSocket plain = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      served =
          thread.submit(
              () -> {
                while (!plain.isClosed()) {
                  try (Socket socket = plain.accept()) {
                    handler.serve(socket);
                  } catch (SocketException closed) {
                    // by the client, or by the end of the test
                  }
                }
                return null;
              });
      ended =
          get(
              "--tls",
              "--ca-cert",
              file("server.crt"),
              "--server",
              "127.0.0.1:" + plain.getLocalPort());
    }
    served.get();
    return ended;
  }

  private static void assertUsageError(Ended ended, String expected) {
    assertEquals(CliException.USAGE, ended.code(), ended.toString());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(ended.err().contains(expected), ended.err());
  }

  @Test
  void refusesInvalidFiles() {
    assertUsageError(get("--ca-cert", file("server.crt")), "add --tls");
    assertUsageError(get("--tls", "--ca-cert", file("none")), "none: there is no such file");
    assertUsageError(
        get("--tls", "--ca-cert", file("server.key")), "holds no certificate in PEM form");
    assertUsageError(get("--tls", "--cert", file("client.crt")), "--cert and --key go together");
    assertUsageError(
        get("--tls", "--cert", file("client.crt"), "--key", file("client.crt")),
        "--key " + file("client.crt") + ": it holds no private key");
    assertUsageError(
        get("--tls", "--cert", file("client.crt"), "--key", file("server.key")),
        "not the key of the certificate in --cert");
    assertUsageError(get("--tls", "--server", "http://a"), "contradict");
  }
}
