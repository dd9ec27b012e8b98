package io.raftkv.client.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jline.reader.Candidate;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the shell: scripts, completion and history. */
final class ShellTest {
  @TempDir private Path folder;
  private final ShellHistory history = new ShellHistory(Set.of("get", "put", "cas"));

  private static Ended script(CannedServer server, String input, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add("shell");
    return Ended.of(
        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        arguments.toArray(String[]::new));
  }

  @Test
  void runsAScriptLineByLine() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Ended ended =
          script(
              server,
              """
              # a comment

              put 'a b' "c d"
                kvcli put ä e\\ f
              put x @y
              """);
      assertEquals(
          new Ended(
              0, "Put key 'a b' (3 bytes)\nPut key 'ä' (3 bytes)\nPut key 'x' (2 bytes)\n", ""),
          ended);
      assertEquals(
          List.of("PUT /keys/a%20b c d", "PUT /keys/%C3%A4 e f", "PUT /keys/x @y"),
          server.requests());
    }
  }

  @Test
  void runsAllLinesAndReturnsTheFirstFailure() throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.startsWith("GET") ? new Reply(404, "{\"error\":\"no\"}") : Reply.ok(""))) {
      Ended ended = script(server, "get a\nfrob\nput b 1\nexit\nput c 1\n");
      assertEquals(CliException.REFUSED, ended.code(), ended.toString());
      assertEquals("Put key 'b' (1 bytes)\n", ended.out());
      assertEquals("Error: no\nError: unknown command frob; see kvcli --help\n", ended.err());
      assertEquals(List.of("GET /keys/a ", "PUT /keys/b 1"), server.requests());
    }
  }

  @Test
  void optionsApplyToAllLinesOrToOneLine() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      String json = "{\"key\":\"a\",\"status\":\"success\"}\n";
      assertEquals(
          "Deleted key 'a'\n" + json + "Deleted key 'a'\n",
          script(server, "delete a\n--json delete a\ndelete a\n").out());
      assertEquals(json + json, script(server, "delete a\ndelete a\n", "--json").out());
    }
  }

  @Test
  void aCommandCanReadTheNextLineOfTheScript() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"token\":\"t\"}")) {
      Ended ended = script(server, "login ann --password-stdin\nsecret\nput a 1\n");
      assertEquals(0, ended.code(), ended.toString());
      assertEquals(
          List.of(
              "POST /auth/login {\"username\":\"ann\",\"password\":\"secret\"}", "PUT /keys/a 1"),
          server.requests());
    }
  }

  @Test
  void keepsBackslashesWithinQuotes() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      script(server, "put a '\"x\\\"\\n\\\\\"'\nput b \"C:\\new \\\"\\\\\"\nput c 'C:\\'\n");
      assertEquals(
          List.of("PUT /keys/a \"x\\\"\\n\\\\\"", "PUT /keys/b C:\\new \"\\", "PUT /keys/c C:\\"),
          server.requests());
    }
  }

  @Test
  void printsHelpAndReportsUsageErrors() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertTrue(script(server, "help\n").out().contains("cluster"));
      assertTrue(script(server, "help cluster join\n").out().contains("kvcli cluster join"));
      for (String line : List.of("put a 'b", "put a \\", "shell", "--json")) {
        Ended ended = script(server, line + "\n");
        assertEquals(CliException.USAGE, ended.code(), ended.toString());
        assertEquals(1, ended.err().lines().count(), ended.err());
      }
      assertEquals(List.of(), server.requests());
    }
  }

  private static List<String> completed(String line, int port) {
    KvCli cli =
        new KvCli(
            new CliContext(
                new ByteArrayInputStream(new byte[0]),
                System.out,
                System.err,
                ask -> null,
                Map.of("RAFTKV_SERVER", "127.0.0.1:" + port),
                () -> false));
    List<Candidate> candidates = new ArrayList<>();
    new ShellCompleter(cli.context(), cli.commands())
        .complete(
            null,
            ShellLines.parser().parse(line, line.length(), Parser.ParseContext.COMPLETE),
            candidates);
    return candidates.stream().map(Candidate::value).toList();
  }

  @Test
  void completesLines() {
    assertTrue(completed("", 1).containsAll(List.of("get", "cluster", "help", "exit")));
    assertTrue(completed("cluster ", 1).containsAll(List.of("nodes", "transfer")));
    assertTrue(completed("help clu", 1).contains("cluster"));
    assertTrue(completed("watch --", 1).containsAll(List.of("--start-revision", "--json")));
    assertEquals(List.of("http", "grpc"), completed("--protocol ", 1));
    assertTrue(completed("get ", 1).contains("--raw"), "without a server");
    assertEquals(List.of(), completed("get ap", 1));
  }

  @Test
  void completesKeys() throws IOException {
    String keys = "{\"keys\":[\"app/a b\",\"app/c/1\",\"app/c/2\",\"app/\\u001b[2J\"]}";
    try (CannedServer server = CannedServer.http("127.0.0.1", keys)) {
      String asked = "GET /keys?limit=1000&prefix=app%2F&cursor=&consistency=stale ";
      for (String line :
          List.of(
              "get app/",
              "kvcli get x app/",
              "--json put app/",
              "cas --timeout 5s app/",
              "list --limit 5 --prefix app/")) {
        List<String> found = completed(line, server.port());
        assertEquals(
            List.of("app/a b", "app/c/"),
            found.stream().filter(value -> value.startsWith("app/")).toList(),
            line);
        assertEquals(asked, server.requests().getLast(), line);
      }
      int count = server.requests().size();
      for (String line : List.of("put k app/", "get --", "cluster join ", "put k --file ")) {
        assertFalse(completed(line, server.port()).contains("app/c/"), line);
      }
      assertEquals(count, server.requests().size(), "no other word needs keys");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "login ann",
        "user password ann",
        "--token x get k",
        "kvcli --api-key=x get k",
        "put k rftkv_x",
        "user add ann --password-stdin"
      })
  void keepsSecretsOutOfTheHistory(String line) {
    assertTrue(ShellHistory.isSecret(line));
    assertFalse(ShellHistory.isSecret("put login-page x"));
    assertFalse(ShellHistory.isSecret("get tokens"));
  }

  @Test
  void savesNoValuesAndRemovesThoseOfEarlierVersions() throws IOException {
    Path old = Files.createDirectory(folder.resolve("raftkv")).resolve("history");
    Files.writeString(old, "1:put db/password VALUE\n2:get old\n");
    Path file = history.file(Map.of("XDG_STATE_HOME", folder.toString()), _ -> {});
    try (Terminal terminal =
        new DumbTerminal(InputStream.nullInputStream(), OutputStream.nullOutputStream())) {
      history.attach(
          LineReaderBuilder.builder()
              .terminal(terminal)
              .variable(LineReader.HISTORY_FILE, file)
              .build());
      List.of("put k VALUE", "--json cas k 1 VALUE", "ptu k VALUE", "VALUE", "kvcli get new")
          .forEach(history::add);
      history.save();
    }
    assertEquals(6, history.size(), "the shell itself recalls each line");
    assertEquals("get old\nkvcli get new\n", Files.readString(old).replaceAll("\\d+:", ""));
  }

  @Test
  void onlyTheOwnerCanReadTheHistory() throws IOException {
    List<String> hints = new ArrayList<>();
    Path state = folder.resolve("state");
    for (Map<String, String> environment :
        List.of(
            Map.of("XDG_STATE_HOME", state.toString(), "HOME", "/no/such"),
            Map.of("HOME", folder.resolve("home").toString()),
            Map.of("HOME", folder.resolve("home").toString(), "XDG_STATE_HOME", "not/absolute"))) {
      Path file = history.file(environment, hints::add);
      assertTrue(file != null && file.startsWith(folder), String.valueOf(file));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
    assertTrue(Files.exists(state.resolve("raftkv/history")));
    assertTrue(Files.exists(folder.resolve("home/.local/state/raftkv/history")));
    assertEquals(List.of(), hints);
    assertNull(history.file(Map.of(), hints::add));
    Path blocked = Files.createFile(folder.resolve("file"));
    assertNull(history.file(Map.of("XDG_STATE_HOME", blocked.toString()), hints::add));
    assertEquals(1, hints.size(), hints.toString());
  }
}
