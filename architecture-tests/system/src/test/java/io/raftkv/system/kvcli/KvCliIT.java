package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.KvCliProcess.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real kvcli against the real server. */
final class KvCliIT {
  private static final String UNREACHABLE = "127.0.0.1:1";

  @TempDir Path folder;
  private InProcessServer server;
  private String address;

  @BeforeEach
  void startServer() throws IOException {
    server = InProcessServer.start(folder.resolve("data"));
    address = server.awaitReady().getAuthority();
  }

  @AfterEach
  void stopServer() throws IOException {
    server.close();
  }

  private Ended cli(Map<String, String> environment, String input, String... arguments)
      throws IOException, InterruptedException {
    return KvCliProcess.run(folder, environment, input, arguments);
  }

  private Ended cli(String... arguments) throws IOException, InterruptedException {
    return cli(Map.of("RAFTKV_SERVER", address), "", arguments);
  }

  @Test
  void aKeyCanBeWrittenReadListedAndDeleted() throws Exception {
    assertEquals(new Ended(0, "Put key 'a/b c' (5 bytes)\n", ""), cli("put", "a/b c", "hello"));
    assertEquals(new Ended(0, "hello\n", ""), cli("get", "a/b c"));
    assertEquals(
        new Ended(0, "{\"key\":\"a/b c\",\"size\":5,\"value\":\"hello\"}\n", ""),
        cli("--json", "get", "a/b c"));
    assertEquals(new Ended(0, "Found 1 keys:\na/b c\n", ""), cli("list", "--prefix", "a/"));
    assertEquals(
        new Ended(
            0,
            "{\"keys\":[\"a/b c\"],\"count\":1,\"prefix\":\"\",\"limit\":1000,\"has_more\":false}\n",
            ""),
        cli("--json", "list"));
    assertEquals(new Ended(0, "Deleted key 'a/b c'\n", ""), cli("delete", "a/b c"));
    assertEquals(new Ended(1, "", "Error: key not found\n"), cli("get", "a/b c"));
    assertEquals(new Ended(0, "No keys found\n", ""), cli("list"));
  }

  @Test
  void valuesComeFromStandardInputAndFiles() throws Exception {
    Map<String, String> environment = Map.of("RAFTKV_SERVER", address);
    assertEquals(0, cli(environment, "from stdin", "put", "..", "-").code());
    assertEquals("from stdin\n", cli("get", "..").out());
    Path file = Files.writeString(folder.resolve("value"), "from a file");
    assertEquals(
        "{\"key\":\"k\",\"size\":11,\"status\":\"success\"}\n",
        cli("--json", "put", "k", "--file", file.toString(), "--ttl", "1h").out());
    assertTrue(cli("ttl", "k").out().startsWith("Key 'k' expires in 59m5"));
    assertEquals(2, cli("put", "k", "v", "--file", file.toString()).code());
  }

  @Test
  void theLargestValueSurvivesExportAndImport() throws Exception {
    String zeros = Files.write(folder.resolve("zeros"), new byte[1 << 20]).toString();
    String file = folder.resolve("all.jsonl").toString();
    assertEquals(0, cli("put", "a/b", "--file", zeros).code());
    assertEquals(0, cli("export", file).code());
    assertEquals(new Ended(0, "Imported 1 key from '" + file + "'\n", ""), cli("import", file));
  }

  @Test
  void versionsGuardWrites() throws Exception {
    assertEquals("Put key 'k' (version 1)\n", cli("cas", "k", "0", "one").out());
    Ended stale = cli("cas", "k", "0", "two");
    assertEquals(new Ended(1, "", "Error: version mismatch: the key is at version 1\n"), stale);
    assertEquals("Key 'k' does not expire\n", cli("ttl", "k").out());
    assertEquals("Key 'k' expires in 1m0s\n", cli("ttl", "k", "--set", "1m").out());
  }

  /** Scripts keep working when their users change the protocol. */
  @Test
  void bothProtocolsPrintTheSame() throws Exception {
    String script =
        """
        put key/a one
        put key/b two --ttl 1h
        get key/a
        --json get key/a
        list --prefix key/
        --json list --prefix key/ --limit 1
        --json list --prefix nothing/
        ttl key/a
        --json ttl key/a
        ttl key/a --set 1m
        --json ttl key/a --set 90s
        --json ttl key/a --set 0s
        cas key/a 7 no
        cas key/a 1 three
        --json cas key/new 0 first
        delete key/a
        delete key/a
        get key/a
        ttl key/a
        ttl key/a --set 1m
        --json delete key/new
        watch --prefix key/b --operations put,nonsense
        put %s too-long
        """
            .formatted("k".repeat(5_000));
    Ended http = cli(Map.of("RAFTKV_SERVER", address), script.replace("key/", "http/"), "shell");
    Map<String, String> environment = overGrpc();
    Ended other = cli(environment, script.replace("key/", "grpc/"), "shell");
    assertEquals(http.out().replace("http/", "key/"), other.out().replace("grpc/", "key/"));
    assertEquals(http.err().lines().count(), other.err().lines().count(), http.err() + other.err());
    assertEquals(http.code(), other.code());
    Ended none = cli("--protocol", "grpc", "--server", UNREACHABLE, "get", "k");
    assertEquals(3, none.code(), none.toString());
    assertEquals(1, none.err().lines().count(), none.err());
    Ended wrong = cli("--protocol", "grpc", "--server", address, "get", "k");
    assertEquals(3, wrong.code(), wrong.toString());
    assertTrue(wrong.err().contains("is this its gRPC port"), wrong.err());
    Ended stats = cli("--protocol", "grpc", "stats");
    assertEquals(2, stats.code());
    assertTrue(stats.err().contains("needs http"), stats.err());
  }

  private Map<String, String> overGrpc() {
    return Map.of("RAFTKV_SERVER", server.grpcAddress(), "RAFTKV_PROTOCOL", "grpc");
  }

  @Test
  void aWatchPrintsTheSameOverBothProtocols() throws Exception {
    Map<String, String> overHttp = Map.of("RAFTKV_SERVER", address);
    String changes =
        """
        put w/a one
        put w/a two --ttl 1h
        ttl w/a --set 0s
        delete w/a
        put w/b here
        """;
    Ended changed = cli(overHttp, changes, "shell");
    assertEquals(0, changed.code(), changed.toString());
    String from =
        firstRevision(cli("watch", "--prefix", "w/", "--start-revision", "1", "--count", "1"));
    assertTrue(from.matches("[0-9]+"), from);
    for (String line :
        List.of(
            "watch --prefix w/ --start-revision " + from + " --count 4",
            "--json watch --prefix w/ --start-revision " + from + " --count 4",
            "--json watch --prefix w/b --initial --count 1",
            "--json watch --prefix w/ --operations ttl,delete --start-revision 1 --count 2")) {
      Ended http = cli(overHttp, "", line.split(" "));
      Ended grpc = cli(overGrpc(), "", line.split(" "));
      assertEquals(withoutTtl(http.out()), withoutTtl(grpc.out()), http + " and " + grpc);
      assertEquals(0, grpc.code());
    }
    Ended none = cli("--protocol", "grpc", "--server", UNREACHABLE, "--timeout", "1s", "watch");
    assertEquals(3, none.code(), none.toString());
    assertEquals(1, none.err().lines().count(), none.err());
  }

  private static String firstRevision(Ended watched) {
    return watched.out().replaceAll("(?s).*revision ([0-9]+).*", "$1");
  }

  /** Removes times to live, which decrease from call to call. */
  private static String withoutTtl(String out) {
    return out.replaceAll("\"ttl(_seconds)?\":[^,]*", "\"ttl\"");
  }

  @Test
  void kvcliTriesTheNextServerIfOneIsDown() throws Exception {
    assertEquals(
        "Server is ready\n  state: standalone\n  leader: " + address + "\n",
        cli("--server", UNREACHABLE + "," + address, "ready").out());
    Ended down = cli("--server", UNREACHABLE, "health");
    assertEquals(3, down.code());
    assertTrue(down.err().startsWith("Error: could not reach http://127.0.0.1:1"), down.err());
  }

  @Test
  void wrongUsageEndsWithExitCodeTwo() throws Exception {
    assertEquals(2, cli("grep", "x").code());
    assertEquals(2, cli().code());
    assertEquals(2, cli("--protocol", "grpc", "stats").code());
    assertEquals(2, cli("--timeout", "soon", "stats").code());
    assertEquals(2, cli("--server", "not a host", "stats").code());
    Ended help = cli("--help");
    assertEquals(0, help.code());
    for (String command :
        List.of("get", "put", "list", "stats", "cas", "ttl", "snapshot", "backup")) {
      assertTrue(help.out().contains(command), command);
    }
    assertTrue(cli("--version").out().matches("(?s)kvcli \\d+\\.\\d+\\.\\d+.*"));
  }

  @Test
  void statisticsAreShown() throws Exception {
    assertTrue(cli("stats").out().contains("  Key Count: 0\n"));
    assertTrue(cli("--json", "stats").out().startsWith("{\"gets\":0,"));
  }

  @Test
  void kvcliSaysWhichPortItNeeds() throws Exception {
    Ended overHttp = cli("--server", server.grpcAddress(), "put", "k", "v");
    assertEquals(3, overHttp.code());
    assertTrue(overHttp.err().contains("is a gRPC port; name the HTTP port"), overHttp.err());
    assertFalse(overHttp.err().contains("may or may not"), overHttp.err());
    Ended overGrpc = cli("--protocol", "grpc", "--server", address, "--timeout", "2s", "get", "k");
    assertTrue(overGrpc.err().contains("gRPC port"), overGrpc.err());
  }
}
