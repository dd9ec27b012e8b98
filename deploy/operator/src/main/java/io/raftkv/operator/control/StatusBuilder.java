package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Condition;
import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PlannerInput;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Step;
import io.raftkv.operator.shape.ObjectNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status of a RaftKVCluster from the results of one reconciliation.
 *
 * @param step the step that was chosen, or the wait for a change that the planner does not make
 * @param others the problems that do not belong to a node
 */
record StatusBuilder(PlannerInput input, Step step, boolean serves, List<Problem> others) {
  /** The time for which a node may be away before the cluster counts as degraded. */
  private static final Duration SLOW = Duration.ofMinutes(2);

  /**
   * The time for which no node may serve before the quorum counts as lost. Elections are shorter.
   */
  private static final Duration ELECTION = Duration.ofSeconds(10);

  /** The problems with which a node may never return. */
  private static final Set<Problem.Kind> LOSSES =
      Set.of(
          Problem.Kind.DAMAGED,
          Problem.Kind.CLAIM_LOST,
          Problem.Kind.UNREACHABLE,
          Problem.Kind.UNSCHEDULABLE,
          Problem.Kind.MOUNT,
          Problem.Kind.DISK_FAILED);

  private static final Problem STORED_DEFAULT =
      Problem.Kind.SPEC.because(
          "spec.replaceAfter is 10m, which an earlier release stored without being asked; write"
              + " 600s to give up the volumes of silent machines after that time, or 0s to keep them");

  private NodeSet serving() {
    OperatorState.Timeline serving = input.state().serving();
    return serving == null ? NodeSet.EMPTY : input.nodes(serving.number());
  }

  private NodeSet forming() {
    OperatorState.Timeline next = input.state().next();
    return next == null || next.stage() == OperatorState.Stage.ABANDONED
        ? NodeSet.EMPTY
        : input.nodes(next.number());
  }

  List<Condition> conditions(Conditions conditions) {
    Condition ready = ready(conditions);
    Condition progressing =
        conditions.of(
            "Progressing",
            !(step.action() instanceof Step.Idle) && !input.spec().paused(),
            step.reason(),
            step.message());
    List<Problem> problems = problems(ready, progressing);
    Condition degraded =
        problems.isEmpty()
            ? conditions.of("Degraded", false, "Healthy", "nothing is wrong")
            : conditions.of(
                "Degraded",
                true,
                problems.getFirst().kind().reason(),
                problems.stream()
                    .map(Problem::message)
                    .distinct()
                    .collect(Collectors.joining(". ")));
    return List.of(ready, progressing, degraded);
  }

  private Condition ready(Conditions conditions) {
    NodeSet nodes = serving();
    if (input.state().serving() == null) {
      return conditions.of("Ready", false, "NotFormed", step.message());
    }
    if (serves) {
      return conditions.of(
          "Ready",
          true,
          "QuorumServes",
          nodes.leader() == null
              ? "the nodes serve"
              : nodes.where(Node::healthy).size()
                  + " of "
                  + nodes.nodes().size()
                  + " nodes serve, and "
                  + nodes.leader()
                  + " leads");
    }
    List<Node> silent = nodes.where(node -> node.pod() == null || !node.pod().responds());
    return conditions.of(
        "Ready",
        false,
        Problem.Kind.QUORUM_LOST.reason(),
        "no quorum serves; "
            + (nodes.nodes().size() / 2 + 1)
            + " of "
            + nodes.nodes().size()
            + " nodes are needed. "
            + (silent.isEmpty() ? nodes.nodes() : silent)
                .stream().map(Node::describe).collect(Collectors.joining(". ")));
  }

  private List<Problem> problems(Condition ready, Condition progressing) {
    List<Problem> problems = new ArrayList<>();
    if (input.state().serving() != null
        && !serves
        && hasLasted(ready, restarts() ? SLOW : ELECTION)) {
      boolean dataLost =
          serving().first(node -> node.problem() != null && LOSSES.contains(node.problem().kind()))
              != null;
      problems.add(
          Problem.Kind.QUORUM_LOST.because(
              "no quorum serves"
                  + (dataLost
                      ? ", and the operator gives up no data by itself; bring the nodes back, or set spec.restore.from"
                      : "")));
    }
    if (serves
        && serving().first(node -> node.pod() != null && node.pod().responds()) == null
        && Conditions.holds(progressing)
        && hasLasted(progressing, ELECTION)) {
      problems.add(
          Problem.Kind.UNREACHABLE.because(
              "the pods are ready, but none answers the operator; "
                  + serving().nodes().getFirst().describe()));
    }
    if (input.blocker() != null) {
      problems.add(input.blocker());
    }
    if (serving().loginRefused()) {
      problems.add(
          Problem.Kind.LOGIN.because(
              "the store refuses the password of admin; put the present one into the Secret as admin_password"));
    }
    PlannerInput.Check check = input.check();
    if (check != null && check.current() && check.problem() != null && check.problem().lasts()) {
      problems.add(Problem.Kind.RESTORE.because(check.problem().message()));
    }
    problems.addAll(problemsOfNodes());
    serving()
        .unknownMembers()
        .forEach(
            name ->
                problems.add(
                    Problem.Kind.STRANGER.because(
                        name
                            + " is a member, but no node of this cluster; remove it by kvcli cluster remove")));
    problems.addAll(others);
    if (input.spec().hasStoredDefault()) {
      problems.add(STORED_DEFAULT);
    }
    return problems;
  }

  /** Returns the problems of nodes that will last, followed by those that have lasted. */
  private List<Problem> problemsOfNodes() {
    return Stream.concat(
            serving().where(node -> !isDismissed(node)).stream(), forming().nodes().stream())
        .filter(
            node ->
                node.problem() != null
                    && (node.problem().lasts()
                        || node.isUnchangedFor(
                            node.problem().kind() == Problem.Kind.UNREACHABLE ? ELECTION : SLOW,
                            input.now())))
        .sorted(Comparator.comparing(node -> !Objects.requireNonNull(node.problem()).lasts()))
        .map(node -> Objects.requireNonNull(node.problem()).kind().because(describe(node)))
        .toList();
  }

  /**
   * Returns the node's problem, with advice on getting a new volume if only the user can decide
   * that.
   */
  private String describe(Node node) {
    boolean undecided =
        serves
            && !step.acts()
            && input.state().departure() == null
            && node.member()
            && node.pod() != null
            && serving().nodes().contains(node)
            && LOSSES.contains(Objects.requireNonNull(node.problem()).kind());
    return undecided
        ? node.describe().replaceFirst("\\.$", "")
            + "; if its data are lost for good, annotate the pod with "
            + ObjectNames.REPLACE
            + "=true"
        : node.describe();
  }

  /** Returns whether the node was sound, and has been removed on purpose. */
  private boolean isDismissed(Node node) {
    OperatorState.Decommission decommission = input.state().departure();
    return decommission != null
        && decommission.ordinal() == node.ordinal()
        && decommission.cause() != OperatorState.Cause.LOST
        && !node.member();
  }

  /** Returns whether each node that is down merely stops or starts. */
  private boolean restarts() {
    return serving()
            .first(
                node ->
                    node.problem() != null
                        && (node.problem().lasts()
                            || node.problem().kind() == Problem.Kind.UNREACHABLE))
        == null;
  }

  private boolean hasLasted(Condition condition, Duration time) {
    return Instant.parse(condition.getLastTransitionTime()).plus(time).isBefore(input.now());
  }

  /** Returns the serving nodes, followed by those that are being formed. */
  List<ClusterStatus.Member> members(Function<String, @Nullable String> versions) {
    return Stream.of(serving(), forming())
        .flatMap(
            nodes ->
                nodes.nodes().stream()
                    .map(
                        node ->
                            new ClusterStatus.Member(
                                node.name(),
                                role(nodes, node),
                                node.healthy(),
                                versions.apply(node.name()),
                                node.problem() == null ? null : node.problem().message())))
        .toList();
  }

  private static @Nullable String role(NodeSet nodes, Node node) {
    if (nodes.leader() == null) {
      return null;
    }
    return node.name().equals(nodes.leader()) ? "Leader" : node.member() ? "Follower" : "None";
  }

  ClusterStatus status(
      ObjectNames names,
      Conditions conditions,
      Function<String, @Nullable String> versions,
      ClusterStatus.@Nullable LastBackup backup,
      @Nullable String certificateEnd) {
    OperatorState state = input.state();
    OperatorState.Timeline timeline = state.serving();
    String selector =
        (timeline == null ? names.owned() : names.labels(timeline.number()))
            .entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    return new ClusterStatus(
        conditions.generation(),
        serving().nodes().size(),
        serving().where(Node::healthy).size(),
        selector,
        serving().leader(),
        state.proven() == null ? null : state.proven().spec().version(),
        timeline == null ? null : timeline.number(),
        members(versions),
        backup,
        timeline == null || timeline.backup().isEmpty() ? null : timeline.backup(),
        certificateEnd,
        input.spec().auth().applies() ? names.authSecret(input.spec()) : null,
        conditions(conditions));
  }
}
