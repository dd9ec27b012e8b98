package io.raftkv.operator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Condition;
import io.raftkv.operator.api.Specs;
import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PlannerInput;
import io.raftkv.operator.plan.PodFingerprint;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StatusBuilderTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final PodFingerprint FINGERPRINT = new PodFingerprint("a", "http");

  private List<Condition> conditions = List.of();
  private OperatorState.@Nullable Decommission decommission;
  private String spec = "";
  private boolean isMember;

  /** Returns the condition Degraded of one node that got its problem at {@link #NOW}. */
  private String degraded(int seconds, boolean serves, Problem.Kind kind) {
    Instant now = NOW.plusSeconds(seconds);
    Node node =
        new Node(
            0,
            "store-0",
            Node.Claim.BOUND,
            new Node.Pod(FINGERPRINT, Node.Phase.ACTIVE, true, NOW, Node.RequestedAction.NONE),
            isMember,
            kind.because("the cause"));
    OperatorState state =
        new OperatorState(
            new OperatorState.Timeline(1, 1, "", "", OperatorState.Stage.NORMAL),
            null,
            List.of(),
            decommission,
            null,
            "",
            null);
    PlannerInput input =
        new PlannerInput(
            Specs.cluster(spec),
            FINGERPRINT,
            null,
            state,
            Map.of(1, new NodeSet(List.of(node), null, List.of(), List.of(), false, false)),
            null,
            now,
            _ -> Duration.ZERO);
    conditions =
        new StatusBuilder(
                input, new Step(new Step.Wait(), "Updating", "waiting"), serves, List.of())
            .conditions(new Conditions(conditions, 1, now));
    return conditions.getLast().getReason() + ": " + conditions.getLast().getMessage();
  }

  @Test
  void aRestartIsNoDegradationUntilItTakesLong() {
    assertEquals("Healthy: nothing is wrong", degraded(0, false, Problem.Kind.STARTING));
    assertEquals("Healthy: nothing is wrong", degraded(100, false, Problem.Kind.STARTING));
    assertEquals(
        "QuorumLost: no quorum serves. store-0: the cause",
        degraded(130, false, Problem.Kind.STARTING));
    assertEquals(NOW.toString(), conditions.getFirst().getLastTransitionTime());
  }

  @Test
  void suggestsARestoreOnlyIfDataMayBeLost() {
    assertEquals("NodeCrashed: store-0: the cause", degraded(0, false, Problem.Kind.CRASH));
    assertFalse(degraded(20, false, Problem.Kind.CRASH).contains("restore"));
    assertTrue(degraded(20, false, Problem.Kind.DAMAGED).contains("spec.restore.from"));
  }

  @Test
  void aNodeThatWasRemovedOnPurposeIsNotDamaged() {
    decommission = new OperatorState.Decommission(0, OperatorState.Cause.SURPLUS);
    assertEquals("Healthy: nothing is wrong", degraded(0, true, Problem.Kind.DAMAGED));
  }

  @Test
  void theFormerDefaultOfReplaceAfterIsReportedBeforeAMachineFails() {
    spec = "replaceAfter: 10m";
    assertTrue(
        degraded(0, true, Problem.Kind.STARTING).matches("InvalidSpec: .*write 600s.*or 0s.*"));
  }
}
