package io.raftkv.client.cli.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests of output in which existing scripts search for fixed texts. */
final class NodeCommandsTest {
  private static String outputOf(String reply, String... arguments) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", reply)) {
      Ended ended = Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
      assertEquals(0, ended.code(), ended.toString());
      return ended.out();
    }
  }

  @Test
  void printsTheStatusFirst() throws IOException {
    String healthy = "{\"status\":\"healthy\",\"state\":\"leader\",\"leader\":\"h:1\"}";
    assertEquals(
        "Server is healthy\n  state: leader\n  leader: h:1\n", outputOf(healthy, "health"));
    assertEquals(healthy + "\n", outputOf(healthy, "--json", "health"));
    assertEquals("Server is ready\n", outputOf("{\"status\":\"ready\"}", "ready"));
    assertEquals("Server status: odd\n", outputOf("{\"status\":\"odd\"}", "ready"));
  }

  @Test
  void printsEachElementOfAList() throws IOException {
    String reply = "{\"status\":\"healthy\",\"alarms\":[\"a\",\"b\"],\"c\":[{\"d\":1}]}";
    assertEquals("Server is healthy\n  alarms: a, b\n  c: {\"d\":1}\n", outputOf(reply, "health"));
  }

  @Test
  void printsStatisticsUnderFixedNames() throws IOException {
    String reply =
        "{\"gets\":1,\"puts\":2,\"deletes\":3,\"key_count\":4,\"cache\":{\"hits\":5},"
            + "\"store\":{\"gets\":1}}";
    assertEquals(
        """
        === Server Statistics ===
          Gets:      1
          Puts:      2
          Deletes:   3
          Key Count: 4
          cache:
            hits: 5
        """,
        outputOf(reply, "stats"));
  }
}
