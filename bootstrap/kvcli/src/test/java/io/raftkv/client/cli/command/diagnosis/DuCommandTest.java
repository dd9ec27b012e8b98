package io.raftkv.client.cli.command.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code kvcli du}. */
final class DuCommandTest {
  private static final String USAGE =
      """
      {"total":{"keys":3,"bytes":1546,"versions":1,"history_bytes":7},
       "entries":[{"key":"\\u001b[2J/","keys":2,"bytes":1536,"versions":1,"history_bytes":7}],
       "rest":{"keys":1,"bytes":10,"versions":0,"history_bytes":0},
       "largest_keys":[{"key":"x","key_base64":"/w==","bytes":1000}],
       "history_gaps":{"limit":"cut"}}
      """;

  @TempDir Path home;

  private Ended run(CannedServer server, String line) {
    return Ended.of(
        new ByteArrayInputStream(new byte[0]),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port(), "HOME", home.toString()),
        line.split(" "));
  }

  @Test
  void printsNamesAsTextAndSaysWhatIsMissing() throws IOException {
    String tables =
        """
        KEYS  SIZE     OLD VERSIONS  HISTORY  NAME
        2     1.5 KiB  1             7 B      ?[2J/
        1     10 B     0             0 B      (the rest)
        3     1.5 KiB  1             7 B      (total)

        SIZE    LARGEST KEYS
        1000 B  x (base64 /w==)
        """;
    try (CannedServer server = CannedServer.http("127.0.0.1", USAGE)) {
      assertEquals(
          new Ended(0, tables, "Note: cut; --history all counts everything\n"), run(server, "du"));
      assertTrue(run(server, "du --json --base64-keys").out().contains("\"key\":\"/w==\""));
    }
  }

  @Test
  void namesBadOptions() throws IOException {
    try (CannedServer server = CannedServer.responding(_ -> new CannedServer.Reply(404, "{}"))) {
      for (String bad : List.of("--limit 0", "--history x", "--identity f", "--from f --stale")) {
        assertEquals(2, run(server, "du " + bad).code(), bad);
      }
    }
  }
}
