package io.raftkv.adapters.raft.options;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The voters that a node's settings name. Nodes tell each other their lists.
 *
 * @param clusterName empty if the cluster has no name
 * @param voters the address of each by its name; empty if the node has no list
 * @param isBinding whether the cluster is to follow the list. Otherwise it may be outdated
 */
public record VoterList(String clusterName, Map<String, String> voters, boolean isBinding) {
  public static final VoterList NONE = new VoterList("", Map.of(), false);

  public VoterList {
    voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
  }

  /** Returns whether the list has this node at this address. */
  public boolean names(String nodeId, String address) {
    return address.equals(voters.get(nodeId));
  }

  /**
   * Returns why a new node with this list must not join a cluster; null if that is its own.
   *
   * @param theirs the list of the cluster's leader
   * @param members the names of the cluster's members
   */
  public @Nullable String strangerReason(
      String nodeId, String address, VoterList theirs, List<String> members) {
    if (!clusterName.isEmpty()
        && !theirs.clusterName.isEmpty()
        && !clusterName.equals(theirs.clusterName)) {
      return "its raft.cluster_name is %s, but that of the cluster is %s; correct the addresses of its members"
          .formatted(clusterName, theirs.clusterName);
    }
    Map<String, String> others = new TreeMap<>(voters);
    others.remove(nodeId);
    long shared =
        voters.keySet().stream()
            .filter(name -> theirs.names(name, voters.getOrDefault(name, "")))
            .count();
    boolean isRelated =
        theirs.isBinding
            ? 2 * shared > theirs.voters.size()
            : shared > 0 || members.stream().anyMatch(others::containsKey);
    return isRelated || others.isEmpty() || theirs.names(nodeId, address)
        ? null
        : "it lists %s, but has reached a cluster of %s; correct its list, or give that cluster the same"
            .formatted(
                textOf(voters),
                theirs.voters.isEmpty() ? String.join(",", members) : textOf(theirs.voters));
  }

  /** Returns members as a setting has them. */
  public static String textOf(Map<String, String> addresses) {
    return new TreeMap<>(addresses)
        .entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
  }
}
