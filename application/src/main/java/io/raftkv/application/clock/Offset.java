package io.raftkv.application.clock;

/**
 * The difference between some clock and this node's monotonic clock, in microseconds. Reading a
 * clock takes time, so only the bounds are known.
 */
record Offset(long least, long most) {
  static final long TOLERANCE = StoreClock.TOLERANCE.toNanos() / 1_000;

  /** Returns the offset of a clock that has shown a millisecond between two monotonic times. */
  static Offset of(long shownMillis, long fromMicros, long toMicros) {
    return new Offset(shownMillis * 1_000 - toMicros, (shownMillis + 1) * 1_000 - fromMicros);
  }

  /** Returns the value within the bounds that is nearest to the given one. */
  long nearest(long offset) {
    return Math.clamp(offset, least, most);
  }

  /** Returns how far the given offset lies above the bounds; negative if it lies below them. */
  long excessOf(long offset) {
    return offset - nearest(offset);
  }

  /** Returns whether the given offset is within the tolerance of the bounds. */
  boolean isNear(long offset) {
    return Math.abs(excessOf(offset)) <= TOLERANCE;
  }

  long width() {
    return most - least;
  }
}
