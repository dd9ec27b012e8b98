package io.raftkv.history;

import java.time.Duration;

/**
 * The limits at which the linearizability search gives up. They are necessary because the problem
 * is NP-complete.
 *
 * @param time the longest time for the whole history
 * @param configurations the largest number of configurations for each key; each takes some 200
 *     bytes
 */
public record SearchLimits(Duration time, long configurations) {
  /** The default limits: one minute, and some 200 MB of memory. */
  public static final SearchLimits STANDARD = new SearchLimits(Duration.ofMinutes(1), 1_000_000);
}
