package io.raftkv.application.store;

import io.raftkv.application.port.Environment;
import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import org.jspecify.annotations.Nullable;

/** Decides which label the writes of a request get in a group. Thread-safe. */
public final class Labels {
  private final Environment environment;

  Labels(Environment environment) {
    this.environment = environment;
  }

  /**
   * Returns the writer's label as far as the history can have it; null if nothing is left. It has
   * no id from the future, since readers look for a change's writes only after the id's time.
   */
  public @Nullable ChangeLabel accepted(@Nullable ChangeLabel given) {
    if (given == null) {
      return null;
    }
    ChangeId id = given.id();
    return id != null && id.earliestMillis() > environment.clock().millis()
        ? ChangeLabel.of(null, given.message())
        : given;
  }

  /**
   * Returns the label for a request that may write several revisions. It has an id, so that they
   * are one change.
   */
  public ChangeLabel forSteps(@Nullable ChangeLabel given) {
    ChangeLabel label = accepted(given);
    if (label != null && label.id() != null) {
      return label;
    }
    return new ChangeLabel(
        ChangeId.issue(environment.clock().millis(), environment.newId()),
        label == null ? "" : label.message());
  }
}
