package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the {@link Planner} knows about a cluster: its spec, the stored state, and the
 * observed nodes.
 *
 * @param spec the user's spec, or {@linkplain TlsSwitch a stage} on the way to it
 * @param fingerprint the fingerprint of the pods that the spec asks for
 * @param blocker why no pod can be made from the spec; null if nothing prevents it
 * @param timelines the nodes of each timeline, by its number
 * @param check the pod that verifies a backup; null if there is none
 * @param observedFor returns for how long the operator has seen a pod's or a retired timeline's
 *     timestamp, by a monotonic clock
 */
public record PlannerInput(
    ClusterSpec spec,
    PodFingerprint fingerprint,
    @Nullable Problem blocker,
    OperatorState state,
    Map<Integer, NodeSet> timelines,
    @Nullable Check check,
    Instant now,
    Function<Instant, Duration> observedFor) {
  /**
   * The pod that finds and verifies the backup of a restore.
   *
   * @param current whether the pod was made for the present spec, and can still succeed
   * @param backup the verified backup; null until the pod has succeeded
   */
  public record Check(
      boolean current, boolean stopping, @Nullable String backup, @Nullable Problem problem) {}

  public NodeSet nodes(int timeline) {
    return timelines.getOrDefault(timeline, NodeSet.EMPTY);
  }

  /**
   * Returns whether the duration has passed since the timestamp, by the wall clock and by the
   * monotonic clock. Steps that destroy data use this, because the wall clock may jump.
   */
  boolean hasPassed(Duration duration, Instant since) {
    return !since.plus(duration).isAfter(now) && observedFor.apply(since).compareTo(duration) >= 0;
  }

  /** Returns whether the spec asks for other data than those that are served. */
  boolean wantsNewTimeline() {
    return state.lacksDataOf(spec);
  }
}
