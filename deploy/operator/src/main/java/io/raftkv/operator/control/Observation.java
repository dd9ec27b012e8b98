package io.raftkv.operator.control;

import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.store.StoreClient;
import io.raftkv.operator.store.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One timeline as it was observed, with the parts that the planner does not need.
 *
 * @param leader the API of the leader; null if no leader has listed the members
 * @param serves whether a quorum answers clients
 * @param alarms the problems that the nodes themselves report
 */
record Observation(
    NodeSet nodes, StoreClient.@Nullable Endpoint leader, boolean serves, List<Problem> alarms) {
  static final Observation NONE = new Observation(NodeSet.EMPTY, null, false, List.of());

  /** Returns the leader's API, or fails. */
  StoreClient.Endpoint requireLeader() {
    if (leader == null) {
      throw new StoreException(0, "no leader answers");
    }
    return leader;
  }
}
