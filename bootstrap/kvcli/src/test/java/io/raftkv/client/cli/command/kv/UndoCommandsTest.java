package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of {@code kvcli history}, {@code diff}, {@code revert} and {@code --at}. */
final class UndoCommandsTest {
  private static final String DELETED =
      "{\"key\":\"a\",\"kind\":\"deleted\",\"old\":{\"value_base64\":\"MQ==\"}}";
  private static final String PAGE =
      """
      {"changes":[{"key":"a","kind":"deleted","old":{"value_base64":"MQ=="},"step":1},
        {"key":"b","kind":"created","old":null,"step":1}]}""";

  @TempDir Path home;

  private Ended run(CannedServer server, String input, String line) {
    return Ended.of(
        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port(), "HOME", home.toString()),
        line.split(" "));
  }

  @Test
  void aDurationCountsBackFromTheStoresTime() throws IOException {
    String time = "{\"time\":\"2001-02-03T04:15:00Z\"}";
    for (String line :
        List.of(
            "revert p --dry-run --to",
            "diff --since",
            "changes --until",
            "get a --at",
            "list --at")) {
      try (CannedServer server =
          CannedServer.responding(
              request -> CannedServer.Reply.ok(request.startsWith("GET /time") ? time : PAGE))) {
        var _ = run(server, "", line + " 10m");

        assertTrue(server.requests().getLast().contains("2001-02-03T04:05:00Z"), line);
      }
    }
  }

  @Test
  void writesNothingWithoutConsent() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", PAGE)) {
      assertEquals(
          "deleted  a  was 1\ncreated  b\n2 keys differ from revision 5\n",
          run(server, "", "diff --since 5 --values").out());
      assertEquals(
          "restore  a\nremove   b\nPlan for revision 5: 1 to restore, 0 to reset, 1 to remove, 0 to skip\n",
          run(server, "", "revert p --to 5 --dry-run --yes").out());
      assertEquals(1, run(server, "", "revert p --to 5").code());
      assertEquals(1, run(server, "n\n", "revert p --to 5").code());
      assertEquals(List.of(), server.writes());
    }
  }

  @ParameterizedTest
  @CsvSource({"--one-by-one, --one-by-one", "--one-by-one, ''", "'', --one-by-one"})
  void oneByOneSendsEachKeyAlone(String first, String second) throws IOException {
    var written = CannedServer.Reply.ok("{\"reverted\":1,\"skipped\":[]}");
    var full = new CannedServer.Reply(507, "{\"code\":\"store_full\",\"error\":\"full\"}");
    Iterator<CannedServer.Reply> replies = List.of(full, written, written).iterator();
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.startsWith("POST /revert")
                    ? replies.next()
                    : CannedServer.Reply.ok(PAGE))) {
      assertTrue(run(server, "", "revert p --to 5 --yes " + first).err().contains("plan stays"));
      Ended ended = run(server, "", "revert p --to 5 --yes " + second);

      assertTrue(ended.out().endsWith("Reverted 2 keys\n"), ended.toString());
      assertEquals(
          List.of(
              "POST /revert {\"changes\":[" + DELETED + "]}",
              "POST /revert {\"changes\":[{\"key\":\"b\",\"kind\":\"created\",\"old\":null}]}"),
          server.writes().stream().skip(1).toList());
    }
  }

  @Test
  void repeatsAPageOfUnknownOutcomeAndNamesSkippedKeys() throws IOException {
    Iterator<CannedServer.Reply> replies =
        List.of(
                CannedServer.Reply.ok("{\"key_space\":\"one\"}"),
                CannedServer.Reply.ok(PAGE),
                new CannedServer.Reply(503, "{\"code\":\"outcome_unknown\"}"),
                CannedServer.Reply.ok(
                    "{\"reverted\":0,\"skipped\":[{\"key\":\"a\",\"reason\":\"it has changed since the plan\"}]}"))
            .iterator();
    try (CannedServer server =
        CannedServer.responding(
            request ->
                request.startsWith("POST /changes")
                    ? CannedServer.Reply.ok("{}")
                    : replies.next())) {
      Ended ended = run(server, "y\n", "revert p --to 5 --keep-created");

      assertEquals(1, ended.code());
      assertTrue(
          ended.out().endsWith("a: it has changed since the plan\nReverted 0 keys\n"),
          ended.toString());
      assertEquals(server.writes().get(0), server.writes().get(1));
      assertTrue(
          server.requests().stream()
              .anyMatch(request -> request.contains("\"keep_created\":true")));
    }
  }

  @Test
  void aDamagedHistoryIsAskedOfOtherServersButNotRetried() throws IOException {
    String first = "{\"next_cursor\":\"c\",\"changes\":[]}";
    var damage =
        new CannedServer.Reply(503, "{\"code\":\"history_damaged\",\"error\":\"5 is damaged\"}");
    for (String line : List.of("changes", "diff --since 1")) {
      try (CannedServer server =
              CannedServer.responding(
                  request -> request.contains("cursor=c") ? damage : CannedServer.Reply.ok(first));
          CannedServer intact = CannedServer.http("127.0.0.1", "{\"changes\":[]}")) {
        Ended ended = run(server, "", line);
        assertEquals(1, ended.code());
        assertTrue(ended.err().contains("5 is damaged"), ended.toString());
        assertEquals(2, server.requests().size());

        String both = " --server 127.0.0.1:" + server.port() + ",127.0.0.1:" + intact.port();
        assertEquals(0, run(server, "", line + both).code());
      }
    }
  }

  @Test
  void printsAHistory() throws IOException {
    String events =
        "{\"events\":[{\"revision\":7,\"time\":null,\"author\":null,\"kind\":\"put\",\"size\":900}]}";
    try (CannedServer server = CannedServer.http("127.0.0.1", events)) {
      assertEquals(
          "REVISION  TIME  AUTHOR  KIND  VALUE\n7         -     -       put   (900 bytes)\n",
          run(server, "", "history a").out());
    }
  }

  @Test
  void refusesAServerThatIgnoresTheTime() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertTrue(
          run(server, "", "get a --at 2001-02-03T04:05:00Z")
              .err()
              .contains("cannot read at a time"));
      assertTrue(
          run(server, "", "list --at 2001-02-03T04:05:00Z")
              .err()
              .contains("cannot read at a time"));
    }
  }

  @Test
  void takesTheRevisionsOfEtcdsApi() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", PAGE)) {
      for (String line : List.of("get a --revision", "diff --since", "revert p --dry-run --to")) {
        assertEquals(0, run(server, "", line + " etcd:6").code());
        assertTrue(server.requests().getLast().matches(".*revision(=|\":)5.*"), line);
        assertEquals(2, run(server, "", line + " etcd:1").code());
      }
      assertTrue(run(server, "", "revert p --to 6").err().contains("give --to etcd:6"));
    }
  }

  private static String change(int second, int deleted) {
    return "{'id':'%s','time':'%s','author':'ann','deleted':%s,'steps':3,'key':'k','before':'7','message':'a\\nb'}"
        .formatted(second, Instant.ofEpochSecond(second), deleted)
        .replace('\'', '"');
  }

  @Test
  void listsChangesAcrossPages() throws IOException {
    String first = "{\"next_cursor\":\"c\",\"changes\":[" + change(9, 1200) + "]}";
    String second = "{\"changes\":[" + change(8, 2) + "]}";
    try (CannedServer server =
        CannedServer.responding(
            request -> CannedServer.Reply.ok(request.contains("cursor=c") ? second : first))) {
      assertEquals(3, run(server, "", "changes").out().lines().count());
      for (String option : List.of("--limit 1", "--min-keys 1000")) {
        assertLinesMatch(
            List.of(
                "TIME +AUTHOR +KEYS +BEFORE +FIRST KEY +CHANGE +MESSAGE",
                "\\S+ +ann +1200 deleted in 3 steps +7 +k +9 +a.+b"),
            run(server, "", "changes " + option).out().lines().toList());
      }
      assertTrue(
          run(server, "", "changes /w== --base64-keys --json --limit 1")
              .out()
              .contains("\"key\":\"aw==\""));
      assertEquals(2, run(server, "", "changes --min-keys 0").code());
    }
  }
}
