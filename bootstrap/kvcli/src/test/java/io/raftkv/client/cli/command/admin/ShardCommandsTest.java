package io.raftkv.client.cli.command.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the commands on shards. */
final class ShardCommandsTest {
  private static final String SHARDS =
      """
      {"shards":[{"id":0,"keys":4,"memory_bytes":900,"leader_id":"n1"},\
      {"id":1,"prefix":"a\\u001B/","stage":"serving","keys":7,"memory_bytes":2000000,\
      "leader_id":"n2","nodes":["n2","n3"],"members":["n1","n2"],"requests_per_second":12},\
      {"id":2,"from":"x","to":"","stage":"filling","keys":0,"nodes":["n2"],"quota_bytes":2048},\
      {"id":3,"stage":"ended","keys":0,"memory_bytes":0,"leader_id":""}],"count":4,\
      "nodes":[{"id":"n1","zone":"a","answers":false,"replicas":2,"leaders":1,"memory_bytes":9}]}\
      """;

  private static Ended run(String reply, String... arguments) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", reply)) {
      return Ended.of(
          new ByteArrayInputStream(new byte[0]),
          Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
          arguments);
    }
  }

  @Test
  void printsShardsAsATable() throws IOException {
    String table =
        """
        SHARD  STAGE    KEYS  SIZE            REQ/S  LEADER  NODES        RANGE
        0      -        4     1 KiB           -      n1      all          all other keys
        1      serving  7     2 MiB           12     n2      -n1!,n2,+n3  prefix a?/
        2      filling  0     0 KiB of 2 KiB  -      -       n2           from x on
        3      ended    0     0 KiB           -      -       -            hidden
        """;
    assertEquals(new Ended(0, table, ""), run(SHARDS, "shard", "list"));
    assertEquals(new Ended(0, SHARDS + "\n", ""), run(SHARDS, "--json", "shard", "list"));
  }

  @Test
  void splitsAndMerges() throws IOException {
    String begun = "{\"id\":4,\"message\":\"the keys move to the shard\"}";
    assertEquals(
        new Ended(0, "The keys move to shard 4\n", ""), run(begun, "shard", "split", "a/"));
    assertEquals(
        new Ended(0, "The keys move to shard 4\n", ""),
        run(begun, "shard", "split", "--from", "a", "--to", "m"));
    assertEquals(
        new Ended(0, "The keys of shard 4 return to the first group\n", ""),
        run(begun, "shard", "merge", "4"));
  }

  @Test
  void aPendingCancellationIsNotCalledDone() throws IOException {
    Ended ended = run("{\"id\":4,\"pending\":true}", "shard", "cancel", "4");
    assertEquals(0, ended.code());
    assertTrue(ended.out().startsWith("The cancellation waits for a quorum"), ended.out());
  }

  @Test
  void aSplitNeedsOneRange() throws IOException {
    for (List<String> wrong : List.of(List.<String>of(), List.of("a/", "--from", "b"))) {
      String[] arguments = new String[2 + wrong.size()];
      arguments[0] = "shard";
      arguments[1] = "split";
      for (int i = 0; i < wrong.size(); i++) {
        arguments[2 + i] = wrong.get(i);
      }
      Ended ended = run(SHARDS, arguments);
      assertEquals(CliException.USAGE, ended.code());
      assertTrue(ended.err().contains("give one of PREFIX, and --from with --to"), ended.err());
    }
  }

  @Test
  void printsNodesAndNoSplitRanges() throws IOException {
    assertEquals(
        "NODE  ZONE  ANSWERS  REPLICAS  LEADS  SIZE\nn1    a     no       2         1      1 KiB\n",
        run(SHARDS, "shard", "list", "--nodes").out());
    assertEquals(
        "SHARD  ALONE  QUOTA  RANGE\n2      yes    1 KiB  prefix a/\n",
        run(
                "{\"ranges\":[{\"prefix\":\"a/\",\"shard\":2,\"own_shard\":true,\"quota_bytes\":1024}]}",
                "shard",
                "keep-together")
            .out());
  }

  private static Ended at(CannedServer server, String line) {
    return Ended.of(
        new ByteArrayInputStream(new byte[0]),
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        line.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "split --halve 0 | /0/split",
        "merge 4 --into 5 | /4?into=5",
        "cancel 4 | /4/cancel",
        "move 4 --from a --to b | /4/move {\"from\":\"a\",\"to\":\"b\"}",
        "keep-together a --quota 2MiB | \"a\",\"quota_bytes\":2097152,\"own_shard\":false}",
        "keep-together a --remove | /together/remove {\"prefix\":\"a\"}",
        "balance --drain n1 | /balance {\"drain\":\"n1\"}"
      })
  void sendsWhatWasAskedFor(String line, String end) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"id\":4}")) {
      assertEquals(0, at(server, "shard " + line).code());
      assertTrue(server.requests().getLast().strip().endsWith(end), server.requests()::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "split a --halve 1",
        "move 1",
        "keep-together --remove",
        "keep-together --quota 5",
        "keep-together a --quota 5MB",
        "keep-together a --remove --own-shard"
      })
  void refusesContradictions(String line) throws IOException {
    assertEquals(CliException.USAGE, run("{}", ("shard " + line).split(" ", -1)).code());
  }

  @Test
  void balancesUntilNothingMoves() throws IOException {
    String moved = "{\"moves\":[{\"id\":1,\"from\":\"a\",\"to\":\"b\"}]}";
    Queue<String> replies = new ConcurrentLinkedQueue<>(List.of("{\"waiting\":1}", moved, "{}"));
    try (CannedServer server =
        CannedServer.responding(_ -> CannedServer.Reply.ok(replies.remove()))) {
      assertEquals(new Ended(0, moved + "\n", ""), at(server, "--json shard balance"));
      assertTrue(replies.isEmpty());
    }
  }
}
