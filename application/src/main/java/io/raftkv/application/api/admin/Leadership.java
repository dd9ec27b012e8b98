package io.raftkv.application.api.admin;

import org.jspecify.annotations.Nullable;

/**
 * The leadership of a cluster as one node sees it now.
 *
 * @param nodeId the id of this node
 * @param role the role of this node, in lower case: leader, follower, candidate or standalone
 * @param leaderId the id of the leader; null while none is known
 * @param leaderAddress where other nodes reach the leader, {@code host:port}
 * @param leaderHttpAddress where HTTP clients reach the leader, {@code host:port}; null while
 *     unknown
 * @param leaderGrpcAddress where gRPC clients reach the leader, {@code host:port}; null while
 *     unknown, or if gRPC is not served
 * @param commitIndex the last entry that this node knows to be committed; 0 before the first
 * @param peers the number of voters besides this node
 * @param leaderChanges how often this node has seen a new leader since its start
 * @param leaderMillis how long the current leader has been known; 0 while there is none
 * @param contactMillis the time since a follower last heard from the leader; 0 at the leader
 */
public record Leadership(
    String nodeId,
    String role,
    @Nullable String leaderId,
    @Nullable String leaderAddress,
    @Nullable String leaderHttpAddress,
    @Nullable String leaderGrpcAddress,
    long term,
    long commitIndex,
    long appliedIndex,
    long lastLogIndex,
    long lastLogTerm,
    long snapshotIndex,
    int peers,
    int leaderChanges,
    long leaderMillis,
    long contactMillis) {
  /** The role of a node that leads. */
  public static final String LEADER = "leader";

  /** The role of a node that follows a leader, or waits for one. */
  public static final String FOLLOWER = "follower";

  /** The role of a node that asks for votes. */
  public static final String CANDIDATE = "candidate";

  /** The role of a node without a cluster. */
  public static final String STANDALONE = "standalone";

  /** Returns whether this node leads. A standalone node always leads. */
  public boolean isLeader() {
    return role.equals(LEADER) || role.equals(STANDALONE);
  }
}
