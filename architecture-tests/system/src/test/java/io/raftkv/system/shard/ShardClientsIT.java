package io.raftkv.system.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.KeyRange;
import io.raftkv.client.Operation;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.Transaction;
import io.raftkv.client.WatchQuery;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.EventLines;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests watches over shards and direct routing on four nodes, of which each shard has three. */
final class ShardClientsIT {
  private static final Duration TIMEOUT = ShardAdmin.CHANGE;
  private static final List<String> KEYS = List.of("a", "m/a", "m/z");

  @RegisterExtension static final Clusters CLUSTERS = Clusters.inProcess();

  private final List<String> written = new ArrayList<>();

  @Test
  void watchesMissNothingAndCallsGoStraightToTheShard() throws Exception {
    ClusterProcesses cluster = CLUSTERS.form(4, "--raft.election-timeout=1s");
    ShardAdmin admin = new ShardAdmin(cluster.nodes().getFirst());
    long id = admin.split("m/");
    List<String> replicas = admin.nodes(id);
    ClusterNode stranger =
        cluster.nodes().stream()
            .filter(node -> !replicas.contains(node.name()))
            .findAny()
            .orElseThrow();
    admin = new ShardAdmin(stranger);
    admin.awaitStage(id, "serving");
    ClusterNode host = cluster.node(admin.leader(id));
    try (RaftKvClient remote = client(stranger);
        RaftKvClient cutOff = client(host);
        EventLines events = open(stranger, "")) {
      List<Queue<String>> watches = List.of(watch(remote), watch(cutOff));
      assertTrue(
          remote
              .txn(Transaction.of(Operation.put("m/a", "first"), Operation.put("m/z", "first")))
              .succeeded());
      written.addAll(List.of("m/a=first", "m/z=first"));
      String halfWay = nextChange(events).id();
      Await.until(
          TIMEOUT,
          "no call is forwarded",
          () -> {
            String before = forwarded(stranger);
            write(remote);
            return before.equals(forwarded(stranger));
          });

      host.kill();
      write(remote);
      long tail = admin.begin("POST", "", "{\"from\":\"m/n\",\"to\":\"m0\"}").number("id");
      host.restart();
      admin.awaitStage(tail, "serving");
      write(remote);

      for (Queue<String> seen : watches) {
        Await.until(TIMEOUT, "all changes", () -> seen.size() >= written.size());
        assertEquals(byKey(written), byKey(seen));
      }
      checkResumed(cluster.without(stranger, host).getFirst(), halfWay);
    }
    checkRenameOverShards(stranger.client());
  }

  private static void checkRenameOverShards(NodeClient client) throws IOException {
    String value = "x".repeat(1 << 20);
    String rename = "{\"key\":\"%s\",\"to\":\"%s\"}";
    assertEquals(201, client.post("/leases", "{\"ttl\":\"1h\",\"id\":\"ab\"}").status());
    assertEquals(201, client.put("b?lease=ab&ttl=1h", value).status());
    assertEquals("key_exists", client.post("/rename", rename.formatted("b", "m/z")).code());
    assertEquals("key_exists", client.post("/rename", rename.formatted("m/z", "b")).code());
    assertEquals("", client.post("/rename", rename.formatted("b", "m/b")).body());
    assertEquals("", client.post("/rename", rename.formatted("m/b", "m/y")).body());
    assertEquals(404, client.read("b").status());
    assertEquals(404, client.read("m/b").status());
    assertEquals(value, client.read("m/y").body());
    String life = client.get("/keys/m/y/ttl").body();
    assertTrue(life.matches("(?s).*\"ttl\":\"5.m.*\"lease\":\"0+ab\".*"), life);
  }

  private static EventLines open(ClusterNode node, String lastEventId) {
    return Await.value(
        TIMEOUT,
        "a watch at " + node,
        () -> {
          EventLines events = new EventLines();
          var _ = node.client().events("/watch", lastEventId, events);
          EventLines.Event first = events.next(NodeClient.TIMEOUT);
          if (first == null || !first.name().equals("open")) {
            events.close();
            throw new IOException("the watch began with " + first);
          }
          return events;
        });
  }

  private void checkResumed(ClusterNode node, String lastEventId) throws IOException {
    try (EventLines events = open(node, lastEventId)) {
      List<String> seen = new ArrayList<>(written.subList(0, 1));
      while (seen.size() < written.size()) {
        Fields change = Fields.of(nextChange(events).data());
        seen.add(change.text("key") + "=" + change.text("value"));
      }
      assertEquals(byKey(written), byKey(seen));
    }
    assertEquals(
        400,
        node.client().call("GET", "/watch?prefix=a", "", "Last-Event-ID", lastEventId).status());
    Await.until(
        TIMEOUT,
        "a plain revision is refused",
        () -> node.client().get("/watch?start_revision=4").status() == 410);
  }

  private static RaftKvClient client(ClusterNode node) {
    return RaftKvClient.builder()
        .endpoints(node.addresses().grpcAddress())
        .deadline(TIMEOUT)
        .build();
  }

  private static Queue<String> watch(RaftKvClient client) {
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    var _ =
        client
            .watch(
                WatchQuery.of(KeyRange.all()),
                changes ->
                    changes
                        .events()
                        .forEach(
                            event ->
                                seen.add(
                                    event.key().utf8()
                                        + "="
                                        + event.entry().orElseThrow().value().utf8())))
            .opened()
            .join();
    return seen;
  }

  private void write(RaftKvClient client) {
    for (int i = 0; i < 3 * KEYS.size(); i++) {
      String key = KEYS.get(i % KEYS.size());
      var _ = client.put(key, "" + written.size());
      written.add(key + "=" + written.size());
    }
  }

  private static String forwarded(ClusterNode node) throws IOException {
    return node.client()
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("raftkv_shards_forwarded_requests_total"))
        .findAny()
        .orElseThrow(() -> new IOException("no series about shards yet"));
  }

  private static EventLines.Event nextChange(EventLines events) {
    return Await.value(
        TIMEOUT,
        "a change",
        () -> {
          EventLines.Event event = Objects.requireNonNull(events.next(TIMEOUT), "an event");
          assertNotEquals("error", event.name(), event.data());
          return event.name().equals("watch") ? event : null;
        });
  }

  private static Map<String, List<String>> byKey(Collection<String> changes) {
    return changes.stream()
        .collect(Collectors.groupingBy(change -> change.substring(0, change.indexOf('='))));
  }
}
