package io.raftkv.adapters.raft.member;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The identity of one history of a cluster, as far as a node knows it. The cluster's id is not
 * enough: the same settings and the same backup give the same id again. The initial members' data
 * folders, however, have new random numbers each time.
 *
 * <p>A node votes only for a candidate that knows it, and follows only after it has stored what the
 * leader knows. So each node with an entry knows a majority of the initial members. Two such
 * majorities have a name in common, which has another folder in another history.
 *
 * @param clusterId the id of the first group
 * @param folders the {@link Incarnation#id} with which each initial member began, by its name
 */
public record Timeline(UUID clusterId, Map<String, UUID> folders) {
  /** The folder of a listed node that took no part in the creation, because it had no data. */
  private static final UUID NO_FOLDER = new UUID(0, 0);

  public Timeline {
    folders = Map.copyOf(folders);
  }

  /** Returns what these incarnations, by the names of their nodes, reveal of the timeline. */
  public static Timeline of(UUID clusterId, Map<String, Incarnation> nodes) {
    Map<String, UUID> folders = new HashMap<>();
    nodes.forEach(
        (name, incarnation) -> {
          if (!incarnation.wasAdmitted()) {
            folders.put(name, incarnation.id());
          }
        });
    return new Timeline(clusterId, folders);
  }

  /**
   * Returns whether the other node has another history. More equal folders outweigh a different
   * one, since an initial member may have lost its folder before all nodes had heard of it.
   */
  public boolean conflictsWith(Timeline other) {
    int equal = 0;
    int different = 0;
    for (Map.Entry<String, UUID> own : folders.entrySet()) {
      UUID theirs = other.folders.get(own.getKey());
      if (theirs != null && !theirs.equals(own.getValue())) {
        different++;
      } else if (theirs != null && !theirs.equals(NO_FOLDER)) {
        equal++;
      }
    }
    return !clusterId.equals(other.clusterId) || (different > 0 && different >= equal);
  }

  /**
   * Returns this timeline with the initial members that only the other knows, unless they conflict.
   */
  public Timeline merge(Timeline other) {
    if (folders.keySet().containsAll(other.folders.keySet()) || conflictsWith(other)) {
      return this;
    }
    Map<String, UUID> all = new HashMap<>(other.folders);
    all.putAll(folders);
    return new Timeline(clusterId, all);
  }

  /** Returns the timeline of a cluster that these listed nodes take no part in creating. */
  public Timeline createdWithout(Set<String> names) {
    Map<String, UUID> all = new HashMap<>(folders);
    all.values().removeIf(NO_FOLDER::equals); // of an interrupted attempt
    names.forEach(name -> all.put(name, NO_FOLDER));
    return new Timeline(clusterId, all);
  }
}
