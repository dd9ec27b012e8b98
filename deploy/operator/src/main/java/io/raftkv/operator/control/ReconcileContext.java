package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.RaftKVCluster;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.shape.ObjectNames;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The context of one reconciliation: the cluster's resource, the Kubernetes client, and the time.
 *
 * @param spec the resource's spec, perhaps with values that the operator has chosen for it
 */
record ReconcileContext(RaftKVCluster cluster, ClusterSpec spec, Kube kube, Instant now) {
  ReconcileContext(RaftKVCluster cluster, Kube kube, Instant now) {
    this(cluster, cluster.getSpec(), kube, now);
  }

  ReconcileContext withSpec(ClusterSpec other) {
    return new ReconcileContext(cluster, other, kube, now);
  }

  ObjectNames names() {
    return ObjectNames.of(cluster);
  }

  /** Returns the owners of objects that end with the cluster. */
  List<OwnerReference> owners() {
    return List.of(Kube.owner(cluster));
  }

  /** Returns the owners of the data, and of the objects without which they are of no use. */
  List<OwnerReference> ownersOfData() {
    return spec().storage().whenDeleted().equals("Delete") ? owners() : List.of();
  }

  ObjectMeta metadata(String name, List<OwnerReference> owners) {
    ObjectMeta metadata = names().metadata(name);
    metadata.setOwnerReferences(owners);
    return metadata;
  }

  /** Returns the mark of this cluster in the names of its API keys. */
  static String mark(RaftKVCluster cluster) {
    return mark(cluster.getMetadata().getUid());
  }

  static String mark(String uid) {
    return uid.substring(0, 8);
  }

  /** Fails unless the object is missing or is the cluster's own. */
  void requireOwn(@Nullable HasMetadata object) {
    if (object != null && !Kube.belongs(object, names())) {
      throw new BlockedException(
          Problem.Kind.NAME_TAKEN.because(
              "the "
                  + object.getKind()
                  + " "
                  + object.getMetadata().getName()
                  + " exists, and the operator did not make it for this cluster; delete it, or give the cluster another name"));
    }
  }
}
