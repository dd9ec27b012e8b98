package io.raftkv.operator.shape;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.Map;
import java.util.Set;

/** The changes that a pod needs if its annotations ask Vault's Agent Injector for an agent. */
final class VaultAgent {
  private static final String PREFIX = "vault.hashicorp.com/agent-";
  private static final String VOLUME = "vault-login";

  /** The texts that the injector reads as true. */
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");

  private VaultAgent() {}

  private static boolean isInjected(Pod pod) {
    return TRUE.contains(pod.getMetadata().getAnnotations().getOrDefault(PREFIX + "inject", ""));
  }

  /**
   * Adds a token of the service account, without which the injector refuses the pod. Only the agent
   * mounts the token's volume.
   */
  static void addToken(Pod pod) {
    Map<String, String> annotations = pod.getMetadata().getAnnotations();
    if (isInjected(pod)
        && annotations.putIfAbsent(PREFIX + "service-account-token-volume-name", VOLUME) == null) {
      pod.getSpec()
          .getVolumes()
          .add(
              new VolumeBuilder()
                  .withName(VOLUME)
                  .withNewProjected()
                  .addNewSource()
                  .withNewServiceAccountToken(null, null, "token")
                  .endSource()
                  .endProjected()
                  .build());
    }
  }

  /** Lets the agent log in before the pod's init containers run, since they need the master key. */
  static void runFirst(Pod pod) {
    if (isInjected(pod)) {
      pod.getMetadata().getAnnotations().put(PREFIX + "init-first", "true");
    }
  }

  /** Leaves out the agent's sidecar, which would keep the pod from ending. */
  static void omitSidecar(Pod pod) {
    if (isInjected(pod)) {
      pod.getMetadata().getAnnotations().put(PREFIX + "pre-populate-only", "true");
    }
  }
}
