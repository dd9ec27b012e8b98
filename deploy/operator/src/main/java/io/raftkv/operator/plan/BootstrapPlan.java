package io.raftkv.operator.plan;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps that bootstrap a new Raft cluster (a timeline), empty or from a backup. No client
 * reaches its nodes before the last step, so they may be restarted together, or thrown away.
 */
final class BootstrapPlan {
  private final PlannerInput input;
  private final OperatorState state;
  private final String request;
  private final String reason;

  BootstrapPlan(PlannerInput input) {
    this.input = input;
    state = input.state();
    request = input.spec().restore().request();
    reason = request.isEmpty() && state.serving() == null ? "Forming" : "Restoring";
  }

  /** Returns the next step; null if no timeline is to be formed. */
  @Nullable Step step() {
    OperatorState.Timeline next = state.next();
    PlannerInput.Check check = input.check();
    boolean verifies =
        next != null
            && next.stage() == OperatorState.Stage.NORMAL
            && !next.request().isEmpty()
            && next.backup().isEmpty();
    if (check != null && !check.stopping() && !(verifies && check.current())) {
      return new Step(new Step.DeleteCheck(), reason, "deleting the pod that verified a backup");
    }
    if (next == null) {
      return input.wantsNewTimeline() && input.blocker() == null ? begin() : null;
    }
    NodeSet nodes = input.nodes(next.number());
    if (next.stage() == OperatorState.Stage.ABANDONED) {
      String what = "the unfinished timeline " + next.number();
      Step clear = CleanupPlan.clear(nodes, what);
      return clear != null
          ? clear
          : Step.saving(state.withNext(null), reason, "nothing is left of " + what);
    }
    if (!next.request().equals(request) || next.size() != input.spec().replicas()) {
      return abandon(next, "the spec has changed");
    }
    if (input.blocker() != null) {
      return null;
    }
    return verifies ? verify(next, check) : form(next, nodes);
  }

  private Step begin() {
    OperatorState.Timeline serving = state.serving();
    int size = input.spec().replicas();
    OperatorState.Timeline next =
        new OperatorState.Timeline(
            serving == null ? 1 : serving.number() + 1,
            size,
            request,
            "",
            OperatorState.Stage.NORMAL);
    String source = request.isEmpty() ? "" : " from " + input.spec().restore().source();
    return Step.saving(
        state.withNext(next),
        reason,
        "forming a cluster of " + size + (size == 1 ? " node" : " nodes") + source);
  }

  private Step abandon(OperatorState.Timeline next, String why) {
    return Step.saving(
        state.withNext(next.withStage(OperatorState.Stage.ABANDONED)),
        reason,
        "giving up the unfinished timeline " + next.number() + ", because " + why);
  }

  /** Pins one backup for all nodes. The backup store may get a newer one while they restore. */
  private Step verify(OperatorState.Timeline next, PlannerInput.@Nullable Check check) {
    String verifying = "verifying the backup in " + input.spec().restore().source();
    if (check == null) {
      return new Step(new Step.CreateCheck(), reason, verifying);
    }
    String backup = check.backup();
    return backup == null || check.stopping()
        ? Step.waiting(reason, verifying)
        : Step.saving(state.withNext(next.withBackup(backup)), reason, backup + " is sound");
  }

  private Step form(OperatorState.Timeline next, NodeSet nodes) {
    boolean resets = next.stage() == OperatorState.Stage.RESETTING_ADMIN;
    PodFingerprint fingerprint =
        resets ? input.fingerprint().resettingAdmin() : input.fingerprint();
    Node lost =
        nodes.first(
            node ->
                node.claim() == Node.Claim.LOST
                    || node.claim() == Node.Claim.DELETING
                    || node.isIn(Node.Phase.STUCK));
    if (lost != null) {
      return abandon(next, lost.name() + " has lost its volume or its machine");
    }
    List<Node> outdated =
        nodes.where(
            node ->
                node.isIn(Node.Phase.ENDED)
                    || (node.isIn(Node.Phase.ACTIVE) && !node.runs(fingerprint)));
    if (!outdated.isEmpty()) {
      return Step.stopping(
          outdated, reason, "restarting " + String.join(", ", Step.names(outdated)));
    }
    Node absent = nodes.first(node -> node.pod() == null);
    if (absent != null) {
      return absent.claim() == Node.Claim.MISSING
          ? new Step(
              new Step.CreateClaim(next.number(), absent.ordinal()),
              reason,
              "creating the claim of " + absent.name())
          : new Step(
              new Step.CreatePod(next.number(), absent.ordinal(), false),
              reason,
              "starting " + absent.name());
    }
    boolean current = nodes.first(node -> !node.isIn(Node.Phase.ACTIVE)) == null;
    if (current && !resets && nodes.loginRefused() && input.spec().auth().applies()) {
      return Step.saving(
          state.withNext(next.withStage(OperatorState.Stage.RESETTING_ADMIN)),
          reason,
          "the backup has another password for admin; setting the one of the Secret");
    }
    if (current && resets && nodes.leader() != null) {
      return Step.saving(
          state.withNext(next.withStage(OperatorState.Stage.NORMAL)),
          reason,
          "admin has the password of the Secret");
    }
    Step wait = RolloutPlan.untilComplete(nodes, reason);
    return wait != null ? wait : promote(next);
  }

  private Step promote(OperatorState.Timeline next) {
    List<OperatorState.Retired> retired = new ArrayList<>(state.retired());
    OperatorState.Timeline before = state.serving();
    if (before != null) {
      retired.add(new OperatorState.Retired(before.number(), input.now().toEpochMilli()));
    }
    OperatorState promoted =
        new OperatorState(
            next,
            null,
            retired,
            null,
            new OperatorState.Proven(input.fingerprint(), input.spec()),
            state.backupTrigger(),
            state.auth());
    return new Step(
        new Step.Promote(next.number(), promoted),
        reason,
        next.backup().isEmpty()
            ? "the cluster is formed"
            : "the Service now leads to the data of " + next.backup());
  }
}
