package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one pod from its binding to its deletion, and reports its status. Thread-safe. */
final class PodWorker {
  private final Machine machine;
  private final Path folder;
  private final PodVolumes volumes;
  private final Map<String, ContainerWorker> inits = new LinkedHashMap<>();
  private final Map<String, ContainerWorker> mains = new LinkedHashMap<>();
  private final Map<String, PodCondition> conditions = new HashMap<>();
  private final String startTime = Run.now();
  private Pod pod;
  private Network.@Nullable Host host;
  private @Nullable PodStatus reported;
  private boolean mounted;
  private boolean released;
  private boolean lost;

  /** Changes the files of a volume. */
  @FunctionalInterface
  interface Harm {
    void to(Path volume) throws IOException;
  }

  PodWorker(Machine machine, Pod pod) {
    this.machine = machine;
    this.pod = pod;
    folder = machine.pods().resolve(pod.getMetadata().getUid());
    volumes = new PodVolumes(machine, folder.resolve("volumes"));
    for (Container init : pod.getSpec().getInitContainers()) {
      inits.put(init.getName(), new ContainerWorker(machine, pod, init.getName(), folder, true));
    }
    for (Container main : pod.getSpec().getContainers()) {
      mains.put(main.getName(), new ContainerWorker(machine, pod, main.getName(), folder, false));
    }
  }

  private ContainerWorker worker(Container container) {
    String name = container.getName();
    return Objects.requireNonNull(inits.containsKey(name) ? inits.get(name) : mains.get(name));
  }

  private List<ContainerWorker> all() {
    return Stream.concat(inits.values().stream(), mains.values().stream()).toList();
  }

  /** Takes the pod one step towards its specification. */
  synchronized void reconcile() throws IOException {
    Pod latest = machine.cache().pods().getByKey(Cache.key(pod, pod.getMetadata().getName()));
    if (lost
        || latest == null
        || !latest.getMetadata().getUid().equals(pod.getMetadata().getUid())) {
      return;
    }
    pod = latest;
    for (ContainerWorker container : all()) {
      container.observe(pod);
    }
    if (pod.isMarkedForDeletion()) {
      Duration grace = Duration.ofSeconds(pod.getMetadata().getDeletionGracePeriodSeconds());
      all().forEach(container -> container.stop(grace));
    } else if (!hasEnded()) {
      advance();
    }
    if (report() && hasEnded()) {
      release();
      if (pod.isMarkedForDeletion() && pod.getMetadata().getDeletionGracePeriodSeconds() > 0) {
        confirmDeletion();
      }
    }
  }

  private void advance() throws IOException {
    if (host == null) {
      host = machine.network().addPod();
    }
    try {
      volumes.reconcile(pod);
      mounted = true;
    } catch (IOException e) {
      machine.journal().note(pod.getMetadata().getName(), "FailedMount: " + e.getMessage());
    }
    // A container expects to find its own address in the status and in the hosts file.
    if (!mounted
        || pod.getStatus().getPodIP() == null
        || !machine.services().knows(host.address())) {
      return;
    }
    for (Container init : pod.getSpec().getInitContainers()) {
      if (!worker(init).hasSucceeded()) {
        worker(init).advance(pod, init, host, volumes);
        return;
      }
    }
    for (Container main : pod.getSpec().getContainers()) {
      worker(main).advance(pod, main, host, volumes);
    }
  }

  private boolean hasEnded() {
    if (pod.isMarkedForDeletion()) {
      return all().stream().noneMatch(ContainerWorker::isRunning);
    }
    return mains.values().stream().allMatch(ContainerWorker::isFinished)
        || inits.values().stream().anyMatch(init -> init.isFinished() && !init.hasSucceeded());
  }

  private String phase() {
    if (hasEnded()) {
      return all().stream().allMatch(ContainerWorker::hasSucceeded) ? "Succeeded" : "Failed";
    }
    return mains.values().stream().allMatch(ContainerWorker::hasRun) ? "Running" : "Pending";
  }

  /** Writes the status if it has changed. Returns whether the API server had it already. */
  private boolean report() {
    boolean ready = mains.values().stream().allMatch(ContainerWorker::isReady);
    boolean initialized = inits.values().stream().allMatch(ContainerWorker::hasSucceeded);
    PodStatusBuilder builder =
        new PodStatusBuilder()
            .withPhase(phase())
            .withStartTime(startTime)
            .withQosClass(pod.getStatus().getQosClass())
            .withConditions(
                condition("PodScheduled", true, ""),
                condition("Initialized", initialized, "ContainersNotInitialized"),
                condition("ContainersReady", ready, "ContainersNotReady"),
                condition("Ready", ready, "ContainersNotReady"))
            .withInitContainerStatuses(statuses(pod.getSpec().getInitContainers()))
            .withContainerStatuses(statuses(pod.getSpec().getContainers()));
    if (host != null) {
      builder.withPodIP(host.address()).withPodIPs(new PodIP(host.address()));
    }
    PodStatus status = builder.build();
    if (status.equals(reported)) {
      return true;
    }
    machine.client().resource(pod.edit().withStatus(status).build()).updateStatus();
    reported = status;
    machine.journal().note(pod.getMetadata().getName(), ready ? "ready" : phase() + ", not ready");
    return false;
  }

  private List<ContainerStatus> statuses(List<Container> containers) {
    return containers.stream().map(container -> worker(container).status(container)).toList();
  }

  private PodCondition condition(String type, boolean holds, String reasonIfNot) {
    String status = holds ? "True" : "False";
    PodCondition condition = conditions.get(type);
    if (condition == null || !condition.getStatus().equals(status)) {
      condition =
          new PodConditionBuilder()
              .withType(type)
              .withStatus(status)
              .withReason(holds ? null : reasonIfNot)
              .withLastTransitionTime(Run.now())
              .build();
      conditions.put(type, condition);
    }
    return condition;
  }

  /** Deletes the pod for good. The precondition spares a successor with the same name. */
  private void confirmDeletion() {
    var metadata = pod.getMetadata();
    machine
        .client()
        .raw(
            Kubelet.path(pod),
            "DELETE",
            "{\"gracePeriodSeconds\":0,\"preconditions\":{\"uid\":\"" + metadata.getUid() + "\"}}");
  }

  /** Kills the pod's processes. They start again as the pod's restart policy says. */
  synchronized void kill() {
    all().forEach(ContainerWorker::kill);
  }

  /**
   * Kills the pod's processes for good. As after the loss of a machine, only the pod's readiness
   * changes.
   */
  synchronized void loseMachine() {
    lost = true;
    kill();
    PodStatus status =
        new PodStatusBuilder(reported)
            .withConditions(
                condition("PodScheduled", true, ""), condition("Ready", false, "NodeLost"))
            .build();
    machine.client().resource(pod).editStatus(latest -> latest.edit().withStatus(status).build());
  }

  /** Kills the pod's processes, and harms the volume at /data before they start again. */
  synchronized void killAndHarm(Harm harm) throws IOException {
    kill();
    for (VolumeMount mount : pod.getSpec().getContainers().getFirst().getVolumeMounts()) {
      if (mount.getMountPath().equals("/data")) {
        harm.to(volumes.path(mount.getName()));
        return;
      }
    }
    throw new IOException(pod.getMetadata().getName() + " has no volume at /data");
  }

  /** Ends the pod's processes, and removes its network namespace and its files. */
  synchronized void release() throws IOException {
    if (!released) {
      kill();
      if (host != null) {
        machine.network().removePod(host);
      }
      released = true;
      Folders.delete(folder);
    }
  }
}
