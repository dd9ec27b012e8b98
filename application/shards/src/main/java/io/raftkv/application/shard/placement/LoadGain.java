package io.raftkv.application.shard.placement;

/** The worth of moving load from one node to another, given that loads are not exact. */
final class LoadGain {
  /** The share by which each load may be wrong. */
  private static final double TOLERANCE = 0.1;

  private LoadGain() {}

  /**
   * Returns half of the least amount by which the move lowers the sum of the squares of both nodes'
   * loads.
   *
   * @param from the load of the giving node, with the load that moves
   */
  static double of(double load, double from, double to) {
    double gain = load * ((1 - TOLERANCE) * (from - load) - (1 + TOLERANCE) * to);
    return gain - TOLERANCE * Math.abs(gain);
  }
}
