package io.raftkv.system.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.monitoring.Exposition;
import io.raftkv.system.monitoring.SeriesTable;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster splits by itself, and keeps a shard's only replica when its node is removed. */
final class ShardMaintenanceIT {
  private static final Duration CHANGE = Duration.ofSeconds(90);
  private static final String VALUE = "v".repeat(10_000);

  @RegisterExtension final Clusters clusters = Clusters.inProcess();

  @Test
  void aShardComesByItselfAndOutlivesItsNode() throws IOException {
    ClusterProcesses cluster =
        clusters.form(3, "--shards.replicas=1", "--shards.split-bytes=80000", "--shards.zone=east");
    NodeClient any = cluster.awaitLeader().client();
    for (int i = 0; i < 10; i++) {
      String key = "k" + i;
      Await.until(CHANGE, key + " is written", () -> any.put(key, VALUE).status() / 100 == 2);
    }
    Await.until(
        CHANGE,
        "a shard serves",
        () -> last(any).has("stage") && last(any).text("stage").equals("serving"));
    assertTrue(last(any).flag("automatic"));
    ClusterNode holder = cluster.node(last(any).texts("nodes").getFirst());
    NodeClient other = cluster.without(holder).getFirst().client();
    Await.until(CHANGE, "the other node reads", () -> other.read("k9").body().equals(VALUE));
    Await.until(
        CHANGE,
        "the holder has metrics",
        () -> scrape(holder.client()).sum("raftkv_shard_keys") > 0);
    Exposition metrics = scrape(holder.client());
    for (SeriesTable.Row row : SeriesTable.read().rows(SeriesTable.Where.SHARDS)) {
      assertEquals(row.type(), metrics.types().get(row.name()), row.name());
      assertEquals(row.labels(), metrics.labels(row.name()), row.name());
    }
    Await.until(
        CHANGE,
        "the read is counted",
        () -> scrape(other).sum("raftkv_shards_forwarded_requests_total") > 0);

    String node = "{\"node_id\":\"" + holder.name() + "\"}";
    Await.until(
        CHANGE,
        "the removal is refused",
        () -> other.post("/cluster/remove", node).body().contains("holds_shards"));
    String advice = other.post("/cluster/remove", node).body();
    assertTrue(advice.contains("without " + holder.name() + "; move its replicas away"), advice);
    Await.until(
        CHANGE,
        "the node is empty",
        () ->
            other
                .post("/cluster/shards/balance", "{\"drain\":\"" + holder.name() + "\"}")
                .body()
                .contains("\"moves\":[],\"waiting\":0"));
    Await.until(
        CHANGE,
        "the node is removed",
        () -> Set.of(200, 404).contains(other.post("/cluster/remove", node).status()));
    holder.kill();
    Await.until(CHANGE, "the keys are still there", () -> other.read("k9").body().equals(VALUE));
    for (Fields left : other.get("/cluster/shards").json().objects("nodes")) {
      assertEquals("east", left.text("zone"));
    }
  }

  private static Fields last(NodeClient node) throws IOException {
    return node.get("/cluster/shards").json().objects("shards").getLast();
  }

  private static Exposition scrape(NodeClient node) throws IOException {
    return Exposition.of(node.get("/metrics").body());
  }
}
