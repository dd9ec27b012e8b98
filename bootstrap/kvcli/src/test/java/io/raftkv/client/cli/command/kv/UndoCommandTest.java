package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.EmptyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code kvcli undo}. */
final class UndoCommandTest {
  private static final String ID = "1a3185c5f3e-5c1e77d20";
  private static final String PLAN =
      """
      {"may_be_step":true,"changes":[
        {"key":"a","kind":"changed","step":1,"old":{"value_base64":"eAox"},"new":{"value_base64":"eAoy"}},
        {"key":"b","kind":"created","step":1,"old":null,"new":{"value_base64":"G1sySg=="}},
        {"key":"c","kind":"deleted","step":1,"old":{"value_base64":"/w=="},"new":null},
        {"key":"d","kind":"changed","old":{},"new":{},"action":"skip","reason":"it has changed again since"}]}""";

  @TempDir Path home;
  private volatile String rows = row(7, 9);
  private volatile String plan = PLAN;
  private volatile String keySpace = "{\"atomic_changes\":1000}";
  private volatile Reply written =
      Reply.ok("{\"reverted\":3,\"skipped\":[],\"change_ids\":[\"12\"]}");

  private static String row(int id, int second) {
    return "{'id':'%s','time':'%s','author':'ann','api_key':'ci','deleted':4}"
        .formatted(id, Instant.ofEpochSecond(second))
        .replace('\'', '"');
  }

  private CannedServer server() throws IOException {
    return CannedServer.responding(
        request -> {
          if (request.startsWith("GET /changes")) {
            return Reply.ok("{\"changes\":[" + rows + "]}");
          }
          if (request.startsWith("POST /changes")) {
            return Reply.ok("{\"id\":\"" + ID + "\"}");
          }
          return request.startsWith("POST /revert")
              ? written
              : Reply.ok(request.startsWith("GET /revert") ? keySpace : plan);
        });
  }

  private Ended run(CannedServer server, String line) {
    return Ended.of(
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port(), "HOME", home.toString()),
        line.split(" "));
  }

  private static List<String> changesAskedFor(CannedServer server) {
    return server.requests().stream()
        .filter(request -> request.startsWith("POST /plan"))
        .map(request -> EmptyStore.bodyOf(request).path("change").asText())
        .toList();
  }

  @Test
  void showsValuesAsADiffAndNamesConflicts() throws IOException {
    try (CannedServer server = server()) {
      Ended ended = run(server, "undo --yes --values");
      assertEquals(1, ended.code());
      assertLinesMatch(
          List.of(
              "Change 7 at \\S+ by ann/ci: 4 deleted",
              "reset    a",
              "   x",
              "  -2",
              "  +1",
              "remove   b",
              "  -[^\\e]+2J",
              "restore  c",
              "  +(1 bytes)",
              "skip     d: it has changed again since",
              "Plan for change 7: 1 to restore, 1 to reset, 1 to remove, 1 to skip",
              "Reverted 3 keys; kvcli undo --change " + ID + " takes that back"),
          ended.out().lines().toList());
      assertFalse(server.writes().getFirst().matches(".*(\"new\"|\"d\").*"));
    }
  }

  @Test
  void aPipeGetsTheKeysWithoutValues() throws IOException {
    try (CannedServer server = server()) {
      String text = run(server, "undo --dry-run").out();
      assertTrue(text.contains("reset    a\nremove   b\nrestore  c\n"), text);
      String json = run(server, "undo --dry-run --json").out();
      assertTrue(json.contains("\"key\":\"a\"") && !json.contains("value_base64"), json);
      assertTrue(run(server, "undo --dry-run --json --values").out().contains("value_base64"));
    }
  }

  @Test
  void aTimeMustNameOneChange() throws IOException {
    try (CannedServer server = server()) {
      rows = row(2, 9) + "," + row(1, 9);
      assertTrue(run(server, "undo --time 1970-01-01T00:00:09Z").err().contains("Change 1 at"));
      rows = "";
      assertTrue(run(server, "undo --time 1970-01-01T00:00:08Z").err().contains("no such change"));
      assertEquals(List.of(), server.writes());
    }
  }

  @Test
  void saysWhatItCannotKnowOrDo() throws IOException {
    try (CannedServer server = server()) {
      assertTrue(run(server, "undo --dry-run").err().contains("has no change id"));
      plan = "{\"changes\":[]}";
      assertTrue(run(server, "undo --yes").err().contains("nothing to undo"));
      plan =
          "{\"incomplete\":true,\"steps_of\":[\"x\"],\"changes\":[{\"key\":\"b\",\"kind\":\"created\",\"old\":null,\"step\":1}]}";
      Ended partly = run(server, "undo --yes");
      assertEquals(1, partly.code());
      assertTrue(
          partly.err().matches("(?s).*dropped the first writes.*--change x undoes all.*"),
          partly.err());
    }
  }

  @Test
  void aRefusedPlanIsNotWritten() throws IOException {
    plan =
        PLAN.replace(
            "\"may_be_step\":true",
            "\"refusal\":{\"code\":\"half_of_rename\",\"error\":\"undo all\"}");
    try (CannedServer server = server()) {
      for (String option : List.of("--yes", "--dry-run")) {
        Ended ended = run(server, "undo new/ --change 7 " + option);
        assertEquals(1, ended.code());
        assertTrue(
            ended.err().contains("undo all: kvcli undo --change 7; nothing was changed"),
            ended.err());
      }
      assertEquals(List.of(), server.writes());
    }
  }

  @Test
  void takesListsOfChanges() throws IOException {
    try (CannedServer server = server()) {
      assertTrue(
          run(server, "undo --dry-run --change 3:8,etcd:6,3..4").out().contains("3..5,3:8:"));
      assertEquals(List.of("3..5,3:8"), changesAskedFor(server));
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
      rows = row(8, 10);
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
