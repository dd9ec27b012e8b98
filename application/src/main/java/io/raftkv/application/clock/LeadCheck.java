package io.raftkv.application.clock;

/**
 * A leader's check before it takes a batch that is far ahead for that of a wrong clock. The leader
 * itself is the wrong one just after a pause of its machine. Its readings of the other clocks then
 * still seem recent, so only those count that it has asked for since it first met that lead.
 * Thread-safe.
 */
final class LeadCheck {
  /** The largest difference between two batches of one clock. A batch ages while it is retried. */
  private static final long SAME_CLOCK_MILLIS = 60_000;

  /**
   * The time after which a majority need only respond, not agree. The members then know that their
   * times differ, so each of them corrects the deadlines if the later time wins.
   */
  private static final long UNDECIDED_MICROS = 2 * StoreClock.PRECISION.toNanos() / 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  /** The offset from the monotonic clock of the batch that was met at {@link #sinceMicros}. */
  private long offsetMillis;

  private long sinceMicros = NEVER;

  /** Returns whether the leader may move the batch's deadlines back to its own time. */
  synchronized boolean passes(
      long batchMillis, long ownMillis, VoterClocks clocks, long nowMicros) {
    long offset = batchMillis - nowMicros / 1_000;
    if (sinceMicros == NEVER || Math.abs(offset - offsetMillis) > SAME_CLOCK_MILLIS) {
      offsetMillis = offset;
      sinceMicros = nowMicros;
    }
    VoterClocks fresh = clocks.askedAfter(sinceMicros);
    return fresh.confirm(ownMillis * 1_000 - nowMicros)
        || (fresh.hasMajority() && nowMicros - sinceMicros >= UNDECIDED_MICROS);
  }
}
