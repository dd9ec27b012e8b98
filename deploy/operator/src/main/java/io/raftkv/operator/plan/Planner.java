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
  public static Step next(PlannerInput input) {
    if (input.spec().paused()) {
      return Step.waiting(
          "Paused", "spec.paused is true, so the operator changes no pod and no volume");
    }
    OperatorState.Timeline serving = input.state().serving();
    List<Step> steps =
        Stream.of(
                CleanupPlan.step(input),
                serving == null ? null : new RepairPlan(input, serving).step(),
                new BootstrapPlan(input).step())
            .filter(Objects::nonNull)
            .toList();
    Optional<Step> urgent = steps.stream().filter(Step::acts).findFirst();
    if (urgent.isPresent()) {
      return urgent.get();
    }
    Problem blocker = input.blocker();
    if (blocker != null) {
      return Step.waiting("Blocked", blocker.message());
    }
    if (serving == null || input.state().next() != null || input.state().departure() != null) {
      return steps.getLast();
    }
    Step change = new RolloutPlan(input, serving).step();
    return change.acts() || steps.isEmpty() ? change : steps.getLast();
  }
}
