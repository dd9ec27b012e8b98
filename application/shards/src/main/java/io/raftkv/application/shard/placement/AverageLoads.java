package io.raftkv.application.shard.placement;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The moving average of each group's load, in keys a second. For one thread. */
final class AverageLoads {
  private final Duration window;
  private Map<Long, Average> averages = Map.of();
  private long measuredNanos;

  /** The average of a group since it has had this range, which is null for the first group. */
  private record Average(@Nullable KeyRange range, long samples, double load) {}

  /** Creates averages in which a sample loses two thirds of its weight within the window. */
  AverageLoads(Duration window) {
    this.window = window;
  }

  /** Adds the present loads. A split or a merge begins the average of a shard anew. */
  void add(ClusterView view, long nowNanos) {
    double weight = 1 - Math.exp((double) (measuredNanos - nowNanos) / window.toNanos());
    Map<Long, Average> next = new TreeMap<>();
    next.put(0L, next(view, 0, null, weight));
    for (Shard shard : view.map().live()) {
      next.put(shard.id(), next(view, shard.id(), shard.range(), weight));
    }
    averages = next;
    measuredNanos = nowNanos;
  }

  private Average next(ClusterView view, long id, @Nullable KeyRange range, double weight) {
    double load = (double) view.group(id).load();
    Average before = averages.get(id);
    if (before == null || !Objects.equals(range, before.range)) {
      return new Average(range, 1, load);
    }
    long samples = before.samples + 1; // the first ones count alike, so that none of them dominates
    return new Average(
        range, samples, before.load + Math.max(weight, 1.0 / samples) * (load - before.load));
  }

  /** Returns the ids of the groups, in ascending order. */
  Set<Long> groups() {
    return averages.keySet();
  }

  double of(long group) {
    Average average = averages.get(group);
    return average == null ? 0 : average.load;
  }

  void clear() {
    averages = Map.of();
  }
}
