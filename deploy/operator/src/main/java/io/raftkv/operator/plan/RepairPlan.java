package io.raftkv.operator.plan;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps that bring back serving nodes that are down. None of them stops a healthy node,
 * except to finish a decommission.
 */
final class RepairPlan {
  private static final String REASON = "Repairing";

  /**
   * The time after which a node with old settings is restarted, although it might still get ready.
   */
  private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(2);

  private final PlannerInput input;
  private final OperatorState state;
  private final OperatorState.Timeline serving;
  private final NodeSet nodes;
  private final PodFingerprint proven;
  private final PodFingerprint wanted;
  private final boolean frozen;

  RepairPlan(PlannerInput input, OperatorState.Timeline serving) {
    this.input = input;
    this.serving = serving;
    state = input.state();
    nodes = input.nodes(serving.number());
    proven = state.proven() == null ? input.fingerprint() : state.proven().shape();
    // A spec that asks for a restore is meant for the new nodes. It may name an older version.
    frozen = input.blocker() != null || input.wantsNewTimeline();
    wanted = frozen ? proven : input.fingerprint();
  }

  /** Returns the next step; null if there is nothing to repair, or nothing can be done. */
  @Nullable Step step() {
    // Without any pod, no node needs the earlier mode, and none shall serve with less protection.
    if (!wanted.mode().equals(proven.mode()) && nodes.first(node -> node.pod() != null) == null) {
      return Step.saving(
          state.withProven(null),
          "Updating",
          "no node runs, so all start with the present settings of TLS and access control");
    }
    if (!wanted.mode().equals(proven.mode()) && nodes.first(this::shutsOutProven) != null) {
      return Step.saving(
          state.withProven(null), "Updating", "the nodes have switched TLS all at once");
    }
    List<Node> ended = nodes.where(node -> node.isIn(Node.Phase.ENDED));
    if (!ended.isEmpty()) {
      return Step.stopping(
          ended, REASON, "deleting the ended pod of " + String.join(", ", Step.names(ended)));
    }
    OperatorState.Decommission decommission = state.departure();
    Node last = nodes.nodes().getLast();
    if (decommission == null && isSurplus(last) && nodes.leader() != null && !last.member()) {
      return DecommissionPlan.begin(state, last, OperatorState.Cause.SURPLUS, "it is no member");
    }
    Step creation = create(decommission == null ? -1 : decommission.ordinal());
    if (creation != null) {
      return creation;
    }
    // A restart would end the pod that shows the loss, or has the user's annotation.
    Step replacement = decommission == null ? replaceLost() : null;
    if (replacement != null) {
      return replacement;
    }
    Step restart = restartOutdated();
    return restart != null || decommission == null
        ? restart
        : new DecommissionPlan(input, serving, decommission).step();
  }

  /**
   * Returns whether a node with the proven spec cannot connect to this node. Only an earlier
   * operator made such pods.
   */
  private boolean shutsOutProven(Node node) {
    Node.Pod pod = node.pod();
    return pod != null
        && !Transport.of(pod.fingerprint().mode()).connectsTo(Transport.of(proven.mode()));
  }

  private boolean isSurplus(Node node) {
    return !frozen && node.ordinal() >= input.spec().replicas();
  }

  private @Nullable Step create(int departing) {
    for (Node node : nodes.where(node -> node.pod() == null && node.ordinal() != departing)) {
      boolean isNew = nodes.leader() != null && !node.member();
      String reason = isNew ? "Joining" : "Restarting";
      if (node.claim() == Node.Claim.MISSING && isNew) {
        return new Step(
            new Step.CreateClaim(serving.number(), node.ordinal()),
            reason,
            "creating the claim of " + node.name());
      }
      boolean hasSpec = input.blocker() == null || state.proven() != null;
      if (hasSpec && (node.claim() == Node.Claim.BOUND || node.claim() == Node.Claim.PENDING)) {
        return new Step(
            new Step.CreatePod(serving.number(), node.ordinal(), keepsProven(node)),
            reason,
            "starting " + node.name());
      }
    }
    return null;
  }

  /**
   * Returns whether a new pod gets the proven spec. Only one pod at a time tries a spec that may
   * not work.
   */
  private boolean keepsProven(Node node) {
    if (state.proven() == null || wanted.equals(proven)) {
      return state.proven() != null && frozen;
    }
    // A node without a pod may be the one on trial, since Kubernetes may have refused its pod.
    Predicate<Node> onTrial =
        other ->
            other.pod() == null
                ? other.claim() == Node.Claim.BOUND && other.ordinal() > node.ordinal()
                : !other.runs(proven) && !other.responds();
    return !works(wanted) && nodes.first(onTrial) != null;
  }

  private boolean works(PodFingerprint fingerprint) {
    return nodes.first(node -> node.runs(fingerprint) && node.responds()) != null;
  }

  /**
   * Gives the wanted spec to a node that is down anyway. This is how a failed upgrade is taken
   * back.
   */
  private @Nullable Step restartOutdated() {
    boolean onTrial =
        !wanted.equals(proven) && !works(wanted) && nodes.first(node -> node.runs(wanted)) != null;
    if (onTrial || (frozen && state.proven() == null)) {
      return null;
    }
    return nodes
        .where(node -> node.isIn(Node.Phase.ACTIVE) && !node.runs(wanted) && isUseless(node))
        .stream()
        .min(Comparator.comparing(node -> node.runs(proven)))
        .map(
            node ->
                Step.stopping(
                    List.of(node),
                    "Updating",
                    "restarting with other settings: " + node.describe()))
        .orElse(null);
  }

  private boolean isUseless(Node node) {
    Problem problem = node.problem();
    if (problem == null) {
      return false;
    }
    if (problem.kind().effect() == Problem.Effect.STOPS && !node.responds()) {
      return true;
    }
    return nodes.hasQuorumWithout(node)
        && (!node.runs(proven) || node.isUnchangedFor(RESTART_TIMEOUT, input.now()));
  }

  private @Nullable Step replaceLost() {
    if (nodes.leader() == null) {
      return null;
    }
    for (Node node : nodes.nodes()) {
      Problem problem = node.problem();
      if (problem == null || (node.member() && !nodes.hasQuorumWithout(node))) {
        continue;
      }
      if (isSurplus(node)
          && node.ordinal() == serving.size() - 1
          && problem.lasts()
          && nodes.areHealthyBesides(node)) {
        return DecommissionPlan.begin(state, node, OperatorState.Cause.SURPLUS, problem.message());
      }
      if (isLost(node, problem) && !nodes.lacksMasterKey(node)) {
        return DecommissionPlan.begin(
            state,
            node,
            OperatorState.Cause.LOST,
            node.claim() == Node.Claim.DELETING ? "its claim was deleted" : problem.message());
      }
      if (node.isIn(Node.Phase.ACTIVE) && isSilentForTooLong(node, problem)) {
        return Step.stopping(
            List.of(node),
            REASON,
            "restarting " + node.name() + " to learn whether its machine still answers");
      }
    }
    return null;
  }

  /**
   * Returns whether the node's data are proven lost, or the user has given them up. A pod that does
   * not run proves nothing about its volume, however long that lasts.
   */
  private boolean isLost(Node node, Problem problem) {
    if (node.requests(Node.RequestedAction.REPLACE)) {
      return true;
    }
    if (node.claim() != Node.Claim.BOUND) {
      return node.claim() != Node.Claim.PENDING;
    }
    // The data of a removed member can never be used again, whatever spec reports that.
    return problem.kind() == Problem.Kind.DAMAGED
        ? !node.member() || runsWorkingSpec(node)
        : node.isIn(Node.Phase.STUCK) && isSilentForTooLong(node, problem);
  }

  /**
   * Returns whether the node's spec is known to work. A version or setting that has worked nowhere
   * may take sound data for damaged ones.
   */
  private boolean runsWorkingSpec(Node node) {
    Node.Pod pod = node.pod();
    return pod != null
        && ((state.proven() != null && node.runs(proven))
            || nodes.first(other -> other.healthy() && other.runs(pod.fingerprint())) != null);
  }

  /** Returns whether the node has not responded for the time that the user has set. */
  private boolean isSilentForTooLong(Node node, Problem problem) {
    Duration wait = input.spec().silenceLimit();
    // The wait begins anew after an outage of the whole cluster, since machines return at different
    // times.
    return !wait.isZero()
        && problem.kind() == Problem.Kind.UNREACHABLE
        && !node.responds()
        && isSurelyUnchangedFor(node, wait)
        && nodes.first(other -> other.healthy() && isSurelyUnchangedFor(other, wait)) != null;
  }

  private boolean isSurelyUnchangedFor(Node node, Duration wait) {
    Node.Pod pod = node.pod();
    return pod != null && input.hasPassed(wait, pod.since());
  }
}
