package io.raftkv.client;

import java.util.Optional;

/**
 * The status of a node, as the node itself reports it. Immutable.
 *
 * @param role {@code leader}, {@code follower}, {@code candidate} or {@code standalone}
 * @param leaderId the id of the leader; empty while no leader is known
 * @param leaderHttpAddress the address where clients reach the leader over HTTP; empty while
 *     unknown
 * @param term the current term of the log
 * @param commitIndex the index up to which the log is committed
 * @param appliedIndex the index up to which the node has applied the log
 * @param lastLogIndex the index of the last entry in the node's log
 * @param snapshotIndex the index of the node's newest snapshot
 * @param revision the revision of the store
 * @param keys the number of keys
 * @param stateHash the hash of the applied state, the same on all nodes at the same index; empty
 *     for a caller without access to all keys
 * @param notReady the reason why the node should get no traffic, for programs; empty while it is
 *     ready
 * @param notReadyMessage the same reason for people; empty while the node is ready
 */
public record NodeStatus(
    String nodeId,
    String role,
    Optional<String> leaderId,
    Optional<String> leaderHttpAddress,
    long term,
    long commitIndex,
    long appliedIndex,
    long lastLogIndex,
    long snapshotIndex,
    long revision,
    long keys,
    String stateHash,
    Optional<String> notReady,
    Optional<String> notReadyMessage) {}
