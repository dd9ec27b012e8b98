package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.network.Loopback;
import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.system.network.NodeNetwork;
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
 * Causes random faults in a cluster while clients send requests to all nodes. The responses must be
 * linearizable, leases must end neither early nor late, and a lock's token must keep former holders
 * from writing. All nodes must agree in the end. Nodes are also cut off from each other if network
 * namespaces are available.
 *
 * <p>{@code -Draftkv.chaos.seconds=N} sets the duration. {@code -Draftkv.chaos.seed=N} repeats the
 * faults and requests of an earlier run, but not their timing. {@code
 * -Draftkv.chaos.faults=DAMAGE_END,KILL_ALL} allows only these faults.
 */
@ResourceLock(value = NetworkNamespaces.LOCK, mode = ResourceAccessMode.READ)
final class ChaosIT {
  private final long seconds = Long.getLong("raftkv.chaos.seconds", 40);
  private final long seed = Long.getLong("raftkv.chaos.seed", System.nanoTime());

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // the run may be long; each wait in it has a deadline
  void answersAreLinearizable() throws IOException {
    String unavailableReason = NetworkNamespaces.unavailableReason();
    boolean cuts = unavailableReason.isEmpty();
    System.out.println(
        "chaos of "
            + seconds
            + " s with -Draftkv.chaos.seed="
            + seed
            + " "
            + (cuts ? "and partitions" : "without partitions: " + unavailableReason));
    NodeNetwork network = cuts ? NetworkNamespaces.open() : new Loopback();
    Set<Fault> faults =
        Fault.named(
            System.getProperty("raftkv.chaos.faults", ""),
            cuts ? Fault.ofNetwork() : Fault.ofCluster());
    ClusterProcesses cluster =
        clusters.open(
            network,
            "--raft.election-timeout=1s",
            "--performance.write-timeout=5s",
            "--storage.snapshot-every=500",
            "--wal.compaction-margin=10");
    cluster.form(3);
    ChaosRun run = new ChaosRun(cluster, faults, seed);
    long responsesMin = 10 * seconds;
    run.run(Duration.ofSeconds(seconds), responsesMin);
    assertTrue(
        run.responses() >= responsesMin,
        "only " + run.responses() + " requests were answered with -Draftkv.chaos.seed=" + seed);
    assumeTrue(cuts, "passed, but without partitions, which need root and iproute2");
  }
}
