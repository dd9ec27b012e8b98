package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.LogPosition;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of one replica.
 *
 * @param raftFolder the folder in which Ratis keeps its log and its votes
 * @param heartbeatTimeout the shortest time that a node follows a silent leader
 * @param electionTimeout the longest time that a node follows a silent leader
 * @param entryBytesMax the largest size of a batch in the log
 * @param segmentBytes the size at which a segment of the log is full
 * @param end the last entry that the node has, in its log or in a snapshot
 * @param admitted the entry that named the members when a leader admitted the node; -1 for none
 */
public record ReplicaOptions(
    String nodeId,
    Path raftFolder,
    Duration heartbeatTimeout,
    Duration electionTimeout,
    int entryBytesMax,
    int segmentBytes,
    LogPosition end,
    long admitted) {}
