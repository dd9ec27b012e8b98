package io.raftkv.adapters.raft.member;

/**
 * The version of RaftKV that a node runs.
 *
 * @param version the version for people, such as {@code 1.0.0}
 * @param format the newest batch format that the node can apply
 */
public record Release(String version, int format) {}
