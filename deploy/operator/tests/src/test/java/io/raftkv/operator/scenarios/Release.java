package io.raftkv.operator.scenarios;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The release {@code raftkv} of the Helm chart in a namespace. */
record Release(Rig rig, String namespace) {
  static Release inNewNamespace(Rig rig, String namespace) {
    rig.createNamespace(namespace);
    return new Release(rig, namespace);
  }

  /** Installs or upgrades the release with these flags of Helm, and returns the notes. */
  String upgrade(String flags) throws IOException {
    return helm("upgrade --install raftkv deploy/kubernetes/raftkv " + flags);
  }

  /** Installs the chart and the image of the last release. */
  void installLast(String flags) throws IOException {
    helm("install raftkv '" + rig.lastRelease() + "' " + flags);
  }

  String helm(String arguments) throws IOException {
    return rig.shell("helm -n " + namespace + " " + arguments);
  }

  /** Uninstalls the release, and waits for the end of its pods. */
  void uninstall() throws IOException {
    helm("uninstall raftkv");
    Await.until(Rig.TIMEOUT, "the end of all pods", () -> pods().isEmpty());
  }

  List<Pod> pods() {
    return rig.pods(namespace, Map.of());
  }

  private StatefulSet set() {
    return rig.client().apps().statefulSets().inNamespace(namespace).withName("raftkv").require();
  }

  /** Waits until all pods have the present template, and are ready. */
  void awaitRollout() {
    Await.until(
        Rig.TIMEOUT,
        "the rollout",
        () -> {
          StatefulSet set = set();
          return set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
              && rig
                      .pods(
                          namespace,
                          Map.of("controller-revision-hash", set.getStatus().getUpdateRevision()))
                      .stream()
                      .filter(Rig::isReady)
                      .count()
                  == set.getSpec().getReplicas();
        });
  }

  /** Returns the value of a variable in the pods' template; an empty text if it has none. */
  String variable(String name) {
    return set().getSpec().getTemplate().getSpec().getContainers().getFirst().getEnv().stream()
        .filter(variable -> variable.getName().equals("RAFTKV_" + name))
        .map(EnvVar::getValue)
        .findAny()
        .orElse("");
  }

  /** Returns whether the network policy lets every caller reach the clients' ports. */
  boolean admitsAll() {
    var policies = rig.client().network().v1().networkPolicies().inNamespace(namespace);
    return policies
        .withName("raftkv")
        .require()
        .getSpec()
        .getIngress()
        .getFirst()
        .getFrom()
        .isEmpty();
  }

  /** Returns the entries of the generated secret, once it exists. */
  Map<String, String> credentials() {
    return new Cluster(rig, namespace).secret("raftkv-credentials");
  }

  /** Returns a client of the Service, without TLS. */
  StoreClient connect(String credential) {
    return new StoreClient(rig, "http://raftkv." + namespace + ".svc:8080", "", credential);
  }
}
