package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.api.UserStatus;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Step;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.SupportingResources;
import io.raftkv.operator.store.Accounts;
import io.raftkv.operator.store.StoreClient;
import io.raftkv.operator.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the changes to a cluster's Kubernetes objects that are safe at any time: Services,
 * policies, the users of the spec, and larger volume claims.
 */
final class ResourceSync {
  /**
   * The time after which objects are written again, in case somebody has changed or deleted them.
   */
  private static final Duration REFRESH = Duration.ofSeconds(20);

  private final ReconcileContext context;
  private final KubernetesClient client;
  private final SupportingResources supportingResources;
  private final List<Problem> problems = new ArrayList<>();
  private @Nullable Step pending;

  ResourceSync(ReconcileContext context) {
    this.context = context;
    client = context.kube().client();
    supportingResources = new SupportingResources(context.names(), context.spec());
  }

  /** Returns the problems that the calls have met. */
  List<Problem> problems() {
    return problems;
  }

  /** Returns a step that waits for a change that has begun; null if all have ended. */
  @Nullable Step pending() {
    return pending;
  }

  private void await(String reason, String message) {
    if (pending == null) {
      pending = new Step(new Step.Wait(), reason, message);
    }
  }

  /**
   * Writes the Services and policies. If this returns, the Service selects the serving timeline.
   */
  void syncServices(OperatorState state, ReconcileCache cache) {
    OperatorState.Timeline serving = state.serving();
    int timeline = serving == null ? 0 : serving.number();
    int size = serving == null ? 0 : serving.size();
    String version = context.cluster().getMetadata().getGeneration() + " " + timeline + " " + size;
    if (version.equals(cache.syncedVersion)
        && context.now().isBefore(cache.syncedAt.plus(REFRESH))) {
      return;
    }
    Service service = supportingResources.clientService(timeline);
    try {
      syncServices(service, timeline, size);
    } catch (KubernetesClientException refusal) {
      // A wrong annotation must not keep the operator from repairing nodes.
      Service present =
          refusal.getCode() == 403 || refusal.getCode() == 422
              ? client.resource(service).get()
              : null;
      if (present == null
          || !Integer.toString(timeline)
              .equals(present.getSpec().getSelector().get(ObjectNames.TIMELINE))) {
        throw refusal;
      }
      problems.add(Problem.Kind.STEP.because(Kube.describe(refusal)));
      await("Updating", "updating the Services and policies");
      return;
    }
    cache.syncedVersion = version;
    cache.syncedAt = context.now();
  }

  private void syncServices(Service service, int timeline, int size) {
    apply(supportingResources.peerService());
    apply(service);
    apply(supportingResources.budget(timeline, size));
    NetworkPolicy policy = supportingResources.networkPolicy();
    if (context.spec().networkPolicy().enabled()) {
      apply(policy);
    } else {
      NetworkPolicy present = client.resource(policy).get();
      if (present != null && Kube.belongs(present, context.names())) {
        client.resource(present).delete();
      }
    }
  }

  private void apply(HasMetadata object) {
    context.requireOwn(client.resource(object).get());
    object.getMetadata().setOwnerReferences(context.owners());
    client.resource(object).fieldManager(ObjectNames.OPERATOR).forceConflicts().serverSideApply();
  }

  /** Makes a RaftKVUser for each user of the spec, and deletes those that have left it. */
  void syncUsers() {
    Map<String, RaftKVUser> present = new TreeMap<>();
    for (RaftKVUser user : context.kube().users(context.names().cluster())) {
      if (Kube.belongs(user, context.names())) {
        present.put(user.getMetadata().getName(), user);
      }
    }
    for (ClusterSpec.User listed : context.spec().users()) {
      RaftKVUser wanted = supportingResources.user(listed);
      RaftKVUser user = present.remove(wanted.getMetadata().getName());
      boolean differs = user == null || !user.getSpec().equals(wanted.getSpec());
      try {
        if (differs) {
          apply(wanted);
        }
      } catch (BlockedException taken) {
        problems.add(taken.problem());
      }
      UserStatus status = user == null || differs ? null : user.getStatus();
      Condition ready =
          user == null
                  || status == null
                  || status.observedGeneration() != user.getMetadata().getGeneration()
              ? null
              : Conditions.find(status.conditions(), "Ready");
      if (!Conditions.holds(ready)) {
        await("UpdatingUsers", "waiting for the user " + listed.name());
        if (ready != null && !ready.getReason().equals(UserReconciler.WAITING)) {
          problems.add(
              Problem.Kind.USER.because("the user " + listed.name() + ": " + ready.getMessage()));
        }
      }
    }
    for (RaftKVUser left : present.values()) {
      await("UpdatingUsers", "deleting the user " + left.username());
      if (left.getMetadata().getDeletionTimestamp() == null) {
        client.resource(left).delete();
      }
    }
  }

  /**
   * Deletes the users whose resources were deleted while the store could not be updated. Either the
   * store had no access control, or its own resource was deleted and its data were kept.
   */
  void deleteWithdrawnUsers(
      StoreClient.Endpoint node, Set<String> clusterUids, ReconcileCache cache) {
    long generation = context.cluster().getMetadata().getGeneration();
    if (cache.usersCheckedFor == generation) {
      return;
    }
    try {
      for (String uid : clusterUids) {
        new Accounts(node, ReconcileContext.mark(uid)).deleteAllBut(this::usernames);
      }
      cache.usersCheckedFor = generation;
    } catch (StoreException error) {
      await("UpdatingUsers", "deleting withdrawn users: " + error.getMessage());
    }
  }

  private Set<String> usernames() {
    return context.kube().users(context.names().cluster()).stream()
        .map(RaftKVUser::username)
        .collect(Collectors.toSet());
  }

  /** Gives each claim its owners, and lets the claims of the serving nodes grow. */
  void reconcileClaims(Inventory inventory, OperatorState state) {
    Quantity size = new Quantity(context.spec().storage().size());
    String serving = state.serving() == null ? "" : Integer.toString(state.serving().number());
    for (PersistentVolumeClaim claim : new TreeMap<>(inventory.claims()).values()) {
      if (claim.getMetadata().getDeletionTimestamp() != null) {
        continue;
      }
      if (!claim.getMetadata().getOwnerReferences().equals(context.ownersOfData())) {
        client
            .resource(
                new PersistentVolumeClaimBuilder(claim)
                    .editMetadata()
                    .withOwnerReferences(context.ownersOfData())
                    .endMetadata()
                    .build())
            .update();
        await("Updating", "applying storage.whenDeleted");
      } else if (!context.spec().paused()
          && serving.equals(claim.getMetadata().getLabels().get(ObjectNames.TIMELINE))
          && "Bound".equals(claim.getStatus().getPhase())) {
        grow(claim, size);
      }
    }
  }

  private void grow(PersistentVolumeClaim claim, Quantity size) {
    if (!isLess(claim.getStatus().getCapacity().get("storage"), size)) {
      return;
    }
    String name = claim.getMetadata().getName();
    String cannot = "the claim " + name + " cannot grow to " + size + ": ";
    await("GrowingVolumes", "waiting until the claim " + name + " has grown to " + size);
    if (isLess(claim.getSpec().getResources().getRequests().get("storage"), size)) {
      try {
        client
            .resource(
                new PersistentVolumeClaimBuilder(claim)
                    .editSpec()
                    .editResources()
                    .addToRequests("storage", size)
                    .endResources()
                    .endSpec()
                    .build())
            .update();
        context
            .kube()
            .recordEvent(
                context.cluster(),
                false,
                "GrowingVolumes",
                "asking for " + size + " for the claim " + name);
      } catch (KubernetesClientException refusal) {
        if (refusal.getCode() != 403 && refusal.getCode() != 422) {
          throw refusal;
        }
        problems.add(Problem.Kind.GROWTH.because(cannot + Kube.describe(refusal)));
      }
      return;
    }
    Event warning = context.kube().warning(claim);
    if (warning != null && String.valueOf(warning.getReason()).endsWith("ResizeFailed")) {
      problems.add(Problem.Kind.GROWTH.because(cannot + warning.getMessage()));
    }
  }

  private static boolean isLess(@Nullable Quantity quantity, Quantity than) {
    return quantity != null
        && quantity.getNumericalAmount().compareTo(than.getNumericalAmount()) < 0;
  }
}
