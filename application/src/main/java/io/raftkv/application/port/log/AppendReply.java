package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.command.Outcome;
import java.util.List;

/** The reply to a batch that was appended to the log. */
public sealed interface AppendReply {
  /** The batch is durable, and was applied at the index. */
  record Applied(long index, List<Outcome> outcomes) implements AppendReply {
    public Applied {
      outcomes = List.copyOf(outcomes);
    }
  }

  /** The batch is not in the log and never will be. */
  record Refused(Refusal why) implements AppendReply {}

  /** The batch may be durable, or may still become durable. */
  record Unknown(String reason) implements AppendReply {}
}
