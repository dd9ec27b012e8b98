package io.raftkv.adapters.raft.options;

import io.raftkv.application.port.log.BatchCipher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/**
 * The settings of one Raft group on this node.
 *
 * @param group the name of the group, the same on all nodes; empty for the first one
 * @param raftFolder the folder of the log, which no other group uses
 * @param memberFile the file that stores the node's identity in the group
 * @param cipher the encryption of the batches in the log
 * @param heartbeatTimeout the shortest time that a node follows a silent leader
 * @param electionTimeout the longest time that a node follows a silent leader
 * @param requestTimeout the longest time that a write waits for a leader, and a read for its index;
 *     less than the caller's deadline
 * @param entryBytesMax the largest entry, which holds a batch or the largest request. The group has
 *     a buffer of this size
 * @param batchLimits how far the leader merges batches
 */
public record RaftOptions(
    String group,
    Path raftFolder,
    Path memberFile,
    BatchCipher cipher,
    StartMode startMode,
    Duration heartbeatTimeout,
    Duration electionTimeout,
    Duration requestTimeout,
    int entryBytesMax,
    BatchLimits batchLimits) {
  /** The newest entries that the log keeps for followers, although snapshots hold them. */
  public static final int KEPT_ENTRIES = 1_000;

  private static final int MIB = 1 << 20;

  public boolean isFirst() {
    return group.isEmpty();
  }

  /** Returns the size of a segment of the log. The open segment is also kept in memory. */
  public int segmentBytes() {
    return Math.max(2 * MIB, entryBytesMax / 4);
  }

  /** Returns the folder in which Ratis keeps the segments of the cluster's log. */
  public Path logFolder(UUID clusterId) {
    return raftFolder.resolve(clusterId.toString()).resolve("current");
  }
}
