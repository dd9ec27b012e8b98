package io.raftkv.operator.scenarios;

import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.Map;

/**
 * The operator, as the Helm chart installs it in the rig: a pod with the chart's arguments and
 * rights.
 */
record Operator(Rig rig) {
  private static final String NAMESPACE = "operators";

  /** Installs the operator for these namespaces, or for all if none is given. */
  static Operator install(Rig rig, String... namespaces) throws IOException {
    rig.createNamespace(NAMESPACE);
    rig.installChart(
        NAMESPACE,
        "raftkv",
        """
        cluster: {enabled: false}
        operator: {enabled: true, namespaces: [%s]}
        """
            .formatted(String.join(", ", namespaces)));
    Operator operator = new Operator(rig);
    operator.readyPod();
    rig.step("the operator runs");
    return operator;
  }

  /** Kills the operator's process. The kubelet starts it again. */
  void kill() {
    rig.faults().kill(readyPod());
  }

  private Pod readyPod() {
    return Await.value(
        Rig.TIMEOUT,
        "a ready operator",
        () -> rig.pods(NAMESPACE, Map.of()).stream().filter(Rig::isReady).findAny().orElse(null));
  }
}
