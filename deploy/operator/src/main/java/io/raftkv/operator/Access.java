package io.raftkv.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.raftkv.operator.api.RaftKVCluster;
import io.raftkv.operator.api.RaftKVUser;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operator's rights to its custom resources, checked once at startup.
 *
 * @param refused the namespaces in which the operator has no rights. A deleted namespace takes the
 *     operator's role with it
 * @param unavailableReason why the operator can work in no namespace; null if it can work
 */
record Access(List<String> refused, @Nullable String unavailableReason) {
  /** Lists the resources in each namespace, or in all of them at once if none is given. */
  static Access check(KubernetesClient client, List<String> namespaces) {
    List<String> targets = namespaces.isEmpty() ? List.of("") : namespaces;
    List<String> refused = new ArrayList<>();
    for (String namespace : targets) {
      for (Class<? extends HasMetadata> type : List.of(RaftKVCluster.class, RaftKVUser.class)) {
        try {
          var _ =
              namespace.isEmpty()
                  ? client.resources(type).inAnyNamespace().list()
                  : client.resources(type).inNamespace(namespace).list();
        } catch (KubernetesClientException error) {
          refused.add(namespace);
          if (error.getCode() != 403 || refused.size() == targets.size()) {
            return new Access(List.of(), describe(client, type, error));
          }
          break;
        }
      }
    }
    return new Access(refused, null);
  }

  private static String describe(
      KubernetesClient client, Class<?> type, KubernetesClientException error) {
    return switch (error.getCode()) {
      case 404 ->
          "Kubernetes does not know the resource "
              + type.getSimpleName()
              + "; install the chart with operator.enabled=true";
      case 401, 403 ->
          "Kubernetes refuses the operator: "
              + error.getStatus().getMessage()
              + "; give it the rights of the chart's operator-rules.yaml, or choose a --namespace";
      default ->
          "no list of resources comes from "
              + client.getMasterUrl()
              + " ("
              + firstCause(error)
              + "); check --kubeconfig";
    };
  }

  private static Throwable firstCause(Throwable error) {
    Throwable cause = error.getCause();
    return cause == null ? error : firstCause(cause);
  }
}
