package io.raftkv.operator.plan;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the operator's next step for a cluster from a {@link PlannerInput}. The planner has no
 * memory, so a restart of the operator at any moment changes nothing.
 */
public final class Planner {
  private Planner() {}

  /** Returns the most urgent step that is safe now. */
  public static Step next(PlannerInput situation) {
    if (situation.spec().paused()) {
      return Step.waiting(
          "Paused", "spec.paused is true, so the operator changes no pod and no volume");
    }
    OperatorState.Timeline serving = situation.ledger().serving();
    List<Step> steps =
        Stream.of(
                CleanupPlan.step(situation),
                serving == null ? null : new RepairPlan(situation, serving).step(),
                new BootstrapPlan(situation).step())
            .filter(Objects::nonNull)
            .toList();
    Optional<Step> urgent = steps.stream().filter(Step::acts).findFirst();
    if (urgent.isPresent()) {
      return urgent.get();
    }
    Problem obstacle = situation.obstacle();
    if (obstacle != null) {
      return Step.waiting("Blocked", obstacle.message());
    }
    if (serving == null
        || situation.ledger().next() != null
        || situation.ledger().departure() != null) {
      return steps.getLast();
    }
    Step change = new RolloutPlan(situation, serving).step();
    return change.acts() || steps.isEmpty() ? change : steps.getLast();
  }
}
