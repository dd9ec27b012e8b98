package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Store;

/**
 * The Kubernetes objects that the rig's stand-ins watch. They stay readable while the API server is
 * away.
 */
record Cache(
    Store<Pod> pods,
    Store<Service> services,
    Store<PersistentVolumeClaim> claims,
    Store<Secret> secrets,
    Store<ConfigMap> configMaps) {

  /** Starts the watches. They end with the client. */
  static Cache watch(KubernetesClient client) {
    return new Cache(
        client.pods().inAnyNamespace().inform().getStore(),
        client.services().inAnyNamespace().inform().getStore(),
        client.persistentVolumeClaims().inAnyNamespace().inform().getStore(),
        client.secrets().inAnyNamespace().inform().getStore(),
        client.configMaps().inAnyNamespace().inform().getStore());
  }

  /** Returns the key of the object with this name in the pod's namespace. */
  static String key(Pod pod, String name) {
    return pod.getMetadata().getNamespace() + "/" + name;
  }
}
