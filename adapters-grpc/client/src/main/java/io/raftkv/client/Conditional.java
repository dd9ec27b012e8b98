package io.raftkv.client;

import java.util.Optional;

/**
 * The result of a write with a precondition. Immutable.
 *
 * @param <T> the result of the write if it is applied
 */
public sealed interface Conditional<T> {
  /** The precondition held, and the write was applied. */
  record Applied<T>(T result) implements Conditional<T> {}

  /**
   * The precondition did not hold, and nothing was written.
   *
   * @param currentVersion the version of the key; 0 if the key does not exist
   * @param currentRevision the revision of the key's last write; 0 if the key does not exist
   */
  record NotMet<T>(long currentVersion, long currentRevision) implements Conditional<T> {}

  /** Returns whether the write was applied. */
  default boolean isApplied() {
    return this instanceof Applied;
  }

  /** Returns the result of the write; empty if the write was not applied. */
  default Optional<T> applied() {
    return this instanceof Applied<T> applied ? Optional.of(applied.result()) : Optional.empty();
  }
}
