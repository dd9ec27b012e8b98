package io.raftkv.application.fairness;

/** The requests of one caller, connection and method, while they are refused unread. */
@FunctionalInterface
public interface Excess {
  /**
   * Returns whether another such request is refused, and counts it then. Otherwise it must pass
   * admission as usual.
   *
   * @param nanosLeft the time until its deadline
   */
  boolean refusesAnother(long nanosLeft);
}
