package io.raftkv.operator.plan;

import io.raftkv.operator.api.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plans the steps that delete the pods and volume claims of retired and abandoned timelines. */
final class CleanupPlan {
  private static final String REASON = "Retiring";

  private CleanupPlan() {}

  /** Returns the next step for the retired timelines; null if they need none. */
  static @Nullable Step step(PlannerInput input) {
    OperatorState state = input.state();
    Duration keep = Durations.parse(input.spec().restore().keepOldClaims());
    for (OperatorState.Retired retired : state.retired()) {
      NodeSet nodes = input.nodes(retired.number());
      boolean expired = input.hasPassed(keep, Instant.ofEpochMilli(retired.sinceMillis()));
      String what = "the replaced timeline " + retired.number();
      Step step = expired ? clear(nodes, what) : stop(nodes, what);
      if (step != null) {
        return step;
      }
      if (expired) {
        List<OperatorState.Retired> rest =
            state.retired().stream().filter(other -> !other.equals(retired)).toList();
        return Step.saving(state.withRetired(rest), REASON, "nothing is left of " + what);
      }
    }
    return null;
  }

  /** Returns the next step that removes pods and claims; null if none are left. */
  static @Nullable Step clear(NodeSet nodes, String what) {
    Step stop = stop(nodes, what);
    if (stop != null) {
      return stop;
    }
    List<Node> claims = nodes.where(node -> node.claim() != Node.Claim.MISSING);
    List<Node> kept = claims.stream().filter(node -> node.claim() != Node.Claim.DELETING).toList();
    if (!kept.isEmpty()) {
      return new Step(
          new Step.DeleteClaims(Step.names(kept)), REASON, "deleting the claims of " + what);
    }
    return claims.isEmpty()
        ? null
        : Step.waiting(REASON, "waiting until the claims of " + what + " are gone");
  }

  private static @Nullable Step stop(NodeSet nodes, String what) {
    List<Node> active =
        nodes.where(node -> node.isIn(Node.Phase.ACTIVE) || node.isIn(Node.Phase.ENDED));
    if (!active.isEmpty()) {
      return Step.stopping(active, REASON, "stopping the nodes of " + what);
    }
    List<Node> stuck = nodes.where(node -> node.isIn(Node.Phase.STUCK));
    if (!stuck.isEmpty()) {
      return new Step(
          new Step.DeletePods(Step.names(stuck), true),
          REASON,
          "giving up the silent pods of " + what);
    }
    return nodes.first(node -> node.pod() != null) == null
        ? null
        : Step.waiting(REASON, "waiting until the nodes of " + what + " have stopped");
  }
}
