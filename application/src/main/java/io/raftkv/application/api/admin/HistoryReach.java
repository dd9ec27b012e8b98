package io.raftkv.application.api.admin;

import java.util.List;

/**
 * The oldest state that an admin can read.
 *
 * @param millis its time, in milliseconds since the epoch; 0 if unknown, as before the first write
 * @param floor its revision; 0 if nothing was dropped, and then the time is that of the first write
 */
public record HistoryReach(long millis, long floor) {
  public static final HistoryReach UNKNOWN = new HistoryReach(0, 0);

  public boolean isKnown() {
    return millis != 0;
  }

  /** Returns the time since which all groups can be read, with the revision of the first group. */
  public static HistoryReach ofAll(List<HistoryReach> groups) {
    long millis =
        groups.stream()
            .filter(HistoryReach::isKnown)
            .mapToLong(HistoryReach::millis)
            .min()
            .orElse(0);
    for (HistoryReach group : groups) {
      if (group.floor > 0) {
        millis = Math.max(millis, group.millis);
      }
    }
    return new HistoryReach(millis, groups.getFirst().floor);
  }
}
