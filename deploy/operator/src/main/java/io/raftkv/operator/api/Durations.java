package io.raftkv.operator.api;

import io.raftkv.time.GoDuration;
import java.time.Duration;

/**
 * Reads durations such as {@code 1h30m}, in the form that the custom resource definitions allow.
 */
public final class Durations {
  /** The longest duration. A certificate cannot end much later, and longer ones would overflow. */
  private static final Duration LONGEST = Duration.ofDays(100 * 365);

  private Durations() {}

  /** Returns the duration, or a hundred years if it is longer. */
  public static Duration parse(String text) {
    // The definitions refuse malformed texts, so the parser fails only beyond its range.
    return GoDuration.parse(text).filter(time -> time.compareTo(LONGEST) < 0).orElse(LONGEST);
  }
}
