package io.raftkv.application.shard.placement;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures how long conditions have held without a break. For one thread. */
final class Debouncer<K> {
  private final Map<K, Long> sinceNanos = new HashMap<>();

  /**
   * Takes the keys whose condition holds now, and returns those for which it has held long enough.
   */
  List<K> sustained(List<K> holding, Duration atLeast, long nowNanos) {
    sinceNanos.keySet().retainAll(Set.copyOf(holding));
    List<K> sustained = new ArrayList<>();
    for (K key : holding) {
      if (Duration.ofNanos(nowNanos - sinceNanos.computeIfAbsent(key, _ -> nowNanos))
              .compareTo(atLeast)
          >= 0) {
        sustained.add(key);
      }
    }
    return sustained;
  }

  void clear() {
    sinceNanos.clear();
  }
}
