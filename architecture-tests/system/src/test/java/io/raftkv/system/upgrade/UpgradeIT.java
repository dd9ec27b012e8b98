package io.raftkv.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.history.BankHistory;
import io.raftkv.system.chaos.ChaosBank;
import io.raftkv.system.chaos.ChaosTally;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.EventLines;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import io.raftkv.system.load.HttpContractClient;
import io.raftkv.system.load.SteadyLoad;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Upgrades a cluster of the last release, with shards and under load, node by node. Each shard is
 * on three of the five nodes, so nodes of both versions send each other requests about shards. The
 * system property {@code raftkv.upgrade.from} names another commit to begin with.
 */
@Isolated // five nodes under load need the whole machine
final class UpgradeIT {
  private static final List<String> PREFIXES = List.of("a-", "b-", "c-");

  @RegisterExtension final Clusters clusters = new Clusters();

  private int serial;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // includes the build
  void everyMixOfVersionsServesAndNoWriteIsLost() throws Exception {
    Path earlier = EarlierBuild.of(EarlierBuild.chosen());
    ClusterProcesses cluster = clusters.open(new Loopback(), "--raft.election-timeout=1s");
    for (int i = 0; i < 5; i++) {
      cluster.add().install(earlier);
    }
    cluster.startAll();
    ShardAdmin admin = new ShardAdmin(cluster.nodes().getFirst());
    for (String prefix : PREFIXES) {
      var _ = admin.split(prefix);
    }
    var _ = admin.split(ChaosBank.key(1));
    var _ = admin.split(ChaosBank.key(2));

    ChaosBank bank = new ChaosBank(cluster.nodes(), new ChaosTally());
    SteadyLoad load = new SteadyLoad();
    AtomicBoolean goOn = new AtomicBoolean(true);
    try (load;
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<URI> all =
          cluster.nodes().stream()
              .map(n -> URI.create("http://" + n.addresses().httpAddress()))
              .toList();
      for (int i = 0; i < all.size(); i++) {
        load.add(
            PREFIXES.get(i % 3) + "load" + i,
            new HttpContractClient(NodeClient.connections(), all, i));
      }
      Future<?> transfers = threads.submit(() -> bank.runWhile(goOn::get, new SplittableRandom(1)));
      try {
        for (ClusterNode node : cluster.nodes()) {
          upgrade(cluster, node, load);
        }
      } finally {
        goOn.set(false);
      }
      transfers.get();
    }

    BankHistory history = bank.finish();
    System.out.println(
        "an upgrade from " + EarlierBuild.chosen() + " under " + load + "; " + history);
    cluster.nodes().forEach(node -> assertEquals(List.of(), node.raisedAlarms()));
    assertEquals(List.of(), history.violations());
    assertEquals(List.of(), load.badReads());
    assertEquals(List.of(), load.unknownWrites());
    NodeClient reader = cluster.nodes().getLast().client();
    for (var written : load.written().entrySet()) {
      assertEquals(written.getValue(), reader.read(written.getKey()).body(), written.getKey());
    }
    cluster.awaitSameContent(cluster.nodes());
  }

  /** Upgrades one node, and then uses every node while a shard is split off and merged again. */
  private void upgrade(ClusterProcesses cluster, ClusterNode node, SteadyLoad load)
      throws IOException {
    load.awaitMore(10);
    assertEquals(0, node.stop());
    node.install(Distribution.FOLDER);
    node.restart();
    cluster.awaitReady(cluster.nodes());
    load.awaitMore(10);
    ShardAdmin admin = new ShardAdmin(node);
    long moving = admin.split("v5");
    for (ClusterNode each : cluster.nodes()) {
      for (String prefix : PREFIXES) {
        useEveryOperation(each.client(), prefix + ++serial + "-");
      }
      expect(200, each.client().get("/admin/backup"));
    }
    var _ = admin.begin("DELETE", "/" + moving, "");
    admin.awaitStage(moving, "ended");
  }

  /** Sends each kind of request about keys with the prefix, and checks what a watch reports. */
  private void useEveryOperation(NodeClient client, String prefix) throws IOException {
    try (EventLines events = new EventLines()) {
      var _ = client.events("/watch?prefix=" + prefix, "", events);
      assertEquals("open", next(events).name());
      String lease = Integer.toHexString(serial);
      expect(201, client.call("POST", "/leases", "{\"ttl\":\"1m\",\"id\":\"" + lease + "\"}"));
      expect(201, client.call("PUT", "/keys/" + prefix + "leased?lease=" + lease, "0"));
      expect(201, client.put(prefix + "put", "1", "Idempotency-Key", prefix + "/1"));
      expect(200, client.call("PUT", "/keys/" + prefix + "put/ttl?ttl=1h", ""));
      String put = "{\"op\":\"put\",\"key\":\"" + prefix + "%s\",\"value\":\"2\"}";
      expect(
          200, client.call("POST", "/batch", "{\"operations\":[" + put.formatted("batch") + "]}"));
      expect(200, client.call("POST", "/txn", "{\"then\":[" + put.formatted("txn") + "]}"));
      expect(
          200,
          client.call(
              "POST", "/txn", "{\"ordered\":true,\"then\":[" + put.formatted("ordered") + "]}"));
      assertEquals("1", client.read(prefix + "put").body());
      assertEquals(5, client.get("/keys?prefix=" + prefix).json().number("count"));
      expect(204, client.delete(prefix + "put"));
      expect(200, client.call("DELETE", "/leases/" + lease, ""));
      expect(200, client.call("DELETE", "/keys?prefix=" + prefix, ""));
      assertEquals(0, client.get("/keys?prefix=" + prefix).json().number("count"));
      List<String> changed = new ArrayList<>();
      while (changed.size() < 11) {
        EventLines.Event event = next(events);
        if (event.name().equals("watch")) {
          changed.add(Fields.of(event.data()).text("key").substring(prefix.length()));
        }
      }
      assertEquals(
          "leased put put batch txn ordered put leased batch ordered txn",
          String.join(" ", changed));
    }
  }

  private static EventLines.Event next(EventLines events) {
    EventLines.Event event = events.next(NodeClient.TIMEOUT);
    assertNotNull(event, "the watch is silent");
    assertTrue(!event.equals(EventLines.Event.END), "the watch has ended");
    return event;
  }

  private static void expect(int status, NodeResponse response) {
    assertEquals(status, response.status(), response::body);
  }
}
