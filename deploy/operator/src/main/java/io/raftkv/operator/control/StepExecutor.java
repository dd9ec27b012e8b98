package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PlannerInput;
import io.raftkv.operator.plan.Step;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.shape.SupportingResources;
import io.raftkv.operator.store.Accounts;
import io.raftkv.operator.store.StoreClient;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the planner's {@link Step} in Kubernetes or at the cluster's leader. An object is
 * deleted only if it is still as it was observed.
 *
 * @param checkRevision the revision for a pod that verifies a backup
 */
record StepExecutor(
    ReconcileContext context,
    PlannerInput input,
    Inventory inventory,
    Map<Integer, Observation> observations,
    StateConfigMap stateConfigMap,
    Supplier<String> checkRevision) {
  void run(Step.Action action) {
    switch (action) {
      case Step.Idle _, Step.Wait _ -> {}
      case Step.Save(OperatorState state) -> stateConfigMap.write(state);
      case Step.Promote(int timeline, OperatorState state) -> {
        carryUsers(timeline);
        stateConfigMap.write(state);
      }
      case Step.CreateClaim(int timeline, int ordinal) ->
          create(
              new SupportingResources(context.names(), context.spec()).claim(timeline, ordinal),
              context.ownersOfData());
      case Step.CreatePod pod -> create(pod(pod), context.owners());
      case Step.DeletePods(List<String> nodes, boolean force) ->
          nodes.forEach(node -> delete(inventory.pods().get(node), force));
      case Step.DeleteClaims(List<String> nodes) ->
          nodes.forEach(node -> delete(inventory.claims().get(ObjectNames.claim(node)), false));
      case Step.RemoveMember(String node) -> post("/cluster/remove", "node_id", node);
      case Step.Transfer(String node) ->
          post("/cluster/leadership/transfer", "target_node_id", node);
      case Step.Drain(String node) -> post("/cluster/shards/balance", "drain", node);
      case Step.CreateCheck _ ->
          create(
              new Pods(context.names(), context.spec()).check(checkRevision.get()),
              context.owners());
      case Step.DeleteCheck _ -> delete(inventory.pods().get(context.names().check()), false);
    }
  }

  private Pod pod(Step.CreatePod step) {
    OperatorState state = input.state();
    Pods pods = new Pods(context.names(), input.spec());
    if (state.next() != null && state.next().number() == step.timeline()) {
      return pods.initialMember(state.next(), step.ordinal(), input.fingerprint());
    }
    OperatorState.Timeline serving = Objects.requireNonNull(state.serving());
    OperatorState.Proven proven = state.proven();
    return step.proven() && proven != null
        ? new Pods(context.names(), proven.spec()).member(serving, step.ordinal(), proven.shape())
        : pods.member(serving, step.ordinal(), input.fingerprint());
  }

  private void create(HasMetadata object, List<OwnerReference> owners) {
    object.getMetadata().setOwnerReferences(owners);
    context.kube().client().resource(object).create();
  }

  private void delete(@Nullable HasMetadata object, boolean force) {
    if (object == null) {
      return;
    }
    var resource = context.kube().client().resource(object);
    var _ =
        force
            ? resource.withGracePeriod(0).delete()
            : resource.lockResourceVersion(object.getMetadata().getResourceVersion()).delete();
  }

  private StoreClient.Endpoint leader(int timeline) {
    return observations.getOrDefault(timeline, Observation.NONE).requireLeader();
  }

  private void post(String path, String field, String node) {
    leader(Objects.requireNonNull(input.state().serving()).number())
        .call("POST", path, Map.of(field, node))
        .orThrow();
  }

  /**
   * Makes a restored store accept the credentials that clients have now, and refuse those that were
   * withdrawn.
   */
  private void carryUsers(int timeline) {
    if (!context.spec().auth().applies()) {
      return;
    }
    Accounts accounts = new Accounts(leader(timeline), ReconcileContext.mark(context.cluster()));
    Set<String> usernames = new HashSet<>();
    for (RaftKVUser user : context.kube().users(context.names().cluster())) {
      if (user.getMetadata().getDeletionTimestamp() == null && usernames.add(user.username())) {
        Secret secret = context.kube().secret(user.secretName());
        if (secret != null && UserSecret.belongs(secret, user)) {
          accounts.ensure(UserSecret.stored(secret).account(user));
        }
      }
    }
    for (String uid : stateConfigMap.clusterUids()) {
      new Accounts(leader(timeline), ReconcileContext.mark(uid)).deleteAllBut(() -> usernames);
    }
  }
}
