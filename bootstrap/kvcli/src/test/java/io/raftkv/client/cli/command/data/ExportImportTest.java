package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.EmptyStore;
import io.raftkv.client.cli.transport.EventServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the export and import commands. */
final class ExportImportTest {
  private static final String LINES =
      """
      {"key":"a","value":"hällo","mark":"first"}
      {"key":"b/1","value_base64":"/w==","ttl":9500}
      {"key":"c","value":""}
      {"key_base64":"/w==","value":"x","mark":"last"}
      """;

  private static final Reply FULL = new Reply(507, "{\"error\":\"full\",\"code\":\"store_full\"}");

  @TempDir private Path folder;

  private static Ended cli(CannedServer server, String... arguments) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
  }

  private static String initial(String key, String value, long revision) {
    return EventServer.event(
        "watch",
        "",
        "{\"key\":\"%s\",%s,\"operation\":\"put\",\"version\":1,\"revision\":%d}"
            .formatted(key, value, revision));
  }

  private static Reply exportedStream(String request) {
    assertEquals("GET /watch?send_initial_value=true&prefix=p ", request);
    return Reply.ok(
        EventServer.event("open", "", "{\"revision\":6}")
            + initial("a", "\"value\":\"hällo\"", 2)
            + initial("b/1", "\"value_base64\":\"/w==\",\"ttl\":\"9.5s\",\"ttl_seconds\":9", 3)
            + initial("c", "\"value\":\"\"", 6)
            + initial("\ufffd", "\"key_base64\":\"/w==\",\"value\":\"x\"", 6)
            + EventServer.event("progress", "6", "{\"revision\":6}"));
  }

  @Test
  void exportsAllKeysAsOfOneRevision() throws IOException {
    Path file = folder.resolve("keys-2027.01.09");
    try (CannedServer server = CannedServer.responding(ExportImportTest::exportedStream)) {
      assertEquals(
          new Ended(0, "Exported 4 keys as of revision 6 to '" + file + "'\n", ""),
          cli(server, "export", "--prefix", "p", file.toString()));
      assertEquals(LINES, Files.readString(file));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      assertEquals(new Ended(0, LINES, ""), cli(server, "export", "--prefix", "p", "-"));
      Ended again = cli(server, "export", "--prefix", "p", file.toString());
      assertEquals(CliException.USAGE, again.code());
      assertTrue(again.err().contains("exists; name another file, or replace it with --force"));
      Ended json = cli(server, "--json", "export", "--prefix", "p", "--force", file.toString());
      assertEquals(
          "{\"file\":\"" + file + "\",\"count\":4,\"revision\":6,\"status\":\"success\"}\n",
          json.out());
    }
    try (var left = Files.list(folder)) {
      assertEquals(List.of(file), left.toList());
    }
  }

  @Test
  void aLostConnectionLeavesNoExportedFile() throws IOException {
    try (CannedServer server =
        CannedServer.responding(_ -> Reply.ok(initial("a", "\"value\":\"x\"", 1)))) {
      Ended ended = cli(server, "export", folder.resolve("keys.jsonl").toString());
      assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
      assertTrue(ended.err().contains("was lost; try again"), ended.err());
    }
    try (var left = Files.list(folder)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void importsAnExportedFile() throws IOException {
    Path file = Files.writeString(folder.resolve("keys.jsonl"), LINES);
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(
          new Ended(0, "'" + file + "' is sound: 4 keys would be imported\n", ""),
          cli(server, "import", "--dry-run", file.toString()));
      assertEquals(List.of(), server.writes());
      assertEquals(
          new Ended(0, "Imported 4 keys from '" + file + "'\n", ""),
          cli(server, "import", file.toString()));
      assertEquals(List.of("a=hällo b/1=\ufffd/9500ms c= \ufffd=x"), EmptyStore.steps(server));
      assertEquals(
          "{\"file\":\"" + file + "\",\"count\":1,\"dry_run\":false,\"status\":\"success\"}\n",
          cli(server, "--json", "import", "--skip", "3", file.toString()).out());
      assertEquals("\ufffd=x", EmptyStore.steps(server).getLast());
    }
  }

  @Test
  void anExportThatWasCutIsRefusedAndOneWithoutMarksIsNot() throws IOException {
    List<String> lines = LINES.lines().toList();
    Path file = folder.resolve("keys.jsonl");
    try (CannedServer server = EmptyStore.serve()) {
      for (int i = 1; i < lines.size(); i++) {
        for (List<String> part : List.of(lines.subList(0, i), lines.subList(i, lines.size()))) {
          Files.write(file, part);
          assertTrue(cli(server, "import", file.toString()).err().contains("so it was cut"));
          assertTrue(
              cli(server, "import", "--delete", "--all", file.toString())
                  .err()
                  .contains("so it was cut"));
        }
      }
      assertEquals(List.of(), server.requests());
      Files.writeString(file, LINES.replaceAll(",\"mark\":\"\\w+\"", ""));
      assertEquals(0, cli(server, "import", file.toString()).code());
    }
  }

  @Test
  void refusesAnEndingOrAFormatThatWouldMislead() throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            _ ->
                Reply.ok(
                    initial("a", "\"value\":\"\",\"ttl\":\"9s\"", 1)
                        + EventServer.event("progress", "1", "{\"revision\":1}")))) {
      for (String name : List.of("a.env", "a.csv", "a.sh")) {
        assertTrue(
            cli(server, "export", folder.resolve(name).toString())
                .err()
                .contains("an export cannot be"));
      }
      for (String name : List.of("a.yaml", "a.properties")) {
        assertTrue(
            cli(server, "export", folder.resolve(name).toString())
                .err()
                .contains("make it permanent"));
      }
    }
    try (var left = Files.list(folder)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void aStoppedImportSaysHowToContinue() throws IOException {
    String lines =
        IntStream.range(0, 1200)
            .mapToObj(i -> "{\"key\":\"" + i + "\",\"value\":\"x\"}\n")
            .collect(Collectors.joining());
    Path file = Files.writeString(folder.resolve("keys.jsonl"), lines);
    try (CannedServer server =
        CannedServer.responding(
            request -> request.contains("\"key\":\"1000\"") ? FULL : EmptyStore.respond(request))) {
      Ended ended = cli(server, "import", file.toString());
      assertEquals(
          "Error: full; stopped after line 1000 of 1200, continue with kvcli import"
              + " --skip 1000 "
              + file
              + "\n",
          ended.err());
      assertEquals(CliException.REFUSED, ended.code());
      assertEquals(2, server.writes().size());
    }
  }

  @Test
  void anImportWhoseFirstStepFailsStartsAgain() throws IOException {
    Path file = Files.writeString(folder.resolve("keys.jsonl"), LINES);
    try (CannedServer server =
        CannedServer.responding(
            request -> request.startsWith("POST /revert") ? FULL : EmptyStore.respond(request))) {
      assertEquals(
          "Error: full; stopped at the first lines, start again with kvcli import " + file + "\n",
          cli(server, "import", file.toString()).err());
    }
  }

  @Test
  void sendsBigValuesInSeparateBatches() throws IOException {
    String big = "{\"key\":\"k\",\"value\":\"" + "x".repeat(600 << 10) + "\"}\n";
    Path file = Files.writeString(folder.resolve("keys.jsonl"), big.repeat(3));
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(0, cli(server, "import", file.toString()).code());
      assertEquals(3, server.writes().size());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "x                                        | not valid JSON: ",
        "[1]                                      | not a JSON object",
        "{\"key\":\"a\",\"value\":\"1\"} {}       | not valid JSON: ",
        "{\"key\":\"a\"}                          | it must have either value or value_base64",
        "{\"value\":\"a\"}                        | it must have either key or key_base64",
        "{\"key\":\"a\",\"key_base64\":\"YQ==\",\"value\":\"\"} | it must have either key or",
        "{\"key\":\"\",\"value\":\"a\"}           | the key is empty",
        "{\"key\":1,\"value\":\"a\"}              | key must be a string",
        "{\"key\":\"a\",\"value_base64\":\"!\"}   | value_base64 is not base64",
        "{\"key_base64\":\"!\",\"value\":\"\"} | key_base64 is not base64",
        "{\"key\":\"a\",\"value\":\"\",\"ttl\":0} | ttl must be a positive number",
        "{\"key\":\"a\",\"value\":\"\",\"ttl\":1.5} | ttl must be a positive number",
        "{\"key\":\"a\",\"value\":\"\",\"t\\u001b\":1} | unknown field: t?",
        "{\"key\":\"a\",\"value\":\"\\ud800\"}     | value has half a surrogate pair",
      })
  void writesNothingFromAnInvalidFile(String line, String expected) throws IOException {
    Path file = Files.writeString(folder.resolve("keys.jsonl"), LINES + line + "\n" + LINES);
    try (CannedServer server = EmptyStore.serve()) {
      Ended ended = cli(server, "import", file.toString());
      assertEquals(CliException.USAGE, ended.code(), ended.toString());
      assertEquals(1, ended.err().lines().count(), ended.err());
      assertTrue(ended.err().contains("line 5 of " + file + ": " + expected), ended.err());
      assertTrue(ended.err().endsWith("; nothing was written\n"), ended.err());
      assertEquals(List.of(), server.requests());
    }
  }

  @Test
  void reportsOtherFileErrors() throws IOException {
    Path file = folder.resolve("keys.jsonl");
    try (CannedServer server = EmptyStore.serve()) {
      assertTrue(cli(server, "import", file.toString()).err().contains("there is no such file"));
      Files.writeString(file, LINES);
      assertTrue(
          cli(server, "import", "--skip", "5", file.toString()).err().contains("has 4 lines"));
      assertTrue(cli(server, "import", "--skip", "-1", file.toString()).err().contains("--skip"));
      Files.write(file, new byte[] {'"', (byte) 0xff, '"', '\n'});
      Ended binary = cli(server, "import", file.toString());
      assertTrue(binary.err().contains("is not UTF-8 text after line 0"), binary.err());
      assertFalse(binary.code() == 0);
      assertEquals(List.of(), server.requests());
    }
  }

  @Test
  void aKeyWithALeaseIsExportedOnRequestAndEndsAfterAnImportToo() throws IOException {
    String events =
        initial("a", "\"value\":\"\",\"lease\":\"a1\"", 1)
            + initial("b", "\"value\":\"\",\"lease\":\"a1\",\"ttl\":\"2s\"", 2)
            + initial("c", "\"value\":\"\",\"lease\":\"b2\"", 3)
            + initial("lock/a1", "\"value\":\"\",\"lease\":\"a1\"", 3)
            + EventServer.event("progress", "3", "{\"revision\":3}");
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.startsWith("GET /leases/b2")
                    ? new Reply(404, "{\"code\":\"lease_not_found\"}")
                    : Reply.ok(
                        request.startsWith("GET /leases/a1") ? "{\"ttl\":\"5m0s\"}" : events))) {
      assertEquals(
          """
          {"key":"a","value":"","ttl":300000,"mark":"first"}
          {"key":"b","value":"","ttl":2000}
          {"key":"c","value":"","ttl":60000,"mark":"last"}
          """,
          cli(server, "export", "--with-leases", "-").out());
      Ended plain = cli(server, "export", "-");
      assertEquals("", plain.out());
      assertTrue(plain.err().contains("leaves out 4 keys with a lease"), plain.err());
    }
  }
}
