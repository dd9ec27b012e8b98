package io.raftkv.application.clock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jumps that the store's time has followed since this node's start. Not thread-safe. */
final class Jumps {
  private static final int KEPT = 16;

  /** The largest jump that corrects a drift. A larger one shows a clock that may long be wrong. */
  private static final long DRIFT_MILLIS_MAX = 60_000;

  private final Deque<Jump> kept = new ArrayDeque<>();

  /** The sum of the forward jumps that are no longer kept, and the time of the last of them. */
  private long droppedMillis;

  private long droppedAtMicros;

  /**
   * A jump of the store's time.
   *
   * @param noticedMillis the store's time when the wall clocks jumped
   * @param fromMillis the store's time when it followed them
   * @param millis the size; negative for a step back
   * @param atMicros the monotonic time when it followed them
   */
  record Jump(long noticedMillis, long fromMillis, long millis, long atMicros) {}

  void add(Jump jump) {
    kept.add(jump);
    if (kept.size() > KEPT) {
      Jump dropped = kept.remove();
      droppedMillis += Math.max(0, dropped.millis());
      droppedAtMicros = dropped.atMicros();
    }
  }

  /** Returns by how much the jumps after this monotonic time have made data seem older. */
  long forwardMillisSince(long micros) {
    return (droppedAtMicros > micros ? droppedMillis : 0)
        + kept.stream()
            .filter(jump -> jump.atMicros() > micros)
            .mapToLong(jump -> Math.max(0, jump.millis()))
            .sum();
  }

  /**
   * Returns the other times of the store that a user may mean by this one.
   *
   * @param startMillis the store's time at this node's start
   * @param open the jump of the wall clocks that the store has not followed; null if there is none
   */
  List<Long> otherMeanings(long millis, long startMillis, @Nullable Jump open) {
    List<Long> others = new ArrayList<>();
    for (Jump jump : Stream.concat(kept.stream(), Stream.ofNullable(open)).toList()) {
      long size = Math.abs(jump.millis());
      long first = size <= DRIFT_MILLIS_MAX ? jump.noticedMillis() - size : startMillis;
      long other = millis - jump.millis();
      if (other >= Math.max(first, startMillis) && other <= jump.fromMillis()) {
        others.add(other);
      } else if (other > jump.fromMillis() && millis <= jump.fromMillis() && !jump.equals(open)) {
        others.add(jump.fromMillis()); // the store has passed this time twice
      }
    }
    return others;
  }
}
