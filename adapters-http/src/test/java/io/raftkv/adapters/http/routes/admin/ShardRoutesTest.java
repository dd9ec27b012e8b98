package io.raftkv.adapters.http.routes.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShardRoutesTest extends HttpTestCase {
  private static final String PATH = "/cluster/shards";

  @Test
  void listsTheGroupsWithTheirRanges() throws IOException {
    server.shards.views =
        List.of(
            new Shards.View(
                0, null, null, 0, 5, 900, 12, "n1", List.of("n1", "n2"), Shards.Detail.NONE),
            new Shards.View(
                1,
                KeyRange.prefix("m/".getBytes(StandardCharsets.UTF_8)),
                Shard.Stage.SERVING,
                1_000,
                7,
                800,
                14,
                null,
                List.of("n2"),
                new Shards.Detail(4, true, List.of("n1"), 1, 20, 999)));
    server.shards.hosts = List.of(new Shards.Host("n2", "b", true, 1, 0, 1700));
    assertEquals(
        """
        {"shards":[{"id":0,"keys":5,"memory_bytes":900,"revision":12,"leader_id":"n1",\
        "nodes":["n1","n2"],"members":[],"missing_replicas":0,"requests_per_second":0},\
        {"id":1,"prefix":"m/","stage":"serving","since":"1970-01-01T00:00:01Z","keys":7,\
        "memory_bytes":800,"revision":14,"leader_id":"","nodes":["n2"],"members":["n1"],\
        "missing_replicas":1,"requests_per_second":20,"partner":4,"automatic":true,\
        "quota_bytes":999}],"count":2,"nodes":[{"id":"n2","zone":"b","answers":true,\
        "replicas":1,"leaders":0,"memory_bytes":1700}]}
        """,
        get(PATH).text());
  }

  @Test
  void aPendingCancellationIsAccepted() throws IOException {
    server.shards.reply = new Shards.Reply.Pending(3);
    RawHttp.Response accepted = post(PATH + "/3/cancel", "");
    assertEquals(202, accepted.status());
    assertTrue(accepted.text().startsWith("{\"id\":3,\"pending\":true,"), accepted.text());
  }

  @Test
  void splitsAndMerges() throws IOException {
    RawHttp.Response split = post(PATH, "{\"from\":\"a\",\"to\":\"m\"}");
    assertEquals(202, split.status());
    assertEquals("{\"id\":3,\"message\":\"the keys move to the shard\"}\n", split.text());
    assertEquals(202, delete(PATH + "/3").status());
    KeyRange range = new KeyRange(Key.of("a"), true, Key.of("m"), false);
    assertEquals(
        List.of(new Shards.Split(range), new Shards.Merge(3, 0)),
        List.copyOf(server.shards.requests));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{}",
        "{\"prefix\":\"a\",\"from\":\"b\"}",
        "{\"from\":\"b\",\"to\":\"a\"}",
        "{\"prefix\":7}",
        "{\"prefix\":\"a\",\"shards\":2}"
      })
  void aSplitNeedsOneRange(String body) throws IOException {
    RawHttp.Response response = post(PATH, body);
    assertEquals(400, response.status(), response.text());
    assertTrue(server.shards.requests.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "-1", "1.5", "9999999999999999999999"})
  void theIdOfAShardIsANumber(String id) throws IOException {
    assertEquals(400, delete(PATH + "/" + id).status());
  }

  @Test
  void failuresNameTheirCause() throws IOException {
    server.shards.reply =
        new Shards.Reply.Failed(new ChangeReply.Refused("range_taken", "choose another range"));
    RawHttp.Response taken = post(PATH, "{\"prefix\":\"a\"}");
    assertEquals(409, taken.status());
    assertEquals("{\"error\":\"choose another range\",\"code\":\"range_taken\"}\n", taken.text());
    server.shards.reply = new Shards.Reply.Failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    assertEquals(503, post(PATH, "{\"prefix\":\"a\"}").status());
  }

  @Test
  void aMoveToAnUnknownNodeSaysToAddIt() throws IOException {
    server.shards.reply =
        new Shards.Reply.Failed(new ChangeReply.NotMember("n4", List.of("n1", "n2", "n3")));
    RawHttp.Response response = post(PATH + "/3/move", "{\"from\":\"n1\",\"to\":\"n4\"}");
    assertError(404, "not_a_member", response);
    assertTrue(response.text().contains("n3; add the node to the cluster first"), response.text());
  }

  @Test
  void passesEachChangeOn() throws IOException {
    KeyRange range = KeyRange.prefix(new byte[] {'a'});
    assertEquals(202, post(PATH + "/0/split", "").status());
    assertEquals(202, delete(PATH + "/3?into=4").status());
    assertEquals(202, post(PATH + "/3/move", "{\"from\":\"n1\"}").status());
    assertEquals(200, post(PATH + "/together", "{\"prefix\":\"a\",\"quota_bytes\":9}").status());
    assertEquals(200, post(PATH + "/together/remove", "{\"prefix\":\"a\"}").status());
    server.shards.reply = new Shards.Reply.Moves(List.of(new Shards.MoveReplica(3, "n1", "n2")), 1);
    assertEquals(
        "{\"moves\":[{\"id\":3,\"from\":\"n1\",\"to\":\"n2\"}],\"waiting\":1}\n",
        post(PATH + "/balance", "{\"drain\":\"n1\"}").text());
    assertEquals(
        List.of(
            new Shards.SplitInHalf(0),
            new Shards.Merge(3, 4),
            new Shards.MoveReplica(3, "n1", null),
            new Shards.KeepTogether(range, 9, false),
            new Shards.AllowSplit(range),
            new Shards.Balance("n1")),
        List.copyOf(server.shards.requests));
    server.shards.noSplitRanges = List.of(new Shards.NoSplitRange(range, 9, 3, true));
    assertEquals(
        "{\"ranges\":[{\"prefix\":\"a\",\"quota_bytes\":9,\"shard\":3,\"own_shard\":true}],\"count\":1}\n",
        get(PATH + "/together").text());
  }

  @Test
  void refusesMalformedChanges() throws IOException {
    assertEquals(400, delete(PATH + "/3?into=x").status());
    assertEquals(400, post(PATH + "/3/move", "{\"to\":\"n1\"}").status());
    assertEquals(400, post(PATH + "/x/cancel", "").status());
    assertEquals(400, post(PATH + "/balance", "{\"drain\":\"\"}").status());
    assertEquals(400, post(PATH + "/together", "{\"prefix\":\"a\",\"quota_bytes\":-1}").status());
    assertTrue(server.shards.requests.isEmpty());
  }
}
