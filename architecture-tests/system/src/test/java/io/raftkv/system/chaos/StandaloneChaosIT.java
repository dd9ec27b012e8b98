package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the faults of {@link ChaosIT} on a standalone server. The server must pass, and a server
 * that forgets acknowledged writes must fail.
 */
final class StandaloneChaosIT {
  private static final long SEED = 7;

  @RegisterExtension final Clusters clusters = new Clusters();

  private ClusterNode alone(ClusterProcesses server) throws IOException {
    ClusterNode node = server.add();
    server.startAlone(node);
    server.awaitReady(server.nodes());
    return node;
  }

  @Test
  void aKilledAndPausedServerIsLinearizable() throws IOException {
    ClusterProcesses server = clusters.open(new Loopback(), "--storage.snapshot-every=200");
    alone(server);
    ChaosRun run = new ChaosRun(server, Fault.ofOneNode(), SEED);
    // A slow machine gets more time for its responses.
    run.run(Duration.ofSeconds(10), _ -> awaitResponses(run, 500));
  }

  @Test
  void detectsAServerThatForgetsWrites() throws IOException {
    ClusterProcesses server = clusters.open(new Loopback());
    ClusterNode node = alone(server);
    ChaosRun run = new ChaosRun(server, Fault.ofOneNode(), SEED);
    Path old = server.folder().resolve("old");
    AssertionError found =
        assertThrows(
            AssertionError.class,
            () ->
                run.run(
                    Duration.ZERO,
                    _ -> {
                      awaitResponses(run, 300);
                      node.kill();
                      copy(node.folder(), old);
                      node.restart();
                      awaitResponses(run, 300);
                      node.kill();
                      node.wipe();
                      copy(old, node.folder());
                    }));
    assertTrue(String.valueOf(found.getMessage()).contains("not linearizable"), found::toString);
  }

  private static void awaitResponses(ChaosRun run, int more) {
    long enough = run.responses() + more;
    Await.until(
        ClusterProcesses.START,
        more + " more requests are answered",
        () -> run.responses() >= enough);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
