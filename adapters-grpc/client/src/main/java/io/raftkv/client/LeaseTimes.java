package io.raftkv.client;

import java.time.Duration;

/**
 * The times of a lease, as a client knows them. The moments are those of {@link System#nanoTime}.
 *
 * @param knownSince when the client first asked for the lease
 * @param endsAt until when the lease certainly exists, unless somebody revokes it
 */
record LeaseTimes(long id, Duration timeToLive, long knownSince, long renewsAt, long endsAt) {
  /** The number of renewals in a time to live, so that two may fail. */
  static final int RENEWALS_PER_LIFE = 3;

  /** The part of the time to live by which the clocks of client and server may differ. */
  private static final int CLOCK_DRIFT = 1_000;

  /** Returns the times of a lease whose state a server was asked for after {@code sentAt}. */
  static LeaseTimes of(LeaseState state, long sentAt) {
    return of(state, sentAt, sentAt);
  }

  private static LeaseTimes of(LeaseState state, long knownSince, long sentAt) {
    long nanos = state.remaining().toNanos();
    return new LeaseTimes(
        state.id(),
        state.timeToLive(),
        knownSince,
        sentAt + nanos / RENEWALS_PER_LIFE,
        sentAt + nanos - nanos / CLOCK_DRIFT);
  }

  LeaseTimes renewed(LeaseState state, long sentAt) {
    return of(state, knownSince, sentAt);
  }

  /** Returns how many times to live have passed since the client first asked for the lease. */
  long lives(long now) {
    return (now - knownSince) / timeToLive.toNanos();
  }
}
