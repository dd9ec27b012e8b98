package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.network.NetworkNamespaces;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Works as {@link ChaosIT}, on members inside programs, with a budget of 64 MiB each. The checked
 * clients use their HTTP ports. {@code -Draftkv.chaos.members=3} leaves no {@code kvstore} among
 * them.
 */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class MemberChaosIT {
  private final long seconds = Long.getLong("raftkv.chaos.seconds", 30);
  private final long seed = Long.getLong("raftkv.chaos.seed", System.nanoTime());
  private final int members = Integer.getInteger("raftkv.chaos.members", 2);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // the run may be long; each wait in it has a deadline
  void answersAreLinearizable() throws IOException {
    assumeTrue(NetworkNamespaces.unavailableReason().isEmpty(), "needs root and iproute2");
    System.out.println("chaos of " + seconds + " s with -Draftkv.chaos.seed=" + seed);
    ClusterProcesses cluster =
        clusters.open(
            NetworkNamespaces.open(),
            "--raft.election-timeout=1s",
            "--performance.write-timeout=5s",
            "--storage.snapshot-every=500");
    for (int i = 0; i < 3; i++) {
      var _ = cluster.add();
    }
    cluster.nodes().subList(0, members).forEach(ClusterNode::runInProgram);
    cluster.startAll();
    Set<Fault> faults = Fault.ofNetwork();
    faults.remove(Fault.REPLACE); // it starts the node without the list of members
    ChaosRun run = new ChaosRun(cluster, faults, seed);
    run.run(Duration.ofSeconds(seconds), 10 * seconds);
    assertTrue(run.responses() >= 10 * seconds, "only " + run.responses() + " were answered");
  }
}
