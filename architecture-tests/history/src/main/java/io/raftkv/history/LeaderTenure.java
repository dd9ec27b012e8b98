package io.raftkv.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A time during which one leader certainly served clients without an interruption.
 *
 * @param fromNanos a time after the leader had taken over
 * @param toNanos a time at which the leader still served
 */
public record LeaderTenure(long fromNanos, long toNanos) {
  /** An acknowledged write: the time of its acknowledgement, and the term of its log entry. */
  public record Served(long nanos, long term) {}

  /**
   * Returns the tenures that acknowledged writes prove, in the order of time.
   *
   * @param silence the longest time between two acknowledgements of one tenure
   */
  public static List<LeaderTenure> of(List<Served> writes, Duration silence) {
    List<Served> inOrder = new ArrayList<>(writes);
    inOrder.sort(Comparator.comparingLong(Served::nanos));
    List<LeaderTenure> tenures = new ArrayList<>();
    Served first = null;
    Served last = null;
    for (Served write : inOrder) {
      if (first == null
          || last == null
          || last.term() != write.term()
          || write.nanos() - last.nanos() > silence.toNanos()) {
        if (first != null && last != null) {
          tenures.add(new LeaderTenure(first.nanos(), last.nanos()));
        }
        first = write;
      }
      last = write;
    }
    if (first != null && last != null) {
      tenures.add(new LeaderTenure(first.nanos(), last.nanos()));
    }
    return tenures;
  }
}
