package io.raftkv.operator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PodFingerprint;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ObservedTimestampsTest {
  private static final Instant RETIRED = Instant.ofEpochSecond(1);
  private static final Instant READY = Instant.ofEpochSecond(2);

  @Test
  void eachTimestampCountsFromWhenItWasFirstSeen() {
    var retired = List.of(new OperatorState.Retired(1, RETIRED.toEpochMilli()));
    var pod =
        new Node.Pod(
            new PodFingerprint("", ""), Node.Phase.ACTIVE, true, READY, Node.RequestedAction.NONE);
    var node = new Node(0, "t2-0", Node.Claim.BOUND, pod, true, null);
    var timelines = List.of(new NodeSet(List.of(node), null, List.of(), List.of(), false, false));
    ObservedTimestamps timestamps = new ObservedTimestamps();

    assertEquals(Duration.ZERO, timestamps.observe(retired, List.of(), 100).apply(RETIRED));
    assertEquals(Duration.ZERO, timestamps.observe(retired, timelines, 130).apply(READY));
    var later = timestamps.observe(retired, timelines, 150);
    assertEquals(Duration.ofNanos(50), later.apply(RETIRED));
    assertEquals(Duration.ofNanos(20), later.apply(READY));
    assertEquals(Duration.ZERO, timestamps.observe(retired, List.of(), 160).apply(READY));
  }
}
