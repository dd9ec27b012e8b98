package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status conditions of a custom resource. Each condition keeps its time of transition
 * until its status changes.
 */
record Conditions(List<Condition> before, long generation, Instant now) {
  private static final int MESSAGE_MAX = 2000;

  Condition of(String type, boolean holds, String reason, String message) {
    String status = holds ? "True" : "False";
    Condition earlier = find(before, type);
    return new ConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(
            message.length() > MESSAGE_MAX ? message.substring(0, MESSAGE_MAX) + "..." : message)
        .withObservedGeneration(generation)
        .withLastTransitionTime(
            earlier != null && earlier.getStatus().equals(status)
                ? earlier.getLastTransitionTime()
                : time(now))
        .build();
  }

  static @Nullable Condition find(List<Condition> conditions, String type) {
    return conditions.stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElse(null);
  }

  static boolean holds(@Nullable Condition condition) {
    return condition != null && condition.getStatus().equals("True");
  }

  static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
