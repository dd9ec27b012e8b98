package io.raftkv.adapters.raft.replica;

import org.jspecify.annotations.Nullable;

/**
 * The Raft state of a replica within one term. The role and the leader are those of that term. The
 * commit index is read after them, and before the log's end and the members.
 *
 * @param leaderReady whether the replica leads and has applied all entries committed before
 * @param role leader, follower or candidate
 * @param leaderId the leader; null if the replica knows none
 * @param commitIndex the last entry that the replica knows to be committed; -1 before the first
 * @param lastIndex the last entry of its log, committed or not
 * @param firstIndex the first entry that is still in its log
 */
public record ReplicaInfo(
    boolean leads,
    boolean leaderReady,
    String role,
    @Nullable String leaderId,
    long term,
    long commitIndex,
    long lastIndex,
    long lastTerm,
    long firstIndex,
    Members members) {}
