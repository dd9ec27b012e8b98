package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the commands that read keys. */
final class ReadCommandsTest {
  /** Returns the output of {@code get} for a value, byte by byte. */
  private static byte[] printed(byte[] value, String... arguments) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("X-Raft-Version", "1");
          exchange.getResponseHeaders().set("ETag", "\"9\"");
          exchange.sendResponseHeaders(200, value.length == 0 ? -1 : value.length);
          exchange.getResponseBody().write(value);
          exchange.close();
        });
    server.start();
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
      Map<String, String> environment =
          Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.getAddress().getPort());
      KvCli cli =
          new KvCli(
              new CliContext(
                  new ByteArrayInputStream(new byte[0]),
                  print,
                  print,
                  question -> null,
                  environment,
                  () -> false));
      assertEquals(0, cli.run(arguments));
      return out.toByteArray();
    } finally {
      server.stop(0);
    }
  }

  /** Scripts read lines of text, and write binary values to files. */
  @ParameterizedTest
  @CsvSource({"68656c6c6f, 0a", "c3a90a, 0a", "'', 0a", "ff00, ''", "0001, ''", "6100, ''"})
  void endsTextWithALineBreakAndLeavesBinaryValuesAlone(String value, String added)
      throws IOException {
    byte[] bytes = HexFormat.of().parseHex(value);
    assertArrayEquals(HexFormat.of().parseHex(value + added), printed(bytes, "get", "k"));
    assertArrayEquals(bytes, printed(bytes, "get", "k", "--raw"));
  }

  @Test
  void saysThatAListIsCut() throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request ->
                CannedServer.Reply.ok(
                    "{\"keys\":[\"a\"],\"next_cursor\":\""
                        + (request.contains("limit=1&") ? "c" : "")
                        + "\"}"))) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      assertEquals(new Ended(0, "Found 1 keys:\na\n", ""), Ended.of(environment, "list"));
      assertEquals(
          new Ended(0, "Found 1 keys:\na\n", ""), Ended.of(environment, "list", "--limit", "1"));
      assertEquals(
          "{\"keys\":[\"a\"],\"count\":1,\"prefix\":\"\",\"limit\":1,\"has_more\":true}\n",
          Ended.of(environment, "--json", "list", "--limit", "1").out());
      assertEquals("GET /keys?limit=0&prefix=&cursor= ", server.requests().getFirst());
      assertEquals(0, Ended.onTerminal(environment, "list", "a/").code());
      assertEquals("GET /keys?limit=1000&prefix=a%2F&cursor= ", server.requests().getLast());
      assertEquals(CliException.USAGE, Ended.of(environment, "list", "a", "--prefix", "b").code());
    }
    String keys = "\"k\",".repeat(1_000) + "\"k\"";
    try (CannedServer server =
        CannedServer.responding(
            _ -> CannedServer.Reply.ok("{\"keys\":[" + keys + "],\"next_cursor\":\"c\"}"))) {
      Ended cut = Ended.onTerminal(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), "list");
      assertEquals("There are more keys; --limit 0 lists all\n", cut.err());
    }
  }

  @Test
  void readsSeveralKeysOverBothProtocols() throws IOException {
    String missing = "{\"error\":\"key not found\",\"code\":\"key_not_found\"}";
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.startsWith("GET /keys/no")
                    ? new CannedServer.Reply(404, missing)
                    : CannedServer.Reply.ok("v"))) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      assertEquals(
          new Ended(1, "v\nv\n", "Error: keys not found: no\n"),
          Ended.of(environment, "get", "a", "no", "b", "--stale", "--revision", "7"));
      assertEquals("GET /keys/a?consistency=stale&revision=7 ", server.requests().getFirst());
      assertEquals(new Ended(1, "", "Error: key not found\n"), Ended.of(environment, "get", "no"));
      assertEquals(
          new Ended(0, "Deleted key 'a'\nDeleted key 'b'\n", ""),
          Ended.of(environment, "delete", "a", "b"));
    }
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys = new GrpcKeys(fake.client(), new GrpcErrors("here"), KeyEncoding.TEXT)) {
      keys.put("k", new byte[] {1}, null, null);
      keys.put("k", new byte[] {2}, null, null);
      KvTransport.Found found = Objects.requireNonNull(keys.get("k", true, 0));
      assertEquals(2, found.version());
      assertEquals(found.version(), keys.compareAndSwap("k", found.version(), "x") - 1);
      assertNull(keys.get("other", false, 0));
    }
  }

  @Test
  void showsTheVersionThatCasExpects() throws IOException {
    assertEquals(
        "Version 1, revision 9:\nv\n",
        new String(printed(new byte[] {'v'}, "get", "k", "--details"), StandardCharsets.UTF_8));
    assertEquals(
        "{\"key\":\"k\",\"size\":1,\"value\":\"v\",\"version\":1,\"revision\":9}\n",
        new String(
            printed(new byte[] {'v'}, "--json", "get", "k", "--details"), StandardCharsets.UTF_8));
  }

  @Test
  void listsByFolder() throws IOException {
    String page = "{\"keys\":[\"a\"],\"folders\":[\"b/\",\"c/\"],\"next_cursor\":\"x\"}";
    try (CannedServer server = CannedServer.http("127.0.0.1", page)) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      assertEquals(
          new Ended(0, "Found 2 folders and 1 keys:\nb/\nc/\na\n", ""),
          Ended.of(environment, "list", "--delimiter", "/", "--limit", "3"));
      assertEquals(List.of("GET /keys?limit=3&prefix=&cursor=&delimiter=%2F "), server.requests());
      String json = Ended.of(environment, "--json", "list", "--delimiter=/", "--limit=3").out();
      assertTrue(json.contains("\"has_more\":true,\"folders\":[\"b/\",\"c/\"]"), json);
    }
  }

  @Test
  void listsValues() throws IOException {
    String page =
        "{\"keys\":[\"a\",\"bc\"],\"entries\":["
            + "{\"key\":\"a\",\"value_base64\":\"b25l\",\"version\":1,\"mod_revision\":4},"
            + "{\"key\":\"bc\",\"value_base64\":\"/w==\",\"version\":2,\"mod_revision\":5}]}";
    try (CannedServer server = CannedServer.http("127.0.0.1", page)) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      assertEquals(
          new Ended(0, "Found 2 keys:\na   one\nbc  (1 bytes)\n", ""),
          Ended.of(environment, "list", "--values"));
      assertEquals("GET /keys?limit=0&prefix=&cursor=&values=true ", server.requests().getFirst());
      String json = Ended.of(environment, "--json", "list", "--values").out();
      assertTrue(
          json.endsWith(
              "\"entries\":[{\"key\":\"a\",\"value\":\"one\",\"version\":1,\"revision\":4},"
                  + "{\"key\":\"bc\",\"value_base64\":\"/w==\",\"version\":2,\"revision\":5}]}\n"),
          json);
    }
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys = new GrpcKeys(fake.client(), new GrpcErrors("here"), KeyEncoding.TEXT)) {
      keys.put("k", new byte[] {1}, null, null);
      keys.put("l", new byte[] {2}, null, null);
      KvTransport.Listing found = keys.list("", 1, false, true);
      assertEquals(ByteSequence.of(new byte[] {1}), found.values().getFirst().value());
      assertTrue(found.hasMore());
    }
  }
}
