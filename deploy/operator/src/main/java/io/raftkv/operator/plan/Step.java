package io.raftkv.operator.plan;

import java.util.List;

/**
 * The one action that the {@link Planner} chooses for a reconciliation, with its reason.
 *
 * @param reason a word for the condition Progressing and for events
 * @param message a sentence for people
 */
public record Step(Action action, String reason, String message) {
  /**
   * A change of Kubernetes or of the store. Each may be repeated, or fail halfway, without harm.
   */
  public sealed interface Action {}

  /** The action of a cluster that is as its spec says. */
  public record Idle() implements Action {}

  /** The action while nothing can be done. */
  public record Wait() implements Action {}

  /** Writes the operator's state. */
  public record Save(OperatorState state) implements Action {}

  /**
   * Gives the new timeline the users' present credentials, and then writes the operator's state
   * that lets the timeline serve.
   */
  public record Promote(int timeline, OperatorState state) implements Action {}

  public record CreateClaim(int timeline, int ordinal) implements Action {}

  /** Creates a node's pod, from the proven spec or from the present one. */
  public record CreatePod(int timeline, int ordinal, boolean proven) implements Action {}

  /** Deletes pods. With force, Kubernetes does not wait for their machines. */
  public record DeletePods(List<String> nodes, boolean force) implements Action {}

  /** Deletes the claims of nodes, and thereby their data. */
  public record DeleteClaims(List<String> nodes) implements Action {}

  /** Removes a node from the serving cluster. */
  public record RemoveMember(String node) implements Action {}

  /** Hands the leadership of the serving cluster to a node. */
  public record Transfer(String node) implements Action {}

  /** Begins to move the replicas of shards away from a node. */
  public record Drain(String node) implements Action {}

  /** Creates the pod that verifies a backup. */
  public record CreateCheck() implements Action {}

  /** Deletes the pod that verifies a backup. */
  public record DeleteCheck() implements Action {}

  static Step waiting(String reason, String message) {
    return new Step(new Wait(), reason, message);
  }

  static Step saving(OperatorState state, String reason, String message) {
    return new Step(new Save(state), reason, message);
  }

  static Step stopping(List<Node> nodes, String reason, String message) {
    return new Step(new DeletePods(names(nodes), false), reason, message);
  }

  static List<String> names(List<Node> nodes) {
    return nodes.stream().map(Node::name).toList();
  }

  /** Returns whether the step changes anything. */
  public boolean acts() {
    return !(action instanceof Wait || action instanceof Idle);
  }
}
