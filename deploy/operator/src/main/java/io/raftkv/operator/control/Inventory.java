package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.plan.PodFingerprint;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pods and volume claims of a cluster at one moment, by their names. */
record Inventory(Map<String, Pod> pods, Map<String, PersistentVolumeClaim> claims) {
  static Inventory read(Kube kube, ObjectNames names) {
    return new Inventory(byName(kube.pods(names.owned())), byName(kube.claims(names.owned())));
  }

  private static <T extends HasMetadata> Map<String, T> byName(List<T> objects) {
    return objects.stream()
        .collect(Collectors.toMap(object -> object.getMetadata().getName(), object -> object));
  }

  /** Returns the fingerprints of the nodes' pods. */
  List<PodFingerprint> fingerprints() {
    return pods.values().stream()
        .filter(pod -> pod.getMetadata().getLabels().containsKey(ObjectNames.TIMELINE))
        .map(Pods::fingerprint)
        .toList();
  }

  /** Returns the number of nodes that the pods and claims of each timeline imply. */
  TreeMap<Integer, Integer> sizes() {
    TreeMap<Integer, Integer> sizes = new TreeMap<>();
    Stream.<HasMetadata>concat(pods.values().stream(), claims.values().stream())
        .map(object -> object.getMetadata().getLabels())
        .filter(
            labels ->
                Stream.of(ObjectNames.TIMELINE, ObjectNames.ORDINAL)
                    .allMatch(label -> labels.getOrDefault(label, "").matches("[0-9]{1,4}")))
        .forEach(
            labels ->
                sizes.merge(
                    Integer.valueOf(labels.get(ObjectNames.TIMELINE)),
                    Integer.parseInt(labels.get(ObjectNames.ORDINAL)) + 1,
                    Math::max));
    return sizes;
  }
}
