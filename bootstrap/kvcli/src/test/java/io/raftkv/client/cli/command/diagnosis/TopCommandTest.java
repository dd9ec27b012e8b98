package io.raftkv.client.cli.command.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TopCommandTest {
  private static Ended run(Reply reply, String... arguments) throws IOException {
    try (CannedServer server = CannedServer.responding(_ -> reply)) {
      return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
    }
  }

  @Test
  void printsNamesAsText() throws IOException {
    String body =
        """
        {"nodes":["n1"],"missing":[{"node":"n2","reason":"silent"}],
         "keys":[{"key":"a\\u001b[2J","cost":2500000,"requests":0.2},{"key":"","key_base64":"/w=="}],
         "slow":[{"node":"n1","user":"ann","address":"::1","port":7,"method":"POST /auth/login",
                  "status":"200","age_ms":3100,"total_ms":120}]}
        """;
    assertEquals(
        """
        Load per second on n1, by cost
        Without n2: silent

        COST  REQUESTS  BYTES  SCANNED  EVENTS  KEY
        2.5M  0.2       0      0        0       a?[2J
        0     0         0      0        0       (base64) /w==

        Slow requests, in milliseconds
        AGE  TOTAL  QUEUE  QUORUM  DISK  APPLY  SENDING  NODE  STATUS  CLIENT       REQUEST
        3s   120    -      -       -     -      -        n1    200     ann@[::1]:7  POST /auth/login
        """,
        run(new Reply(200, body, false), "top").out());
  }

  @Test
  void explainsTheWrongPortAndBadOptions() throws IOException {

    assertTrue(
        run(new Reply(404, "{\"code\":5}", true), "top")
            .err()
            .contains("RAFTKV_SERVER__ENABLE_HTTP=true"));
    assertEquals(CliException.USAGE, run(Reply.ok("{}"), "top", "--sort", "size").code());
    assertEquals(CliException.USAGE, run(Reply.ok("{}"), "top", "--limit", "0").code());
  }
}
