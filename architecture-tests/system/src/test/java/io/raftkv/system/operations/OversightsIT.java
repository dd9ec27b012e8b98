package io.raftkv.system.operations;

import io.raftkv.system.harness.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Takes the {@link OversightSteps} and a hung disk at an encrypted cluster with a shard. */
final class OversightsIT {
  @Test
  void nothingFailsInSilenceAndEachAlarmEnds() throws IOException {
    Features features = new Features(3, true, true, true, true, Features.Standby.NONE, 0);
    Path folder = Path.of("target", "operations", "oversights").toAbsolutePath();
    ClusterNode.delete(folder);
    try (Deployment deployment = new Deployment(features, folder);
        AlarmWatch alarms = new AlarmWatch(deployment)) {
      OperationsIT.setUp(deployment);
      var _ = OperationsIT.useStore(deployment);
      for (Step step : EnumSet.range(Step.HUNG_DATA_DISK, Step.WRONG_NODE)) {
        deployment.begin(step.name(), new SplittableRandom(1));
        step.take(deployment, step == Step.FORGET_SETTING ? Mistake.KILL : Mistake.NONE);
        deployment.checks().allNodes();
        alarms.check();
      }
    }
    ClusterNode.delete(folder);
  }

  @Test
  void adviceAtTheWrongSiteLosesNothing() throws IOException {
    Features features = new Features(1, true, false, false, false, Features.Standby.PEER, 1);
    Path folder = Path.of("target", "operations", "wrong-site").toAbsolutePath();
    ClusterNode.delete(folder);
    try (Deployment deployment = new Deployment(features, folder)) {
      OperationsIT.setUp(deployment);
      deployment.begin(Step.WRONG_SITE.name(), new SplittableRandom(1));
      Step.WRONG_SITE.take(deployment, Mistake.NONE);
      deployment.checks().allNodes();
    }
    ClusterNode.delete(folder);
  }
}
