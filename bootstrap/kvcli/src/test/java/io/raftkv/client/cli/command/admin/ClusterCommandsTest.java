package io.raftkv.client.cli.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the commands on the cluster, and of transactions. */
final class ClusterCommandsTest {
  private static final String NODES =
      "{\"nodes\":[{\"id\":\"n1\",\"address\":\"a:7001\",\"suffrage\":\"Voter\",\"state\":\"Leader\","
          + "\"http_addr\":\"a:8081\",\"match_index\":9,\"lag\":0,\"applied_index\":9,"
          + "\"version\":\"1.0.0\",\"commit\":\"0123abcd\"},"
          + "{\"id\":\"n2\",\"address\":\"b:7001\",\"suffrage\":\"Nonvoter\",\"state\":\"Follower\","
          + "\"http_addr\":\"\",\"match_index\":7,\"lag\":2,\"applied_index\":7,"
          + "\"obstacle\":\"it cannot be \\u001Breached\"}],\"count\":2}";

  @TempDir private Path folder;

  private static Ended cli(CannedServer server, String input, String... arguments) {
    return Ended.of(
        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        arguments);
  }

  private static Ended runWithResponse(String reply, String... arguments) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", reply)) {
      return cli(server, "", arguments);
    }
  }

  @Test
  void printsNodesAsATable() throws IOException {
    String table =
        """
        NODE  STATE     VOTE  ADDRESS  HTTP    VERSION  APPLIED  LAG  NOTE
        n1    Leader    yes   a:7001   a:8081  1.0.0    9        0
        n2    Follower  no    b:7001   -       -        7        2    it cannot be ?reached
        """;
    assertEquals(new Ended(0, table, ""), runWithResponse(NODES, "cluster", "nodes"));
    assertEquals(
        new Ended(0, NODES + "\n", ""), runWithResponse(NODES, "--json", "cluster", "nodes"));
  }

  @Test
  void theCheckFailsOnAnyProblemAndOnSilenceAboutThem() throws IOException {
    String sick = "{\"problems\":[{\"code\":\"node_slow\",\"message\":\"at n2: slow\\u001B\"}]}";
    assertEquals(
        new Ended(1, "at n2: slow? (node_slow)\n", "Error: the cluster is not healthy\n"),
        runWithResponse(sick, "cluster", "status", "--wait=1ms"));
    assertEquals(
        new Ended(0, "The cluster is healthy\n", ""),
        runWithResponse(sick, "cluster", "status", "--check", "--ignore=a,node_slow"));
    assertEquals(1, runWithResponse(NODES, "cluster", "status", "--check").code());
    assertEquals(2, runWithResponse(sick, "cluster", "status", "--wait=soon").code());
  }

  @Test
  void wideTablesHaveTheCommit() throws IOException {
    String table =
        """
        NODE  STATE     VOTE  ADDRESS  HTTP    VERSION  APPLIED  LAG  COMMIT    NOTE
        n1    Leader    yes   a:7001   a:8081  1.0.0    9        0    0123abcd
        n2    Follower  no    b:7001   -       -        7        2    -         it cannot be ?reached
        """;
    assertEquals(new Ended(0, table, ""), runWithResponse(NODES, "cluster", "nodes", "--wide"));
    String status = runWithResponse(NODES, "cluster", "status", "--wide").out();
    assertTrue(status.matches("(?s).*COMMIT +HASH@ENTRY\nn1 .* 0123abcd .*"), status);
  }

  @Test
  void printsTheLeaderOrFailsWithoutOne() throws IOException {
    String leader = "{\"leader\":\"a:8081\",\"leader_id\":\"n1\",\"leader_address\":\"a:7001\"}";
    assertEquals(
        new Ended(0, "LEADER  ADDRESS  HTTP\nn1      a:7001   a:8081\n", ""),
        runWithResponse(leader, "cluster", "leader"));
    assertEquals(
        new Ended(0, leader + "\n", ""), runWithResponse(leader, "--json", "cluster", "leader"));
    Ended none = runWithResponse("{\"leader\":\"\",\"leader_id\":\"\"}", "cluster", "leader");
    assertEquals(CliException.REFUSED, none.code());
    assertTrue(none.err().startsWith("Error: no leader is known"), none.err());
  }

  @Test
  void printsTheStatusOfOneServer() throws IOException {
    assertEquals(
        new Ended(0, "node_id    n1\nleader_id  -\nterm       3\n", ""),
        runWithResponse("{\"node_id\":\"n1\",\"leader_id\":\"\",\"term\":3}", "cluster", "status"));
  }

  @Test
  void statusShowsEachMemberAndAllAlarms() throws IOException {
    String nodes =
        "[{\"id\":\"n1\",\"state\":\"leader\",\"term\":3,\"size_bytes\":4096,"
            + "\"quota_bytes\":9999999999,\"limit_bytes\":1073741824,\"disk_free_bytes\":5242880,"
            + "\"last_backup_at\":\"2026-12-22T08:00:00Z\",\"state_index\":9,"
            + "\"state_hash\":\"8f6d12ab00\",\"alarms\":[{\"code\":\"member_silent\","
            + "\"message\":\"n2 does not answer\",\"since\":\"2026-12-22T08:24:35Z\"}]},"
            + "{\"id\":\"n2\",\"state\":\"unreachable\"}]";
    try (CannedServer server =
        CannedServer.responding(
            request ->
                CannedServer.Reply.ok(
                    request.startsWith("GET /cluster/nodes")
                        ? "{\"nodes\":" + nodes + "}"
                        : "{\"node_id\":\"n1\",\"term\":3,\"alarms\":[]}"))) {
      String text =
          """
          node_id  n1
          term     3

          NODE  STATE        TERM  SIZE   QUOTA     DISK FREE  LAST BACKUP           HASH@ENTRY
          n1    leader       3     1 MiB  1024 MiB  5 MiB      2026-12-22T08:00:00Z  8f6d12ab@9
          n2    unreachable  -     -      -         -          -                     -
          n1: n2 does not answer (member_silent, since 2026-12-22T08:24:35Z)
          """;
      assertEquals(new Ended(0, text, ""), cli(server, "", "cluster", "status"));
      assertEquals(
          new Ended(
              0, "{\"node_id\":\"n1\",\"term\":3,\"alarms\":[],\"nodes\":" + nodes + "}\n", ""),
          cli(server, "", "--json", "cluster", "status"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "transfer n2   | Node 'n2' leads         | leadership/transfer {\"target_node_id\":\"n2\"}",
        "transfer      | Node 'n2' leads         | leadership/stepdown",
        "join n4 d:7000| Added node 'n4' at d:7000 | join {\"node_id\":\"n4\",\"addr\":\"d:7000\",\"learner\":false}",
        "remove n4     | Removed node 'n4'       | remove {\"node_id\":\"n4\"}",
      })
  void sendsChangesToTheServer(String line, String said, String request) throws IOException {
    String reply = "{\"message\":\"done\",\"target_node_id\":\"n2\"}";
    try (CannedServer server = CannedServer.http("127.0.0.1", reply)) {
      assertEquals(new Ended(0, said + "\n", ""), cli(server, "", ("cluster " + line).split(" ")));
      assertEquals(
          new Ended(0, reply + "\n", ""), cli(server, "", ("--json cluster " + line).split(" ")));
      for (String asked : server.requests()) {
        assertEquals("POST /cluster/" + request, asked.strip());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"404,1", "409,1", "503,1", "401,4", "403,4"})
  void reportsWhyTheServerRefuses(int status, int code) throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request ->
                new CannedServer.Reply(
                    status,
                    "{\"error\":\"it would lose its quorum\",\"code\":\"would_lose_quorum\"}"))) {
      assertEquals(
          new Ended(code, "", "Error: it would lose its quorum\n"),
          cli(server, "", "cluster", "remove", "n2"));
    }
  }

  @Test
  void printsWhichListATransactionApplied() throws IOException {
    String body = "{\"then\":[{\"op\":\"get\",\"key\":\"a\"}]}";
    String held =
        "{\"succeeded\":true,\"revision\":7,\"results\":[{\"key\":\"a\",\"version\":2},"
            + "{\"key\":\"bb\",\"existed\":false},{\"key\":\"c\",\"found\":false},"
            + "{\"key\":\"d\",\"found\":true,\"value_base64\":\"aGk=\",\"version\":1},"
            + "{\"key\":\"e\",\"found\":true,\"value_base64\":\"/w==\",\"version\":1}]}";
    try (CannedServer server = CannedServer.http("127.0.0.1", held)) {
      assertEquals(
          new Ended(
              0,
              """
              The comparisons held: did what stands in then (revision 7)
              a   put, version 2
              bb  was not there
              c   not found
              d   version 1, 2 bytes: hi
              e   version 1, 1 bytes
              """,
              ""),
          cli(server, body, "txn", "-"));
      Path file = Files.writeString(folder.resolve("txn.json"), body);
      assertEquals(
          new Ended(0, held + "\n", ""),
          cli(server, "", "--json", "txn", "--file", file.toString()));
      assertEquals(List.of("POST /txn " + body, "POST /txn " + body), server.requests());
    }
    Ended not = runWithResponse("{\"succeeded\":false,\"revision\":7,\"results\":[]}", "txn", "-");
    assertEquals(CliException.USAGE, not.code()); // standard input is empty
    try (CannedServer server =
        CannedServer.http("127.0.0.1", "{\"succeeded\":false,\"revision\":7,\"results\":[]}")) {
      Ended ended = cli(server, body, "txn", "-");
      assertEquals(0, ended.code());
      assertTrue(ended.out().startsWith("The comparisons did not hold"), ended.out());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "txn              | give one of --file PATH and -",
        "txn x            | give one of --file PATH and -",
        "txn - --file x   | give one of --file PATH and -",
        "txn --file /no/x | /no/x could not be read: there is no such file",
        "txn -            | standard input holds no JSON object",
        "cluster join n1  | Missing required parameter: 'ADDRESS'",
      })
  void reportsUsageErrorsInOneLine(String line, String expected) throws IOException {
    Ended ended = runWithResponse("{}", line.split(" "));
    assertEquals(CliException.USAGE, ended.code(), ended.toString());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(ended.err().contains(expected), ended.err());
  }

  @Test
  void notesAPreferenceUnlessTheNodeHasAnObstacle() throws IOException {
    String nodes = NODES.replace("\"lag\"", "\"leader_preference\":\"prefer\",\"lag\"");
    List<String> rows = runWithResponse(nodes, "cluster", "nodes").out().lines().toList();
    assertTrue(rows.get(1).endsWith("prefers to lead"), rows.get(1));
    assertTrue(rows.get(2).endsWith("reached"), rows.get(2));
  }
}
