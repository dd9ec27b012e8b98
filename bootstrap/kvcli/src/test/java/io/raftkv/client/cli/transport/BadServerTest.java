package io.raftkv.client.cli.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with several servers of which one is bad, and with servers that are not RaftKV servers. */
final class BadServerTest {
  private static final String READY =
      "{\"status\":\"ready\",\"state\":\"leader\",\"leader\":\"a\"}";
  private static final String PROBE = "GET /ready ";

  private static Ended cli(String servers, String... arguments) {
    return Ended.of(Map.of("RAFTKV_SERVER", servers), arguments);
  }

  private static String address(CannedServer server) {
    return "127.0.0.1:" + server.port();
  }

  private static CannedServer good() throws IOException {
    return CannedServer.responding(
        request -> Reply.ok(request.equals(PROBE) ? READY : "the value"));
  }

  private static Reply refusal(String code) {
    return new Reply(
        503, "{\"error\":\"not here\",\"code\":\"" + code + "\",\"state\":\"\",\"leader\":\"\"}");
  }

  /** A process that is stopped by SIGSTOP accepts connections, but never answers. */
  @ParameterizedTest
  @ValueSource(strings = {"get k", "put k v", "delete k", "watch --count 1 --timeout 1s"})
  void leavesAServerThatDoesNotAnswer(String line) throws IOException {
    try (ServerSocket stopped = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        CannedServer good =
            CannedServer.responding(
                request ->
                    Reply.ok(
                        request.startsWith("GET /watch")
                            ? EventServer.put("5", "a", "1", 5)
                            : READY))) {
      Ended ended =
          cli("127.0.0.1:" + stopped.getLocalPort() + "," + address(good), line.split(" "));
      assertEquals(0, ended.code(), ended.toString());
    }
  }

  @ParameterizedTest
  @CsvSource({"joining", "removed", "no_leader", "draining"})
  void leavesAServerThatIsNotReady(String code) throws IOException {
    try (CannedServer bad = CannedServer.responding(_ -> refusal(code));
        CannedServer good = good()) {
      String servers = address(bad) + "," + address(good);
      assertEquals(0, cli(servers, "put", "k", "v").code());
      assertEquals(new Ended(0, "the value\n", ""), cli(servers, "get", "k"));
      assertTrue(bad.requests().stream().allMatch(PROBE::equals), bad.requests().toString());
    }
  }

  @Test
  void leavesAProxyWithoutAServer() throws IOException {
    try (CannedServer proxy = CannedServer.responding(_ -> new Reply(502, "<h1>Sorry</h1>", true));
        CannedServer good = good()) {
      Ended ended = cli(address(proxy) + "," + address(good), "put", "k", "v");
      assertEquals(new Ended(0, "Put key 'k' (1 bytes)\n", ""), ended);
      assertTrue(proxy.requests().stream().allMatch(PROBE::equals), proxy.requests().toString());
    }
  }

  /** The server may lose its leader right after it has said that it is ready. */
  @Test
  void asksTheNextServerIfNothingWasDone() throws IOException {
    try (CannedServer bad =
            CannedServer.responding(
                request -> request.equals(PROBE) ? Reply.ok(READY) : refusal("no_leader"));
        CannedServer good = good()) {
      assertEquals(0, cli(address(bad) + "," + address(good), "put", "k", "v").code());
      assertTrue(good.requests().contains("PUT /keys/k v"), good.requests().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"outcome_unknown", "", "store_full"})
  void neverSendsAWriteTwiceUnlessNothingWasDone(String code) throws IOException {
    try (CannedServer bad =
            CannedServer.responding(
                request -> request.equals(PROBE) ? Reply.ok(READY) : refusal(code));
        CannedServer good = good()) {
      Ended ended = cli(address(bad) + "," + address(good), "put", "k", "v");
      assertTrue(ended.code() != 0, ended.toString());
      assertTrue(good.requests().stream().allMatch(PROBE::equals), good.requests().toString());
    }
  }

  @Test
  void namesTheReasonOfEachServer() throws IOException {
    try (CannedServer bad = CannedServer.responding(_ -> refusal("removed"))) {
      Ended ended = cli("127.0.0.1:1," + address(bad), "put", "k", "v");
      assertEquals(CliException.REFUSED, ended.code(), ended.toString());
      assertEquals(
          "Error: no server has done it: http://"
              + address(bad)
              + ": not here; could not reach http://127.0.0.1:1; is the server up?\n",
          ended.err());
      Ended none = cli("127.0.0.1:1,127.0.0.1:2", "put", "k", "v");
      assertEquals(CliException.UNREACHABLE, none.code(), none.toString());
    }
  }

  @Test
  void showsTheStateOfTheFirstServerThatAnswers() throws IOException {
    try (CannedServer bad = CannedServer.responding(_ -> refusal("no_leader"));
        CannedServer good = good()) {
      String servers = address(bad) + "," + address(good);
      assertEquals(new Ended(1, "", "Error: not here\n"), cli(servers, "ready"));
      assertEquals(List.of(), good.requests());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"put a b", "delete a", "get a", "list", "cas a 0 b", "ttl a", "stats", "ready"})
  void refusesTheResponseOfAnotherWebServer(String line) throws IOException {
    String page = "<html><title>Intranet</title></html>";
    try (CannedServer other = CannedServer.responding(_ -> new Reply(200, page, true))) {
      Ended ended = cli(address(other), line.split(" "));
      assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
      assertEquals("", ended.out());
      assertTrue(
          ended.err().startsWith("Error: http://" + address(other) + " is not a RaftKV server"));
      assertTrue(ended.err().contains("the page \"Intranet\""), ended.err());
    }
  }

  /** A proxy may remove headers that it does not know. */
  @Test
  void acceptsARaftKvServerWhoseHeadersAProxyRemoves() throws IOException {
    try (CannedServer proxy =
        CannedServer.responding(
            request -> new Reply(200, request.equals(PROBE) ? READY : "v", true))) {
      assertEquals(new Ended(0, "v\n", ""), cli(address(proxy), "get", "k"));
      assertEquals(0, cli(address(proxy), "delete", "k").code());
      assertFalse(cli(address(proxy), "put", "k", "v").out().isEmpty());
    }
  }

  @Test
  void aSlowBackupNeedsALongerTimeout(@TempDir Path to) throws IOException {
    HttpServer slow =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    slow.setExecutor(CompletableFuture.delayedExecutor(800, TimeUnit.MILLISECONDS));
    slow.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("X-Request-ID", "r-1");
            exchange.getResponseHeaders().set("X-Raft-State", "standalone");
            exchange.getResponseHeaders().set("X-Raft-Revision", "1");
            exchange.sendResponseHeaders(200, 1);
            exchange.getResponseBody().write(7);
          }
        });
    slow.start();
    try {
      Map<String, String> variables =
          Map.of("RAFTKV_SERVER", "127.0.0.1:" + slow.getAddress().getPort());
      String refusal = Ended.of(variables, "backup", to + "/b", "--timeout=300ms").err();
      assertTrue(refusal.contains("allow more time with --timeout"), refusal);
      assertEquals(0, Ended.of(variables, "backup", to + "/b", "--timeout=1m").code());
    } finally {
      slow.stop(0);
    }
  }
}
