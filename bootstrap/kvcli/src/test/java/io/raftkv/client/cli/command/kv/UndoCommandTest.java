package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of {@code kvcli undo}. */
final class UndoCommandTest {
  private static final String PLAN =
      """
      {"changes":[
        {"key":"a","kind":"changed","old":{"value_base64":"eAox"},"new":{"value_base64":"eAoy"}},
        {"key":"b","kind":"created","old":null,"new":{"value_base64":"G1sySg=="}},
        {"key":"c","kind":"deleted","old":{"value_base64":"/w=="},"new":null},
        {"key":"d","kind":"changed","old":{},"new":{},"obstacle":"changed"}]}""";

  @TempDir Path home;
  private volatile String rows = row(7, 9, false);
  private volatile Reply written =
      Reply.ok("{\"reverted\":3,\"skipped\":[],\"change_ids\":[\"12\"]}");

  private static String row(int id, int second, boolean isStep) {
    return "{'id':'%s','time':'%s','author':'ann','api_key':'ci','deleted':4,'bulk_delete':%s}"
        .formatted(id, Instant.ofEpochSecond(second), isStep)
        .replace('\'', '"');
  }

  private CannedServer server() throws IOException {
    return CannedServer.responding(
        request -> {
          if (request.startsWith("GET /changes")) {
            return Reply.ok("{\"changes\":[" + rows + "]}");
          }
          return request.startsWith("POST") ? written : Reply.ok(PLAN);
        });
  }

  private Ended run(CannedServer server, String line) {
    return Ended.of(
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port(), "HOME", home.toString()),
        line.split(" "));
  }

  private static List<String> changesAskedFor(CannedServer server) {
    return server.requests().stream()
        .filter(request -> request.startsWith("GET /diff"))
        .map(request -> request.replaceAll(".*change=([0-9:]+).*", "$1"))
        .toList();
  }

  @Test
  void showsRemovalsFirstAndValuesAsADiffAndNamesConflicts() throws IOException {
    try (CannedServer server = server()) {
      Ended ended = run(server, "undo --yes");
      assertEquals(1, ended.code());
      assertLinesMatch(
          List.of(
              "Change 7 at \\S+ by ann/ci: 4 deleted",
              "remove   b",
              "  -[^\\e]+2J",
              "reset    a",
              "   x",
              "  -2",
              "  +1",
              "restore  c",
              "  +(1 bytes)",
              "skip     d: it has changed again since",
              "Plan for change 7: 1 to restore, 1 to reset, 1 to remove, 1 to skip",
              "Reverted 3 keys; kvcli undo --change 12 takes that back"),
          ended.out().lines().toList());
      assertFalse(server.writes().getFirst().matches(".*(\"new\"|\"d\").*"));
    }
  }

  @Test
  void aTimeNamesAllStepsOfADeletionButNoOtherChange() throws IOException {
    rows = String.join(",", row(6, 11, true), row(5, 10, false), row(4, 10, true), row(3, 9, true));
    try (CannedServer server = server()) {
      assertEquals(0, run(server, "undo --dry-run --time 1970-01-01T00:00:09Z").code());
      assertEquals(List.of("6", "4", "3"), changesAskedFor(server));
      rows = row(2, 9, false) + "," + row(1, 9, false);
      assertTrue(run(server, "undo --time 1970-01-01T00:00:09Z").err().contains("Change 1 at"));
      assertTrue(run(server, "undo --time 1970-01-01T00:00:08Z").err().contains("no such change"));
      assertEquals(List.of(), server.writes());
    }
  }

  private static String row(int id, int second, int written, int deleted) {
    return "{'id':'%s','time':'%s','written':%s,'deleted':%s,'bulk_delete':%s}"
        .formatted(id, Instant.ofEpochSecond(second), written, deleted, deleted > 1)
        .replace('\'', '"');
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --time 1970-01-01T00:00:10Z", " --time 1970-01-01T00:00:11Z"})
  void anyStepNamesTheWholeDeletionEvenIfTheLastHasOneKey(String time) throws IOException {
    rows =
        String.join(
            ",",
            row(6, 12, 0, 0),
            row(5, 11, 0, 1),
            row(4, 10, 0, 500),
            row(3, 9, 0, 500),
            row(2, 8, 0, 1),
            row(1, 8, 500, 0));
    try (CannedServer server = server()) {
      assertEquals("", run(server, "undo --dry-run" + time).err());
      assertEquals(List.of("5", "4", "3"), changesAskedFor(server));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --time 1970-01-01T00:00:09Z", " --time 1970-01-01T00:00:11Z"})
  void aStepOfAnImportNamesTheOthers(String time) throws IOException {
    rows =
        String.join(",", row(5, 13, 7, 0), row(4, 11, 500, 0), row(3, 9, 500, 0), row(2, 8, 1, 0));
    try (CannedServer server = server()) {
      String warning = run(server, "undo --dry-run" + time).err();
      assertTrue(warning.contains("one of 3 steps, as of an import; --change 3..5 "), warning);
      assertEquals(1, changesAskedFor(server).size());
    }
  }

  @Test
  void takesListsOfChanges() throws IOException {
    try (CannedServer server = server()) {
      assertTrue(run(server, "undo --dry-run --change 3:8,5,3..4").out().contains("3..5,3:8:"));
      assertEquals(List.of("5", "4", "3", "3:8"), changesAskedFor(server));
      String many = "undo --dry-run --change 1001,1003,1005,1007,1009,1011,1013,1015";
      assertTrue(run(server, many).out().contains(",1013,…: "));
      for (String wrong : List.of("0", "5..4", "1,", "1..99999999", "x")) {
        assertEquals(2, run(server, "undo --change " + wrong).code(), wrong);
      }
    }
  }

  /** A later undo without options means a later mistake. */
  @Test
  void aPlanIsContinuedOnlyOnRequest() throws IOException {
    Reply done = written;
    written = new Reply(507, "{\"code\":\"store_full\",\"error\":\"full\"}");
    try (CannedServer server = server()) {
      assertTrue(run(server, "undo --yes").err().contains("The plan stays in"));
      assertTrue(run(server, "undo --yes --change 8").err().contains("nothing was changed"));
      rows = row(8, 10, false);
      written = done;
      assertTrue(run(server, "undo --yes").err().contains("undo of change 7 with --continue"));
      assertEquals(2, run(server, "undo --yes --continue --change 7").code());
      assertEquals(0, run(server, "undo --yes --continue").code());
      assertTrue(run(server, "undo --yes --continue").err().contains("no unfinished undo"));
      assertEquals(List.of("7"), changesAskedFor(server));
      assertEquals(1, run(server, "undo --abandon --yes").code());
    }
  }

  @Test
  void aStandbyShowsThePlanButGetsNoWritesAndLeavesNoPlan() throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request -> Reply.ok(request.startsWith("GET /revert") ? "{\"standby\":true}" : PLAN))) {
      assertEquals(0, run(server, "undo --change 7 --dry-run").code());
      assertTrue(run(server, "undo --change 7 --yes").err().contains("is a standby"));
      assertEquals(List.of(), server.writes());
      assertTrue(run(server, "undo --abandon --yes").err().contains("no unfinished undo"));
    }
  }
}
