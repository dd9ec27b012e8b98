package io.raftkv.adapters.storage.directory;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The addresses at which the etcd cluster of a converted member may still run.
 *
 * @param clusterId etcd's id of that cluster
 * @param members the addresses of the other voters and learners
 * @param others the addresses that etcd's files name besides, at which no answer is expected
 */
public record EtcdPeers(long clusterId, Set<String> members, Set<String> others) {
  public static final EtcdPeers NONE = new EtcdPeers(0, Set.of(), Set.of());

  public EtcdPeers {
    members = Set.copyOf(members);
    others = Set.copyOf(others);
  }

  /** Returns all addresses, in their order. */
  public Set<String> all() {
    Set<String> all = new TreeSet<>(members);
    all.addAll(others);
    return all;
  }

  /** Returns the peers for an operator who has named new members, so that the old may be gone. */
  public EtcdPeers replaced() {
    return new EtcdPeers(clusterId, Set.of(), all());
  }

  /** Returns the stored form. */
  String text() {
    return String.join(
        ";", Long.toHexString(clusterId), String.join(",", members), String.join(",", others));
  }

  /**
   * Reverses {@link #text}.
   *
   * @throws IllegalArgumentException if the text is damaged
   */
  static EtcdPeers parse(String text) {
    String[] parts = text.split(";", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException(text);
    }
    return new EtcdPeers(
        Long.parseUnsignedLong(parts[0], 16), addresses(parts[1]), addresses(parts[2]));
  }

  private static Set<String> addresses(String list) {
    return list.isEmpty() ? Set.of() : Set.copyOf(List.of(list.split(",", -1)));
  }
}
