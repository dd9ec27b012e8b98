package io.raftkv.system.operations;

import io.raftkv.system.harness.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Takes the {@link SickSteps} at an encrypted cluster with a shard, and at its standalone standby.
 */
final class SickSitesIT {
  @Test
  void bothSitesKeepTheirKeysAndHistoryAndNeedNoOperator() throws IOException {
    Features features = new Features(3, true, true, true, true, Features.Standby.PEER, 0);
    Path folder = Path.of("target", "operations", "sick-sites").toAbsolutePath();
    ClusterNode.delete(folder);
    try (Deployment deployment = new Deployment(features, folder)) {
      deployment.begin("sick sites", new SplittableRandom(1));
      OperationsIT.setUp(deployment);
      Instant past = OperationsIT.useStore(deployment);

      for (Site site : deployment.sites()) {
        new SickSteps(deployment, Mistake.KILL).wrongClock(site);
        new SickSteps(deployment, Mistake.NONE).sickDisk(site);
        deployment.checks().allNodes();
      }

      deployment.checks().history(past);
      deployment.checks().continuousBackup();
    }
    ClusterNode.delete(folder);
  }
}
