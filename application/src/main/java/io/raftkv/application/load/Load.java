package io.raftkv.application.load;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The cost per minute of clients and keys, at the rate of the last few seconds. */
public record Load(
    Map<Client, Cost> clients,
    Map<Client, Cost> connections,
    Map<KeyName, Cost> prefixes,
    Map<KeyName, Cost> keys) {
  public static final Load NONE = new Load(Map.of(), Map.of(), Map.of(), Map.of());

  /** The share of a folder's cost from which a longer prefix stands for the folder. */
  private static final double EXPLAINING_SHARE = 0.9;

  public Load plus(Load other) {
    return new Load(
        sum(clients, other.clients),
        sum(connections, other.connections),
        sum(prefixes, other.prefixes),
        sum(keys, other.keys));
  }

  private static <N> Map<N, Cost> sum(Map<N, Cost> one, Map<N, Cost> other) {
    Map<N, Cost> sum = new LinkedHashMap<>(one);
    other.forEach((name, cost) -> sum.merge(name, cost, Cost::plus));
    return sum;
  }

  /**
   * Returns the costliest rows of each table, in descending order. Leaves out rows without such a
   * cost, and folders that one longer prefix explains.
   */
  public Load top(LoadOrder order, int limit) {
    return new Load(
        largest(clients, order, limit, _ -> true),
        largest(connections, order, limit, _ -> true),
        largest(prefixes, order, limit, row -> !isExplained(row, order)),
        largest(keys, order, limit, _ -> true));
  }

  private boolean isExplained(Map.Entry<KeyName, Cost> folder, LoadOrder order) {
    double least = EXPLAINING_SHARE * order.of(folder.getValue());
    return prefixes.entrySet().stream()
        .anyMatch(
            row -> order.of(row.getValue()) >= least && folder.getKey().isFolderOf(row.getKey()));
  }

  private static <N> Map<N, Cost> largest(
      Map<N, Cost> table, LoadOrder order, int limit, Predicate<Map.Entry<N, Cost>> isShown) {
    Map<N, Cost> largest = new LinkedHashMap<>();
    table.entrySet().stream()
        .filter(row -> order.of(row.getValue()) > 0)
        .sorted(Comparator.comparingLong(row -> -order.of(row.getValue())))
        .filter(isShown)
        .limit(limit)
        .forEachOrdered(row -> largest.put(row.getKey(), row.getValue()));
    return largest;
  }
}
