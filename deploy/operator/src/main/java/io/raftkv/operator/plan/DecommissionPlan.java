package io.raftkv.operator.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps by which a serving node gives up its data: it stops, leaves the members, and only
 * then loses its claim. As long as it is a member, the decommission is called off if the cluster
 * needs it.
 */
final class DecommissionPlan {
  private final PlannerInput input;
  private final OperatorState state;
  private final OperatorState.Timeline serving;
  private final OperatorState.Cause cause;
  private final NodeSet nodes;
  private final Node node;
  private final String reason;

  DecommissionPlan(
      PlannerInput input, OperatorState.Timeline serving, OperatorState.Decommission decommission) {
    this.input = input;
    this.serving = serving;
    state = input.state();
    cause = decommission.cause();
    nodes = input.nodes(serving.number());
    node = nodes.nodes().get(decommission.ordinal());
    reason = reason(cause);
  }

  private static String reason(OperatorState.Cause cause) {
    return cause == OperatorState.Cause.SURPLUS ? "ScalingDown" : "Replacing";
  }

  static Step begin(OperatorState state, Node node, OperatorState.Cause cause, String why) {
    return Step.saving(
        state.withDeparture(new OperatorState.Decommission(node.ordinal(), cause)),
        reason(cause),
        (cause == OperatorState.Cause.SURPLUS ? "removing " : "replacing ")
            + node.name()
            + ": "
            + why);
  }

  Step step() {
    String rejectionReason = rejectionReason();
    if (rejectionReason != null) {
      return Step.saving(
          state.withDeparture(null),
          reason,
          "keeping " + node.name() + " for now, because " + rejectionReason);
    }
    if (nodes.leads(node)) {
      return RolloutPlan.handOver(nodes, input.fingerprint(), reason);
    }
    // A removed node refuses requests on its open connections, so it stops first. One of two must
    // vote.
    if (node.member() && nodes.members() == 2) {
      return removal();
    }
    if (node.isIn(Node.Phase.ACTIVE)) {
      return Step.stopping(List.of(node), reason, "stopping " + node.name());
    }
    if (node.isIn(Node.Phase.STOPPING)) {
      return Step.waiting(reason, "waiting until " + node.name() + " has stopped");
    }
    if (node.member()) {
      return removal();
    }
    if (node.pod() != null) {
      return new Step(
          new Step.DeletePods(List.of(node.name()), true),
          reason,
          "giving up the silent pod " + node.name());
    }
    return switch (node.claim()) {
      case MISSING -> finish();
      case DELETING ->
          Step.waiting(reason, "waiting until the claim of " + node.name() + " is gone");
      case PENDING, BOUND, LOST ->
          new Step(
              new Step.DeleteClaims(List.of(node.name())),
              reason,
              "deleting the claim of " + node.name() + ", which is no member any more");
    };
  }

  private Step removal() {
    return new Step(
        new Step.RemoveMember(node.name()),
        reason,
        "removing " + node.name() + " from the members");
  }

  private @Nullable String rejectionReason() {
    if (nodes.leader() == null) {
      return "no leader answers";
    }
    if (!node.member()) {
      return null;
    }
    if (cause == OperatorState.Cause.SURPLUS && node.ordinal() < input.spec().replicas()) {
      return "spec.replicas has grown again";
    }
    if (cause == OperatorState.Cause.LOST && node.healthy()) {
      return "it works again";
    }
    if (cause != OperatorState.Cause.SURPLUS && nodes.lacksMasterKey(node)) {
      return "the master key cannot be used";
    }
    if (cause != OperatorState.Cause.LOST && !nodes.areHealthyBesides(node)) {
      return "another node is not healthy";
    }
    boolean spare = nodes.members() == 2 ? node.healthy() : nodes.hasQuorumWithout(node);
    return spare ? null : "the quorum needs it";
  }

  private Step finish() {
    OperatorState after = state.withDeparture(null);
    return cause == OperatorState.Cause.SURPLUS
        ? Step.saving(
            after.withServing(serving.withSize(serving.size() - 1)),
            reason,
            node.name() + " is removed")
        : Step.saving(after, reason, "the old data of " + node.name() + " are gone");
  }
}
