package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;

/** The failure of an atomic step, which has certainly written nothing. */
final class StepConflict extends CliException {
  private static final long serialVersionUID = 1L;

  private StepConflict(JsonNode skipped) {
    super(
        REFUSED,
        "the key " + UndoCalls.key(skipped) + " cannot be written: " + PlanPreview.reason(skipped));
  }

  static void throwIfSkipped(JsonNode response) {
    if (!response.path("skipped").isEmpty()) {
      throw new StepConflict(response.path("skipped").get(0));
    }
  }
}
