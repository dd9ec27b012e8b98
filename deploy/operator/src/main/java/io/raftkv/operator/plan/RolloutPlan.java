package io.raftkv.operator.plan;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps that update or scale a healthy cluster: one node at a time, and the leader last.
 */
final class RolloutPlan {
  private final PlannerInput input;
  private final OperatorState state;
  private final OperatorState.Timeline serving;
  private final NodeSet nodes;
  private final PodFingerprint wanted;
  private final int replicas;

  RolloutPlan(PlannerInput input, OperatorState.Timeline serving) {
    this.input = input;
    this.serving = serving;
    state = input.state();
    nodes = input.nodes(serving.number());
    wanted = input.fingerprint();
    replicas = input.spec().replicas();
  }

  Step step() {
    List<Node> outdated =
        nodes.where(
            node ->
                node.pod() != null
                    && (!node.runs(wanted) || node.requests(Node.RequestedAction.RESTART)));
    Node unwanted =
        nodes.first(
            node ->
                node.requests(Node.RequestedAction.REPLACE) || node.claim() == Node.Claim.DELETING);
    boolean isProven = state.proven() != null && state.proven().shape().equals(wanted);
    String reason = reason(!outdated.isEmpty() || !isProven, unwanted != null);
    Step wait = untilHealthy(nodes, reason);
    if (wait != null) {
      return wait;
    }
    if (serving.size() < replicas) {
      return Step.saving(
          state.withServing(serving.withSize(serving.size() + 1)),
          reason,
          "adding node " + (serving.size() + 1) + " of " + replicas);
    }
    if (serving.size() == replicas && outdated.isEmpty() && unwanted == null && isProven) {
      return nodes.shards().stream()
          .filter(shard -> shard.missing() > 0)
          .findFirst()
          .map(
              shard ->
                  Step.waiting(
                      "Repairing", "waiting until shard " + shard.id() + " has all its replicas"))
          .orElse(new Step(new Step.Idle(), "UpToDate", "the cluster is as its spec says"));
    }
    wait = untilSteady(reason);
    if (wait != null) {
      return wait;
    }
    if (serving.size() > replicas) {
      return dismiss(nodes.nodes().getLast(), OperatorState.Cause.SURPLUS, reason);
    }
    if (unwanted != null) {
      return dismiss(unwanted, OperatorState.Cause.REQUESTED, reason);
    }
    return outdated.isEmpty()
        ? Step.saving(
            state.withProven(new OperatorState.Proven(wanted, input.spec())),
            reason,
            "all nodes run version " + input.spec().version() + " with the present settings")
        : restart(outdated, reason);
  }

  private String reason(boolean updates, boolean replaces) {
    if (serving.size() != replicas) {
      return serving.size() < replicas ? "ScalingUp" : "ScalingDown";
    }
    if (replaces) {
      return "Replacing";
    }
    return updates ? "Updating" : "WaitingForNode";
  }

  private static @Nullable Step untilHealthy(NodeSet nodes, String reason) {
    return nodes.where(node -> !node.healthy()).stream()
        .min(Comparator.comparing(Node::responds))
        .map(node -> Step.waiting(reason, "waiting for " + node.describe()))
        .orElse(null);
  }

  /** Returns a wait until all nodes and all replicas of shards work; null if they do. */
  static @Nullable Step untilComplete(NodeSet nodes, String reason) {
    Step wait = untilHealthy(nodes, reason);
    if (wait != null) {
      return wait;
    }
    if (!nodes.unknownMembers().isEmpty()) {
      return Step.waiting(
          reason,
          "waiting until the unknown member " + nodes.unknownMembers().getFirst() + " is removed");
    }
    return nodes.shards().stream()
        .filter(shard -> !shard.isComplete())
        .findFirst()
        .map(
            shard ->
                Step.waiting(
                    reason, "waiting until shard " + shard.id() + " has all its replicas in place"))
        .orElse(null);
  }

  private @Nullable Step untilSteady(String reason) {
    Duration least = Duration.ofSeconds(input.spec().minReadySeconds());
    Node fresh = nodes.first(node -> !node.isUnchangedFor(least, input.now()));
    return fresh == null
        ? untilComplete(nodes, reason)
        : Step.waiting(
            reason,
            "waiting until " + fresh.name() + " has been ready for " + least.toSeconds() + "s");
  }

  private Step dismiss(Node node, OperatorState.Cause cause, String reason) {
    if (nodes.members() == 1) {
      return Step.waiting(
          reason, node.name() + " has the only copy of the data; add nodes before you replace it");
    }
    if (cause == OperatorState.Cause.REQUESTED && nodes.lacksMasterKey(node)) {
      return Step.waiting(reason, "waiting until the master key can be used again");
    }
    if (nodes.shards().stream()
        .anyMatch(
            shard ->
                shard.nodes().contains(node.name()) && shard.nodes().size() < nodes.members())) {
      return new Step(
          new Step.Drain(node.name()),
          reason,
          "moving the replicas of shards away from " + node.name());
    }
    Shard needy = nodes.shardThatNeeds(node);
    if (needy != null) {
      return Step.waiting(
          reason,
          "shard "
              + needy.id()
              + " has no quorum without "
              + node.name()
              + "; merge the shard, or keep the node");
    }
    return nodes.leads(node)
        ? handOver(nodes, wanted, reason)
        : DecommissionPlan.begin(
            state,
            node,
            cause,
            cause == OperatorState.Cause.SURPLUS
                ? "spec.replicas is " + replicas
                : "a user asked for it");
  }

  private Step restart(List<Node> outdated, String reason) {
    Node node = outdated.reversed().stream().min(Comparator.comparing(nodes::leads)).orElseThrow();
    return nodes.leads(node) && nodes.members() > 1
        ? handOver(nodes, wanted, reason)
        : Step.stopping(
            List.of(node),
            reason,
            "restarting "
                + node.name()
                + " with version "
                + input.spec().version()
                + " and the present settings"
                + switch (Transport.of(wanted.mode())) {
                  case TLS_OR_PLAIN -> ", accepting both TLS and plain connections";
                  case TOKEN_OR_PLAIN -> ", accepting both encrypted and plain links between nodes";
                  case PLAIN, TOKEN, TLS -> "";
                });
  }

  /**
   * Returns the step that gives the leadership to the healthy follower that is least likely to be
   * stopped next.
   */
  static Step handOver(NodeSet nodes, PodFingerprint wanted, String reason) {
    Node transferTarget =
        nodes.where(node -> node.healthy() && !nodes.leads(node)).stream()
            .min(
                Comparator.comparing((Node node) -> !node.requests(Node.RequestedAction.NONE))
                    .thenComparing(node -> !node.runs(wanted)))
            .orElseThrow();
    return new Step(
        new Step.Transfer(transferTarget.name()),
        reason,
        "handing the leadership from " + nodes.leader() + " to " + transferTarget.name());
  }
}
