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
    ReconcileContext scope,
    PlannerInput situation,
    Inventory inventory,
    Map<Integer, Observation> sightings,
    StateConfigMap file,
    Supplier<String> checkRevision) {
  void run(Step.Action action) {
    switch (action) {
      case Step.Idle _, Step.Wait _ -> {}
      case Step.Save(OperatorState ledger) -> file.write(ledger);
      case Step.Promote(int timeline, OperatorState ledger) -> {
        carryUsers(timeline);
        file.write(ledger);
      }
      case Step.CreateClaim(int timeline, int ordinal) ->
          create(
              new SupportingResources(scope.names(), scope.spec()).claim(timeline, ordinal),
              scope.ownersOfData());
      case Step.CreatePod pod -> create(pod(pod), scope.owners());
      case Step.DeletePods(List<String> nodes, boolean force) ->
          nodes.forEach(node -> delete(inventory.pods().get(node), force));
      case Step.DeleteClaims(List<String> nodes) ->
          nodes.forEach(node -> delete(inventory.claims().get(ObjectNames.claim(node)), false));
      case Step.RemoveMember(String node) -> ask("/cluster/remove", "node_id", node);
      case Step.Transfer(String node) ->
          ask("/cluster/leadership/transfer", "target_node_id", node);
      case Step.Drain(String node) -> ask("/cluster/shards/balance", "drain", node);
      case Step.CreateCheck _ ->
          create(new Pods(scope.names(), scope.spec()).check(checkRevision.get()), scope.owners());
      case Step.DeleteCheck _ -> delete(inventory.pods().get(scope.names().check()), false);
    }
  }

  private Pod pod(Step.CreatePod step) {
    OperatorState ledger = situation.ledger();
    Pods pods = new Pods(scope.names(), situation.spec());
    if (ledger.next() != null && ledger.next().number() == step.timeline()) {
      return pods.founder(ledger.next(), step.ordinal(), situation.shape());
    }
    OperatorState.Timeline serving = Objects.requireNonNull(ledger.serving());
    OperatorState.Proven proven = ledger.proven();
    return step.proven() && proven != null
        ? new Pods(scope.names(), proven.spec()).member(serving, step.ordinal(), proven.shape())
        : pods.member(serving, step.ordinal(), situation.shape());
  }

  private void create(HasMetadata object, List<OwnerReference> owners) {
    object.getMetadata().setOwnerReferences(owners);
    scope.kube().client().resource(object).create();
  }

  private void delete(@Nullable HasMetadata object, boolean force) {
    if (object == null) {
      return;
    }
    var resource = scope.kube().client().resource(object);
    var _ =
        force
            ? resource.withGracePeriod(0).delete()
            : resource.lockResourceVersion(object.getMetadata().getResourceVersion()).delete();
  }

  private StoreClient.Endpoint leader(int timeline) {
    return sightings.getOrDefault(timeline, Observation.NONE).requireLeader();
  }

  private void ask(String path, String field, String node) {
    leader(Objects.requireNonNull(situation.ledger().serving()).number())
        .call("POST", path, Map.of(field, node))
        .orThrow();
  }

  /**
   * Makes a restored store accept the credentials that clients have now, and refuse those that were
   * withdrawn.
   */
  private void carryUsers(int timeline) {
    if (!scope.spec().auth().enabled()) {
      return;
    }
    Accounts accounts = new Accounts(leader(timeline), ReconcileContext.mark(scope.cluster()));
    Set<String> usernames = new HashSet<>();
    for (RaftKVUser user : scope.kube().users(scope.names().cluster())) {
      if (user.getMetadata().getDeletionTimestamp() == null && usernames.add(user.username())) {
        Secret secret = scope.kube().secret(user.secretName());
        if (secret != null && UserSecret.belongs(secret, user)) {
          accounts.ensure(UserSecret.stored(secret).account(user));
        }
      }
    }
    for (String uid : file.clusterUids()) {
      new Accounts(leader(timeline), ReconcileContext.mark(uid)).deleteAllBut(() -> usernames);
    }
  }
}
