package io.raftkv.operator.control;

import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.OperatorState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The timestamps of a cluster's pods and retired timelines, each with the monotonic time at which
 * the operator first saw it. For one thread at a time.
 */
final class ObservedTimestamps {
  private final Map<Instant, Long> firstSeenNanos = new HashMap<>();

  /** Notes the present timestamps, and returns for how long each one has been seen. */
  Function<Instant, Duration> observe(
      List<OperatorState.Retired> retired, Collection<NodeSet> timelines, long nanos) {
    Set<Instant> present = new HashSet<>();
    retired.forEach(timeline -> present.add(Instant.ofEpochMilli(timeline.sinceMillis())));
    for (NodeSet timeline : timelines) {
      for (Node node : timeline.nodes()) {
        Node.Pod pod = node.pod();
        if (pod != null) {
          present.add(pod.since());
        }
      }
    }
    firstSeenNanos.keySet().retainAll(present);
    present.forEach(timestamp -> firstSeenNanos.putIfAbsent(timestamp, nanos));
    Map<Instant, Long> seen = Map.copyOf(firstSeenNanos);
    return timestamp -> Duration.ofNanos(nanos - seen.getOrDefault(timestamp, nanos));
  }
}
