package io.raftkv.client.cli.migrate.raftkv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.EmptyStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of imports at and beyond the limits of a server. */
final class ImportLimitsTest {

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
  void aKeyThatTheServerRefusesStopsTheImportBeforeItsFirstWrite() throws IOException {
    String refused =
        """
        {"changes":[{"key":"z","action":"skip","obstacle":"too_large","reason":"it is large"}],
         "refusal":{"code":"keys_refused","error":"1 key cannot be written"}}""";
    String lines = line("a", "1").repeat(1_200) + line("z", "2");
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.contains("\"more_entries\":false")
                    ? CannedServer.Reply.ok(refused)
                    : EmptyStore.respond(request))) {
      Ended ended = importing(server, lines);
      assertEquals(
          new Ended(
              CliException.REFUSED,
              "",
              "Error: 1 key cannot be written; nothing was written\n  z: it is large\n"),
          ended);
      assertEquals(ended, importing(server, lines, "--dry-run"));
      assertEquals(List.of(), server.writes());
    }
  }

  @Test
  void aValueThatFitsIntoNoRequestIsNamed() throws IOException {
    try (CannedServer server = EmptyStore.serve()) {
      Ended ended = importing(server, line("a", "1") + line("huge", "v".repeat(8_388_609)));
      assertTrue(
          ended.err().startsWith("Error: the key huge has a value of 8388609 bytes"), ended.err());
      assertEquals(List.of(), server.writes());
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
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(new Ended(0, "Imported 3 keys from '-'\n", ""), importing(server, input));
      assertEquals(List.of("a=ä b=2 c=3"), EmptyStore.steps(server));
      assertEquals("Imported 1 key from '-'\n", importing(server, input, "--skip", "4").out());
    }
  }
}
