package io.raftkv.operator.plan;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One node of a RaftKV cluster, as the operator observed it.
 *
 * @param ordinal the node's number within its timeline, from 0
 * @param pod the node's pod; null if it has none
 * @param member whether the leader lists the node; false if no leader responded
 * @param problem why the node is not healthy; null if it serves, votes and has caught up
 */
public record Node(
    int ordinal,
    String name,
    Claim claim,
    @Nullable Pod pod,
    boolean member,
    @Nullable Problem problem) {
  /** The state of a node's PersistentVolumeClaim. */
  public enum Claim {
    MISSING,
    PENDING,
    BOUND,
    LOST,
    DELETING
  }

  /** The phase of a pod's life. */
  public enum Phase {
    /** The pod runs, or is to run. */
    ACTIVE,
    /** The pod was deleted, and has time left to stop. */
    STOPPING,
    /** The pod was deleted long ago, and its machine does not confirm the end. */
    STUCK,
    /** The pod has ended for good, as after an eviction. */
    ENDED
  }

  /** An action that an annotation or the volume requests for a healthy pod. */
  public enum RequestedAction {
    NONE,
    RESTART,
    REPLACE
  }

  /**
   * A node's pod.
   *
   * @param responds whether the server responds over HTTP, even if it is not ready
   * @param since when the node became healthy, or ceased to be so; for a stuck pod, when it should
   *     have stopped
   */
  public record Pod(
      PodFingerprint fingerprint,
      Phase phase,
      boolean responds,
      Instant since,
      RequestedAction requestedAction) {}

  /** Returns whether the node serves, votes and has caught up. */
  public boolean healthy() {
    return problem == null;
  }

  boolean isIn(Phase phase) {
    return pod != null && pod.phase() == phase;
  }

  boolean runs(PodFingerprint fingerprint) {
    return pod != null && pod.fingerprint().equals(fingerprint);
  }

  boolean responds() {
    return pod != null && pod.responds();
  }

  boolean requests(RequestedAction requestedAction) {
    return pod != null && pod.requestedAction() == requestedAction;
  }

  /** Returns whether the node has been in its present health for at least the duration. */
  public boolean isUnchangedFor(Duration duration, Instant now) {
    return pod != null && (duration.isZero() || !pod.since().plus(duration).isAfter(now));
  }

  /** Returns the name with the problem, for messages. */
  public String describe() {
    return problem == null ? name : name + ": " + problem.message();
  }
}
