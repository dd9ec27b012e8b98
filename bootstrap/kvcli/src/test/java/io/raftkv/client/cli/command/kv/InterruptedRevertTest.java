package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of a revert that has written the key a and failed at b, after which the history is gone.
 */
final class InterruptedRevertTest {
  /** A plan that every later version must read. */
  private static final String FORMAT_1 =
      """
      -29810e3e {"format":1,"to":"10m","millis":1000,"revision":0,"keep_created":false,"began_millis":601000}
      +b80d2b0e {"changes":[{"key":"a"}]}
      -f03e9bfa {"changes":[{"key":"b"}]}
      -c82ff456 {"changes":[{"key":"c"}]}
      """;

  private static final Reply DONE = Reply.ok("{\"reverted\":1,\"skipped\":[]}");

  @TempDir Path state;
  private CannedServer server;
  private Path plan;
  private volatile String keySpace = "one";
  private volatile boolean compacted;
  private volatile Reply forB = new Reply(507, "{\"code\":\"store_full\"}");

  @BeforeEach
  void interrupt() throws IOException {
    server = CannedServer.responding(this::respond);
    assertEquals(1, revert("--to 10m --yes").code());
    forB = DONE;
    try (Stream<Path> plans = Files.list(state.resolve("raftkv/reverts"))) {
      plan = plans.findAny().orElseThrow();
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Reply respond(String request) {
    if (request.startsWith("GET /time")) {
      return Reply.ok("{\"time\":\"" + Instant.now() + "\"}");
    }
    if (request.startsWith("GET /revert")) {
      return Reply.ok("{\"key_space\":\"" + keySpace + "\"}");
    }
    if (request.startsWith("POST /changes")) {
      return Reply.ok("{}");
    }
    if (request.startsWith("POST /revert")) {
      compacted = true;
      return request.contains("\"b\"") ? forB : DONE;
    }
    if (compacted) {
      return new Reply(410, "{\"error\":\"compacted\"}");
    }
    return Reply.ok(
        request.contains("\"cursor\":\"b\"")
            ? "{\"changes\":[{\"key\":\"b\",\"old\":null,\"step\":2}]}"
            : "{\"changes\":[{\"key\":\"a\",\"old\":null,\"step\":1}],\"next_cursor\":\"b\"}");
  }

  private Ended revert(String options) {
    return Ended.of(
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port(), "XDG_STATE_HOME", state.toString()),
        ("revert p " + options).split(" "));
  }

  private String sentKeys() {
    return server.writes().stream()
        .map(request -> request.replaceAll(".*\"key\":\"(.)\".*", "$1"))
        .collect(Collectors.joining());
  }

  @Test
  void theSameCommandSendsTheRest() throws IOException {
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(plan)));
    assertTrue(revert("--to 10m --dry-run").out().startsWith("reset    b\nPlan"));
    assertEquals(0, revert("--to 10m --yes").code());
    assertEquals("abb", sentKeys());
    assertFalse(Files.exists(plan));
  }

  @Test
  void otherStoresAndOptionsLeaveThePlanUntilItIsAbandoned() {
    keySpace = "two";
    assertTrue(revert("--to 10m --yes").err().contains("compacted"));
    keySpace = "one";
    assertTrue(revert("--to 20m --yes").err().contains("--abandon"));
    assertTrue(revert("--to 10m --keep-created --yes").err().contains("--abandon"));
    assertEquals(1, revert("--abandon").code());
    assertEquals(0, revert("--abandon --yes").code());
    assertEquals("ab", sentKeys());
    assertFalse(Files.exists(plan));
  }

  @Test
  void aForbiddenKeyStaysInThePlan() {
    forB = Reply.ok("{\"skipped\":[{\"key\":\"b\",\"obstacle\":\"forbidden\"}]}");
    assertEquals(1, revert("--to 10m --yes").code());
    forB = DONE;
    assertEquals(0, revert("--to 10m --yes").code());
    assertEquals("abbb", sentKeys());
  }

  @Test
  void anOldPlanNeedsItsExactTime() throws IOException {
    Files.writeString(plan, FORMAT_1);
    assertEquals(1, revert("--to 10m --yes").code());
    assertEquals(0, revert("--to 1970-01-01T00:00:01Z --yes").code());
    assertEquals("abbc", sentKeys());
  }

  @Test
  void damageCostsOnlyItsLine() throws IOException {
    Files.writeString(plan, FORMAT_1.replace("\"b\"", "\"x\""));
    assertEquals(1, revert("--to 1970-01-01T00:00:01Z --yes").code());
    assertEquals("abc", sentKeys());
    assertTrue(Files.exists(plan));

    assertTrue(revert("--to 1970-01-01T00:00:01Z --yes").err().contains("and then revert anew"));
    compacted = false; // a new plan needs the history
    assertEquals(0, revert("--abandon --yes").code());
    assertEquals(0, revert("--to 10m --yes").code());
    assertEquals("abcab", sentKeys());
  }
}
