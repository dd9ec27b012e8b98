package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The stand-in for the scheduler and the kubelet. It binds each pod once its claims are bound, and
 * gives it a {@link PodWorker}. It ignores resources, affinities and network policies.
 */
final class Kubelet implements AutoCloseable {
  private record Running(PodWorker worker, Loop loop) {}

  private final Machine machine;
  private final Map<String, Running> byUid = new ConcurrentHashMap<>();

  Kubelet(Machine machine) {
    this.machine = machine;
  }

  /** Returns the pod's path at the API server. */
  static String path(Pod pod) {
    var metadata = pod.getMetadata();
    return "/api/v1/namespaces/" + metadata.getNamespace() + "/pods/" + metadata.getName();
  }

  /** Ends the workers of deleted pods, starts those of bound pods, and binds new pods. */
  void reconcile() throws IOException {
    List<Pod> pods = machine.cache().pods().list();
    Set<String> gone = new HashSet<>(byUid.keySet());
    pods.forEach(pod -> gone.remove(pod.getMetadata().getUid()));
    for (String uid : gone) {
      end(uid);
    }
    for (Pod pod : pods) {
      if (pod.getSpec().getNodeName() != null) {
        byUid.computeIfAbsent(pod.getMetadata().getUid(), _ -> start(pod));
      } else if (!pod.isMarkedForDeletion() && pod.getSpec().getSchedulingGates().isEmpty()) {
        schedule(pod);
      }
    }
  }

  private Running start(Pod pod) {
    PodWorker worker = new PodWorker(machine, pod);
    String name = "worker of " + pod.getMetadata().getName();
    return new Running(worker, new Loop(name, machine.journal(), worker::reconcile));
  }

  private void end(String uid) throws IOException {
    Running running = byUid.remove(uid);
    if (running != null) {
      running.loop.stop();
      running.worker.release();
    }
  }

  private void schedule(Pod pod) {
    String unschedulableReason = unschedulableReason(pod);
    if (unschedulableReason == null) {
      String binding =
          """
          {"apiVersion":"v1","kind":"Binding","metadata":{"name":"%s","uid":"%s"},
           "target":{"kind":"Node","name":"machine"}}
          """
              .formatted(pod.getMetadata().getName(), pod.getMetadata().getUid());
      machine.client().raw(path(pod) + "/binding", "POST", binding);
    } else if (pod.getStatus().getConditions().stream()
        .noneMatch(condition -> unschedulableReason.equals(condition.getMessage()))) {
      PodCondition condition =
          new PodConditionBuilder()
              .withType("PodScheduled")
              .withStatus("False")
              .withReason("Unschedulable")
              .withMessage(unschedulableReason)
              .withLastTransitionTime(Run.now())
              .build();
      Pod waiting = pod.edit().editStatus().withConditions(condition).endStatus().build();
      machine.client().resource(waiting).updateStatus();
    }
  }

  /** Returns why the pod cannot be scheduled, or null if it can. */
  private @Nullable String unschedulableReason(Pod pod) {
    for (Volume volume : pod.getSpec().getVolumes()) {
      if (volume.getPersistentVolumeClaim() != null) {
        String name = volume.getPersistentVolumeClaim().getClaimName();
        PersistentVolumeClaim claim = machine.cache().claims().getByKey(Cache.key(pod, name));
        if (claim == null) {
          return "persistentvolumeclaim \"" + name + "\" not found";
        }
        if (claim.isMarkedForDeletion()) {
          return "persistentvolumeclaim \"" + name + "\" is being deleted";
        }
        if (!"Bound".equals(claim.getStatus().getPhase())) {
          return "pod has unbound immediate PersistentVolumeClaims";
        }
      }
    }
    return null;
  }

  PodWorker worker(Pod pod) {
    Running running = byUid.get(pod.getMetadata().getUid());
    if (running == null) {
      throw new AssertionError("the pod " + pod.getMetadata().getName() + " does not run");
    }
    return running.worker;
  }

  @Override
  public void close() throws IOException {
    for (String uid : byUid.keySet()) {
      end(uid);
    }
  }
}
