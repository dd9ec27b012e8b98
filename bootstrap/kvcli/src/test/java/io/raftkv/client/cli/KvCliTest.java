package io.raftkv.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.client.RetryPolicy;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CheckedOutput;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KvCliTest {
  private CannedServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = CannedServer.http("127.0.0.1", "the value");
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  private Ended cli(String... arguments) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
  }

  /**
   * Returns the error output of a command that was refused with one line, before a request was
   * sent.
   */
  private String refused(Ended ended) {
    assertEquals(CliException.USAGE, ended.code(), ended.toString());
    assertEquals("", ended.out());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(ended.err().startsWith("Error: "), ended.err());
    assertEquals(List.of(), server.requests());
    return ended.err();
  }

  @Test
  void argumentsMayBeginWithAtSigns() {
    assertEquals(0, cli("put", "tw", "@@x").code());
    assertEquals(0, cli("put", "@k", "@/etc/hostname").code());
    assertEquals(List.of("PUT /keys/tw @@x", "PUT /keys/%40k @/etc/hostname"), server.requests());
  }

  @Test
  void refusesArgumentsThatTheLocaleCannotDecode() {
    assertTrue(refused(cli("put", "cl\ufffd\ufffd", "x")).contains("LC_ALL=C.UTF-8"));
    assertTrue(refused(cli("put", "k", "v\ufffdleur")).contains("LC_ALL=C.UTF-8"));
  }

  /** Existing scripts put common options after the command. */
  @Test
  void commonOptionsMayFollowTheCommand() {
    Ended before = cli("--json", "get", "k");
    assertEquals(before, cli("get", "k", "--json"));
    assertEquals(before, cli("get", "--json", "k"));
    Ended elsewhere = cli("get", "k", "--server", "127.0.0.1:1");
    assertEquals(CliException.UNREACHABLE, elsewhere.code());
    assertTrue(elsewhere.err().contains("127.0.0.1:1"), elsewhere.err());
    assertEquals(elsewhere, cli("--server", "127.0.0.1:2", "get", "k", "--server", "127.0.0.1:1"));
    Ended soon = cli("cluster", "nodes", "--timeout", "soon");
    assertEquals(CliException.USAGE, soon.code());
    assertTrue(soon.err().contains("--timeout must be"), soon.err());
    assertEquals(0, cli("put", "k", "--", "--json").code());
    assertTrue(server.requests().contains("PUT /keys/k --json"), server.requests().toString());
    String help = cli("put", "--help").out();
    assertTrue(help.contains("--ttl") && !help.contains("--server"), help);
  }

  @ParameterizedTest
  @ValueSource(strings = {"100ms", "1.5h", "1h30m", "10s", "2562047h"})
  void acceptsTimeoutsInGoNotation(String timeout) {
    // A slow server may exceed the timeout. The test only checks that kvcli accepts the value.
    assertEquals(0, cli("--timeout", "10s", "get", "k").code());
    Ended ended = cli("--timeout", timeout, "get", "k");
    assertTrue(ended.code() == 0 || ended.err().contains("did not answer"), ended.err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "0s", "-1s", "10", "PT10S", ""})
  void refusesInvalidTimeouts(String timeout) {
    assertTrue(
        refused(cli("--timeout", timeout, "get", "k"))
            .contains("--timeout must be a positive duration such as 10s"));
    Ended ended = Ended.of(Map.of("RAFTKV_TIMEOUT", timeout), "get", "k");
    assertTrue(refused(ended).contains("RAFTKV_TIMEOUT must be a positive duration"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tell-nobody\n", "tell-nobody x", "tell-nobod\u00fd"})
  void refusesInvalidSecretsWithoutShowingThem(String secret) {
    for (Map<String, String> environment :
        List.of(Map.of("RAFTKV_TOKEN", secret), Map.of("RAFTKV_API_KEY", secret))) {
      String line = refused(Ended.of(environment, "get", "k"));
      assertTrue(line.contains(environment.keySet().iterator().next()), line);
      assertFalse(line.contains("tell-nobod"), line);
    }
    assertTrue(refused(cli("--token", secret, "get", "k")).contains("--token holds"));
  }

  @Test
  void refusesInvalidAddresses() {
    assertTrue(refused(cli("--server", "127.0.0.1:99999", "get", "k")).contains("--server must"));
    Ended ended = Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:99999"), "get", "k");
    assertTrue(refused(ended).contains("RAFTKV_SERVER must be host:port"));
  }

  @Test
  void connectsOverIpv6() throws IOException {
    InetAddress loopback = InetAddress.ofLiteral("::1");
    assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "no IPv6 here");
    try (CannedServer six = CannedServer.http("::1", "six")) {
      Ended ended = cli("--server", "[::1]:" + six.port(), "get", "k");
      assertEquals(new Ended(0, "six\n", ""), ended);
    }
  }

  /** A proxy answers like this if its server dies after the request was passed on. */
  @ParameterizedTest
  @ValueSource(ints = {500, 502, 503, 504})
  void warnsThatAWriteFailedByAProxyMayBeApplied(int status) throws IOException {
    try (CannedServer proxy =
        CannedServer.responding(request -> new CannedServer.Reply(status, "<h1>Sorry</h1>"))) {
      String address = "127.0.0.1:" + proxy.port();
      Ended write = cli("--server", address, "put", "k", "v");
      assertEquals(CliException.UNREACHABLE, write.code(), write.toString());
      assertTrue(write.err().contains("answered with " + status), write.err());
      assertTrue(write.err().contains("may or may not have been applied"), write.err());
      Ended read = cli("--server", address, "get", "k");
      assertEquals(CliException.REFUSED, read.code(), read.toString());
      assertFalse(read.err().contains("may or may not"), read.err());
    }
  }

  @Test
  void doesNotWarnIfTheServerRefusesAWrite() throws IOException {
    String refusal = "{\"error\":\"no leader was found in time; retry\",\"code\":\"no_leader\"}";
    try (CannedServer refusing =
        CannedServer.responding(request -> new CannedServer.Reply(503, refusal))) {
      Ended ended = cli("--server", "127.0.0.1:" + refusing.port(), "put", "k", "v");
      assertEquals(new Ended(1, "", "Error: no leader was found in time; retry\n"), ended);
    }
  }

  @Test
  void warnsThatAWriteWithoutAResponseOverGrpcMayBeApplied() {
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys =
            new GrpcKeys(
                fake.clientBuilder().retry(RetryPolicy.NONE).build(),
                new GrpcErrors("here"),
                KeyEncoding.TEXT)) {
      byte[] value = {1};
      fake.loseNextAnswers(1); // the status is UNAVAILABLE, without the server's ErrorInfo
      CliException lost = assertThrows(CliException.class, () -> keys.put("k", value, null, null));
      assertEquals(CliException.UNREACHABLE, lost.exitCode());
      assertTrue(lost.text().contains("may or may not have been done"), lost.text());
      fake.failNext(1);
      CliException refused =
          assertThrows(CliException.class, () -> keys.put("k", value, null, null));
      assertEquals(CliException.REFUSED, refused.exitCode(), refused.text());
    }
  }

  @Test
  void reportsAnUnknownHostName() {
    // The label is longer than DNS allows, so no name server is asked.
    Ended ended = cli("--server", "a".repeat(64) + ".invalid", "get", "k");
    assertEquals(CliException.UNREACHABLE, ended.code());
    assertTrue(ended.err().contains("no host of that name is known"), ended.err());
  }

  @ParameterizedTest
  @CsvSource({"put k v --ttl 5y", "put k v --ttl 0s", "put k v --ttl -1s", "ttl k --set soon"})
  void refusesInvalidTimesToLive(String line) {
    assertTrue(refused(cli(line.split(" "))).contains(" must be a positive duration"));
  }

  @Test
  void acceptsTimesToLiveInGoNotation() {
    assertEquals(0, cli("put", "k", "v", "--ttl", "1.5h").code());
    assertEquals(0, cli("ttl", "k", "--set", "0s").code());
    assertEquals(
        List.of("PUT /keys/k?ttl=1.5h v", "PUT /keys/aw/ttl?ttl=0s&key_encoding=base64url "),
        server.requests());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gett k            | unknown command gett; did you mean get? See kvcli --help",
        "xyzzy             | unknown command xyzzy; see kvcli --help",
        "get               | Missing required parameter: 'KEY'; see kvcli get --help",
        "ttl a b           | unexpected argument b; see kvcli ttl --help",
        "get k --frob=s3   | unknown option --frob; see kvcli get --help",
        "cas k one v       | 'one' is not a long; see kvcli cas --help",
      })
  void reportsUsageErrorsInOneLine(String line, String expected) {
    String err = refused(cli(line.split(" ")));
    assertTrue(err.contains(expected), err);
    assertFalse(err.contains("s3"), err);
  }

  @Test
  void reportsAPortThatDoesNotServeGrpc() {
    for (String line : List.of("get k", "put k v", "watch --timeout 2s")) {
      Ended ended = cli(("--protocol grpc " + line).split(" "));
      assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
      assertEquals(
          "Error: could not reach 127.0.0.1:"
              + server.port()
              + "; is the server up, is this its gRPC port, and does it need --tls?\n",
          ended.err());
    }
  }

  @Test
  void restoreNamesTheRightTool() {
    for (String line : List.of("restore", "restore b.rkv", "restore --from b.rkv --data-dir d")) {
      String said = refused(cli(line.split(" ")));
      assertTrue(said.contains("raftkv restore --from FILE --data-dir FOLDER"), said);
    }
  }

  @Test
  void refusesToRunWithoutACommand() {
    assertEquals("Error: no command is given; see kvcli --help\n", refused(cli()));
  }

  @Test
  void theHelpBeginsWithTheEverydayCommands() {
    String help = cli("--help").out();
    String first = help.substring(0, help.indexOf("Keys:"));
    for (String command : List.of("get", "put", "watch", "undo", "backup")) {
      assertTrue(first.contains("\n  " + command + " "), first);
    }
    assertTrue(help.indexOf("\n  apikey ") < help.indexOf("Options, before"), help);
    assertTrue(cli("user", "--help").out().contains("Commands:"));
  }

  @Test
  void everyCommandPrintsItsHelp() {
    Ended ended = cli("put", "--help");
    assertEquals(0, ended.code());
    assertTrue(ended.out().startsWith("Usage: kvcli put "), ended.out());
    assertTrue(cli("--help").out().contains("9090 for grpc"));
  }

  @Test
  void reportsUnexpectedExceptionsInOneLineWithoutSecrets() {
    InputStream broken =
        new ByteArrayInputStream(new byte[0]) {
          @Override
          public synchronized byte[] readAllBytes() {
            throw new IllegalStateException("tell-nobody");
          }
        };
    Ended ended = Ended.of(broken, Map.of(), "put", "k", "-");
    assertEquals(CliException.REFUSED, ended.code());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(ended.err().contains("java.lang.IllegalStateException at "), ended.err());
    assertFalse(ended.err().contains("tell-nobody"), ended.err());
  }

  @Test
  void reportsWhyAFileCannotBeRead() {
    assertTrue(
        refused(cli("put", "k", "--file", "/no/such"))
            .contains("could not be read from /no/such: there is no such file"));
  }

  @ParameterizedTest
  @CsvSource({"No space left on device, true", "Broken pipe, false"})
  void failsIfTheOutputCannotBeWritten(String reason, boolean said) {
    OutputStream full =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException(reason);
          }
        };
    CheckedOutput output = new CheckedOutput(full);
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    KvCli cli =
        new KvCli(
            new CliContext(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(output, false, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                question -> null,
                Map.of(),
                () -> false));
    int code = cli.run("--server", "127.0.0.1:" + server.port(), "get", "k");
    assertEquals(1, cli.exitCodeAfterFlush(code, output));
    assertEquals(
        said ? "Error: the output could not be written: " + reason + "\n" : "",
        err.toString(StandardCharsets.UTF_8));
  }
}
