package io.raftkv.operator.rig;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.util.List;

/**
 * The one machine of the rig's Kubernetes cluster, with everything that its pods share.
 *
 * @param pods the folder for the files of all pods
 * @param logs the folder for the logs of all containers
 * @param starts the starts of all containers so far; thread-safe
 */
record Machine(
    KubernetesClient client,
    Cache cache,
    Network network,
    Claims claims,
    Services services,
    Path pods,
    Path logs,
    Journal journal,
    List<Rig.Start> starts) {}
