package io.raftkv.client;

import java.util.List;

/**
 * The operations on the cluster, as blocking calls: members, leadership and snapshots. Thread-safe.
 * A method throws {@link RaftKvException} if the call fails. {@link AsyncCluster} describes the
 * roles and the retries.
 */
public final class BlockingCluster {
  private final AsyncCluster async;

  BlockingCluster(AsyncCluster async) {
    this.async = async;
  }

  /** Returns the status of a single node, the one that the client currently asks. */
  public NodeStatus status() {
    return Blocking.of(async.status());
  }

  /** Returns all members. The asked node requests the state of each member. */
  public List<Member> members() {
    return Blocking.of(async.members());
  }

  /** Returns the changes of leader that the asked node has seen, oldest first. */
  public List<Election> elections() {
    return Blocking.of(async.elections());
  }

  /**
   * Makes a node a voting member. Adding a member again changes nothing.
   *
   * @param address the address where the other nodes reach the new one, {@code host:port}
   */
  public void addMember(String nodeId, String address) {
    Blocking.of(async.addMember(nodeId, address));
  }

  /** Makes a node a member that gets all data and serves clients, but has no vote. */
  public void addLearner(String nodeId, String address) {
    Blocking.of(async.addLearner(nodeId, address));
  }

  /** Gives a learner a vote. Fails with {@code learner_not_ready} until it has caught up. */
  public void promoteMember(String nodeId) {
    Blocking.of(async.promoteMember(nodeId));
  }

  /** Removes a member, even if it is the leader. */
  public void removeMember(String nodeId) {
    Blocking.of(async.removeMember(nodeId));
  }

  /**
   * Transfers the leadership to the member that is best prepared.
   *
   * @return the id of the new leader
   */
  public String transferLeadership() {
    return Blocking.of(async.transferLeadership());
  }

  /**
   * Transfers the leadership to the given member.
   *
   * @return the id of the new leader
   */
  public String transferLeadership(String nodeId) {
    return Blocking.of(async.transferLeadership(nodeId));
  }

  /**
   * Takes a snapshot on the disk of the asked node.
   *
   * @return the name of the snapshot on that node
   */
  public String takeSnapshot() {
    return Blocking.of(async.takeSnapshot());
  }
}
