package io.raftkv.application.watch;

/** Chooses the revision at which a read for many waiting watches begins. */
final class ScanChoice {
  private ScanChoice() {}

  /**
   * Returns the index of the earliest start whose read would serve half as many revisions as the
   * best one. So watches that are behind join those ahead, but a few latecomers do not hold up all.
   *
   * @param starts the next revision of each watch, in ascending order; at least one
   * @param reach the number of revisions that a read passes
   */
  static int among(long[] starts, long reach) {
    double[] served = new double[starts.length];
    double most = 0;
    double offsets = 0; // the sum of the reached starts, each counted from the first of all
    int end = 0;
    for (int first = 0; first < starts.length; first++) {
      for (; end < starts.length && starts[end] - starts[first] <= reach; end++) {
        offsets += starts[end] - starts[0];
      }
      long offset = starts[first] - starts[0];
      // Each reached watch gets the revisions from its own start to the end of the read.
      served[first] = (end - first) * ((double) reach + offset) - offsets;
      most = Math.max(most, served[first]);
      offsets -= offset;
    }
    int chosen = 0;
    while (served[chosen] < most / 2) {
      chosen++;
    }
    return chosen;
  }
}
