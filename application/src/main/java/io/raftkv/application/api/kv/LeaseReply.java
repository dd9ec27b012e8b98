package io.raftkv.application.api.kv;

import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Outcome;

/**
 * The reply to a request about leases.
 *
 * @param <T> the result of the request
 */
public sealed interface LeaseReply<T> {
  /** The request succeeded. */
  record Done<T>(T result) implements LeaseReply<T> {}

  /**
   * The request changed nothing, or its outcome is not known.
   *
   * @param why the reason, as for a write. An applied command has the outcome {@link
   *     Outcome.LeaseNotFound} or {@link Outcome.LeaseExists}
   */
  record Failed<T>(WriteReply why) implements LeaseReply<T> {}
}
