package io.raftkv.application.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The costliest names of a stream, by the Space-Saving algorithm. A name with more than one part in
 * {@link #SIZE} of the whole weight is always present. Not thread-safe.
 */
final class CostTable<N> {
  static final int SIZE = 128;

  private final Map<N, Integer> slots = new HashMap<>();
  private final List<N> names = new ArrayList<>();

  /** The cost of each name since it got its slot. */
  private final Cost[] costs = new Cost[SIZE];

  /** The weight of all names that have had each slot. */
  private final long[] weights = new long[SIZE];

  void add(N name, Cost cost) {
    Integer known = slots.get(name);
    int slot = known == null ? takeSlot(name) : known;
    costs[slot] = known == null ? cost : costs[slot].plus(cost);
    weights[slot] += cost.weight();
  }

  private int takeSlot(N name) {
    int slot = names.size();
    if (slot < SIZE) {
      names.add(name);
    } else {
      slot = 0;
      for (int i = 1; i < SIZE; i++) {
        if (weights[i] < weights[slot]) {
          slot = i;
        }
      }
      slots.remove(names.set(slot, name));
    }
    slots.put(name, slot);
    return slot;
  }

  void addTo(Map<N, Cost> sums) {
    for (int i = 0; i < names.size(); i++) {
      sums.merge(names.get(i), costs[i], Cost::plus);
    }
  }
}
