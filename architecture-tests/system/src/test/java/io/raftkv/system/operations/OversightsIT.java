package io.raftkv.system.operations;

import io.raftkv.system.harness.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
      for (Step step : EnumSet.range(Step.HUNG_DATA_DISK, Step.EXPIRING_AUTHORITY)) {
        deployment.begin(step.name(), new SplittableRandom(1));
        step.take(deployment, step == Step.FORGET_SETTING ? Mistake.KILL : Mistake.NONE);
        deployment.checks().allNodes();
        alarms.check();
      }
    }
    ClusterNode.delete(folder);
  }

  @ParameterizedTest
  @EnumSource(names = {"WRONG_NODE", "WRONG_SITE"})
  void adviceAtTheWrongPlaceLosesNothing(Step step) throws IOException {
    Features features = new Features(3, true, false, false, false, Features.Standby.PEER, 1);
    Path folder = Path.of("target", "operations", step.name()).toAbsolutePath();
    ClusterNode.delete(folder);
    try (Deployment deployment = new Deployment(features, folder)) {
      OperationsIT.setUp(deployment);
      var _ = OperationsIT.useStore(deployment);
      deployment.begin(step.name(), new SplittableRandom(1));
      step.take(deployment, Mistake.NONE);
      deployment.checks().allNodes();
    }
    ClusterNode.delete(folder);
  }
}
