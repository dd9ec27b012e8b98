package io.raftkv.client.cli.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StandbyCommandsTest {
  @ParameterizedTest
  @CsvSource({"false, false, false", "true, false, true", "false, true, true"})
  void aPromotionWarnsIfItEndsTheHistory(boolean ownRevisions, boolean force, boolean warns)
      throws IOException {
    String status =
        "{\"role\":\"following\",\"revision\":3,\"own_revisions\":" + ownRevisions + "}";
    try (CannedServer server = CannedServer.http("127.0.0.1", status)) {
      Ended ended =
          Ended.of(
              new ByteArrayInputStream(new byte[0]),
              Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
              "standby",
              "promote",
              "--yes",
              "--force=" + force);
      assertEquals("This cluster is the primary, at revision 3\n", ended.out());
      assertEquals(warns, ended.err().contains("ends the history"), ended::toString);
    }
  }
}
