package io.raftkv.adapters.raft.member;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The identity of a node in its cluster, which the node must never forget.
 *
 * @param timeline the group's id and its initial members. Nodes compare those of the first group
 * @param incarnation the identity of the node's data
 * @param pending whether the node's log may not exist yet
 * @param joined whether the leader has counted the node as a member
 * @param removed whether the node was removed from the cluster
 * @param peers the other nodes that this node has heard of, by name
 */
public record Member(
    String nodeId,
    Timeline timeline,
    Incarnation incarnation,
    boolean pending,
    boolean joined,
    boolean removed,
    Map<String, Peer> peers) {
  /**
   * The last report of another node, as far as it must be remembered.
   *
   * @param incarnation the identity of that node's data
   * @param format the newest batch format that the node can apply
   * @param advertised what the node tells clients of etcd about itself, by kind
   */
  public record Peer(Incarnation incarnation, int format, Map<String, String> advertised) {
    public Peer {
      advertised = Map.copyOf(advertised);
    }
  }

  public Member {
    peers = Map.copyOf(peers);
  }

  /** Creates the identity of a node whose log is about to be created. */
  public static Member create(String nodeId, UUID clusterId, Incarnation incarnation) {
    Timeline timeline = Timeline.of(clusterId, Map.of(nodeId, incarnation));
    return new Member(nodeId, timeline, incarnation, true, false, false, Map.of());
  }

  public UUID clusterId() {
    return timeline.clusterId();
  }

  public Member withTimeline(Timeline next) {
    return new Member(nodeId, next, incarnation, pending, joined, removed, peers);
  }

  /** Returns this identity with the log marked as created. */
  public Member withLogCreated() {
    return new Member(nodeId, timeline, incarnation, false, joined, removed, peers);
  }

  /** Returns this identity with the node marked as a member. */
  public Member markedJoined() {
    return new Member(nodeId, timeline, incarnation, pending, true, removed, peers);
  }

  /** Returns this identity with the node marked as removed. */
  public Member markedRemoved() {
    return new Member(nodeId, timeline, incarnation, pending, joined, true, peers);
  }

  /** Returns this identity with the peer's latest report. */
  public Member withPeer(String peer, Peer reported) {
    Map<String, Peer> more = new HashMap<>(peers);
    more.put(peer, reported);
    return new Member(nodeId, timeline, incarnation, pending, joined, removed, more);
  }

  /** Returns this identity without the peer. A removed peer may come back as a new one. */
  public Member withoutPeer(String peer) {
    Map<String, Peer> fewer = new HashMap<>(peers);
    fewer.remove(peer);
    return new Member(nodeId, timeline, incarnation, pending, joined, removed, fewer);
  }
}
