package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Leases on three nodes. Each request goes to another node than the one before. */
@RunsConcurrently
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClusterLeasesTest extends LeasesContract {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  private final List<PeerNetwork> networks = new ArrayList<>();
  private final List<LeasedGroup> groups = new ArrayList<>();
  private int asked;

  @BeforeAll
  void begin(@TempDir Path folder) throws IOException {
    TestNodes nodes = new TestNodes(folder, 1_000_000).named("n1", "n2", "n3");
    Map<String, String> addresses = new HashMap<>();
    NAMES.forEach(name -> addresses.put(name, nodes.address(name)));
    for (String name : NAMES) {
      PeerNetwork network = nodes.network(name);
      networks.add(network);
      LeasedGroup group =
          new LeasedGroup(
              _ -> nodes.create(name, "", new StartMode.CreateTogether(addresses), network));
      groups.add(group);
      group.start();
    }
  }

  @AfterAll
  void end() throws IOException {
    for (LeasedGroup group : groups) {
      group.close();
    }
    networks.forEach(PeerNetwork::close);
  }

  @Override
  KeyValueStore store() {
    asked++;
    return groups.get(asked % groups.size()).store();
  }

  @Test
  void aRenewedLeaseSurvivesChangesOfTheLeader() {
    Duration timeToLive = Duration.ofSeconds(3);
    long lease = grant(timeToLive);
    put("session", lease);
    for (String leader : List.of("n1", "n2", "n3", "n1")) {
      TestNodes.await(
          leader + " leads",
          () -> {
            done(store().leases().renew(lease));
            return groups.getFirst().replication().cluster().transfer(leader).join()
                instanceof ChangeReply.Done;
          });
      Leases.Held renewed = done(store().leases().renew(lease));
      assertEquals(timeToLive, renewed.timeToLive());
      assertTrue(exists("session"), "after " + leader + " took over");
    }
    TestNodes.await("the lease ends", () -> !exists("session"));
    assertTrue(store().leases().renew(lease).join() instanceof LeaseReply.Failed);
  }
}
