package io.raftkv.client.cli.migrate.raftkv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of imports at and beyond the limits of a server. */
final class ImportLimitsTest {
  private static final String SMALL =
      "{\"max_request_size\":1000,\"max_key_size\":10,\"writable\":[{\"to_base64\":\"eA==\"},{\"from_base64\":\"eQ==\"}]}";

  private static String line(String key, String value) {
    return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
  }

  private static Ended importing(CannedServer server, String lines, String... options) {
    return importing(server, lines.getBytes(StandardCharsets.UTF_8), options);
  }

  private static Ended importing(CannedServer server, byte[] input, String... options) {
    return Ended.of(
        new ByteArrayInputStream(input),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        Stream.concat(Stream.of("import", "-"), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void eachRequestFitsTheLimit() throws IOException {
    String zeros = line("z", "\\u0000".repeat(300));
    String binaryKey = "{\"key_base64\":\"/w==\",\"value\":\"" + "v".repeat(1_000) + "\"}\n";
    try (CannedServer server = CannedServer.http("127.0.0.1", SMALL)) {
      String lines = zeros.repeat(3) + line("a/b", "v".repeat(1_000)) + binaryKey + zeros;
      assertEquals(new Ended(0, "Imported 6 keys from '-'\n", ""), importing(server, lines));
      List<String[]> writes = server.writes().stream().map(each -> each.split(" ", 3)).toList();
      assertEquals(
          List.of("/batch", "/batch", "/keys/a%2Fb", "/import", "/batch"),
          writes.stream().map(each -> each[1]).toList());
      assertTrue(
          writes.stream().allMatch(each -> each[1].equals("/import") || each[2].length() <= 1_000));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "big         | 1001 | has a value of 1001 bytes, and the server's performance.max_request_size is 1000",
        "huge     | 8388609 | has a value of 8388609 bytes, and performance.max_request_size can be at most",
        "abcdefghijk |    1 | has 11 bytes, and the server's performance.max_key_size is 10",
        "x1          |    1 | is outside of the scopes",
      })
  void refusesBeforeTheFirstWrite(String key, int bytes, String reason) throws IOException {
    String lines = line("a", "1").repeat(600) + line(key, "v".repeat(bytes));
    try (CannedServer server = CannedServer.http("127.0.0.1", SMALL)) {
      Ended ended = importing(server, lines);
      assertEquals(CliException.REFUSED, ended.code());
      assertTrue(ended.err().startsWith("Error: the key " + key + " " + reason), ended.err());
      assertEquals(ended, importing(server, lines, "--dry-run"));
      assertEquals(List.of(), server.writes());
    }
  }

  @Test
  void countsTheMemoryWithoutTheKeysThatAreReplaced() throws IOException {
    String state =
        "{\"quotas\":[{\"name\":\"storage.quota_bytes\",\"quota_bytes\":300,\"used_bytes\":142}],\"entries\":[{\"key\":\"a\",\"value\":\"0\"}]}";
    String fitting = line("a", "1") + line("b", "2") + line("b", "3");
    try (CannedServer server = CannedServer.http("127.0.0.1", state)) {
      String err = importing(server, fitting + line("c", "4")).err();
      assertTrue(
          err.contains(
              "from c on: the import needs 284 bytes of memory, and storage.quota_bytes leaves 158 of 300"),
          err);
      assertEquals(List.of(), server.writes());
      assertEquals(0, importing(server, fitting).code());
      assertEquals(0, importing(server, fitting + line("c", "4"), "--ignore-quota").code());
    }
  }

  @Test
  void valuesOnDiskDoNotFillTheQuotaOfTheHeap() throws IOException {
    String state =
        "{\"quotas\":[{\"name\":\"heap\",\"quota_bytes\":300,\"heap_only\":true}],\"entries\":[]}";
    try (CannedServer server = CannedServer.http("127.0.0.1", state)) {
      String err = importing(server, line("a", "v".repeat(1_023))).err();
      assertTrue(err.contains("heap leaves 300 of 300"), err);
      assertEquals(0, importing(server, line("a", "v".repeat(1_024))).code());
      assertEquals(0, importing(server, line("a", "v".repeat(200))).code(), "keys are packed");
    }
  }

  @Test
  void aDryRunWithoutAServerSaysWhatItLeftOut() throws IOException {
    CannedServer stopped = CannedServer.http("127.0.0.1", "{}");
    stopped.close();
    Ended ended = importing(stopped, line("a", "1"), "--dry-run");
    assertEquals("'-' is sound: 1 key would be imported\n", ended.out());
    assertTrue(ended.err().startsWith("Only the file is checked"), ended.err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void blankLinesAndAByteOrderMarkAreOrdinary(String charset) throws IOException {
    String text =
        "\ufeff" + line("a", "ä") + "\n \t\n" + line("b", "2") + "\n" + line("c", "3").strip();
    byte[] input = text.replace("\n", "\r\n").getBytes(Charset.forName(charset));
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertEquals(new Ended(0, "Imported 3 keys from '-'\n", ""), importing(server, input));
      assertTrue(server.writes().getFirst().contains("\"ä\""));
      assertEquals("Imported 1 key from '-'\n", importing(server, input, "--skip", "4").out());
    }
  }
}
