package io.raftkv.operator.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster that the Helm chart installs without the operator. */
final class ChartIT {
  @RegisterExtension static final Rig RIG = new Rig();

  private static final String NAMESPACE = "db";
  private static final List<String> NODES = List.of("raftkv-0", "raftkv-1", "raftkv-2");

  @Test
  void threeNodesServeThroughTheServiceAndSurviveFaults() throws IOException {
    RIG.createNamespace(NAMESPACE);
    RIG.installChart(NAMESPACE, "raftkv", "");
    Await.until(Rig.TIMEOUT, "three ready pods", ChartIT::allAreReady);
    RIG.step("formed");
    try (StoreClient reader = connect();
        SteadyClient steady = new SteadyClient(connect())) {
      assertEquals(NODES, reader.members());
      steady.assertServed();

      String leader = reader.leader();
      RIG.faults().kill(pod(leader));
      Await.until(
          Rig.TIMEOUT, "a restart", () -> status(leader).getRestartCount() == 1 && allAreReady());
      assertEquals(137, status(leader).getLastState().getTerminated().getExitCode());
      RIG.step("the killed leader is back");

      RIG.faults().killApiServer();
      Pod deleted = pod(reader.leader());
      RIG.client().resource(deleted).delete();
      Await.until(
          Rig.TIMEOUT,
          "a pod in place of the deleted one",
          () -> allAreReady() && pods().stream().noneMatch(pod -> isSame(pod, deleted)));
      steady.assertServed();
      SteadyClient.assertKept(reader, 1, steady.written());
      assertEquals(NODES, reader.members());
      RIG.step("the deleted leader is back; " + steady);
    }
  }

  private static StoreClient connect() {
    return new StoreClient(RIG, "http://raftkv.db.svc:8080", "", "");
  }

  private static boolean isSame(Pod one, Pod other) {
    return one.getMetadata().getUid().equals(other.getMetadata().getUid());
  }

  private static List<Pod> pods() {
    return RIG.pods(NAMESPACE, Map.of());
  }

  private static boolean allAreReady() {
    return pods().stream().filter(Rig::isReady).count() == NODES.size();
  }

  private static Pod pod(String name) {
    return pods().get(NODES.indexOf(name));
  }

  private static ContainerStatus status(String name) {
    return pod(name).getStatus().getContainerStatuses().getFirst();
  }
}
