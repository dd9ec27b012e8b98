package io.raftkv.application.port.log;

import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of a cluster node while no server runs: its identity and its log. Only {@link
 * #rewriteLog}, {@link #setLogAside} and {@link #setIdentityAside} change anything. Whoever calls
 * these methods must keep servers out of the data folder. Not thread-safe.
 */
public interface OfflineMember {
  /**
   * The identity of the node.
   *
   * @param removed whether the cluster has removed the node
   */
  record Identity(String nodeId, String clusterId, boolean removed) {}

  /** The condition of the node's log. */
  sealed interface Log {
    /** Returns which entries a snapshot lacks, up to the one that the log needs; null if none. */
    static @Nullable String gapReason(String snapshot, long covered, String log, long needed) {
      return needed > covered
          ? "entries %s to %s are neither in %s nor in %s"
              .formatted(covered + 1, needed, snapshot, log)
          : null;
    }

    /** The folder contains no log. */
    record Missing(String folder) implements Log {}

    /** The log is damaged. The text says what is wrong, with file and offset. */
    record Damaged(String what) implements Log {}

    /**
     * The log is intact, except perhaps for an end that cannot be read.
     *
     * @param first the first entry; one more than {@code last} if the log is empty
     * @param last the last entry, on which the cluster may not have agreed
     * @param lastTerm the term of the last entry; 0 if the log is empty
     * @param torn the unreadable end, which a start cuts off; null if there is none
     * @param acknowledged the last entry that the node ever had on disk, by its note beside the
     *     log; -1 without a note, {@link #UNKNOWN} if the note is a copy or is damaged
     */
    record Sound(
        String folder, long first, long last, long lastTerm, @Nullable Torn torn, long acknowledged)
        implements Log {
      /**
       * The value of {@code acknowledged} if the folder was restored from a copy, so that the note
       * in it may be out of date, or if the note is damaged.
       */
      public static final long UNKNOWN = Long.MAX_VALUE;

      /**
       * Returns whether the node had acknowledged an entry that it no longer has.
       *
       * @param covered the last entry in a snapshot
       */
      public boolean hasLostItsEnd(long covered) {
        return acknowledged != UNKNOWN && acknowledged > Math.max(last, covered);
      }
    }
  }

  /**
   * The unreadable end of a log: a write that was cut short and never acknowledged, or a damaged
   * entry.
   *
   * @param offset the position in the file where the unreadable end begins
   */
  record Torn(String file, long offset, long bytes) {}

  /**
   * Returns the identity of the node, or null if the data folder belongs to no cluster.
   *
   * @throws NewerFormatException if a later version has written the file with the identity
   * @throws IOException if the file with the identity cannot be read, or is damaged
   */
  @Nullable Identity identity() throws IOException, NewerFormatException;

  /**
   * Reads the whole log, and passes on its batches in order. Entries that the cluster makes for
   * itself have no batch. If the log is damaged, the batches before the damage have been passed on.
   *
   * @param after the last entry that is not passed on; damage in earlier segments may be ignored
   * @throws UnreadableBytesException if a key is missing, or a later version has written an entry
   * @throws IOException if a file cannot be read
   */
  Log read(long after, Consumer<LogEntry> batches) throws IOException, UnreadableBytesException;

  /**
   * Returns what prevents the node from starting, apart from its snapshots and log entries; null if
   * nothing does.
   *
   * @throws IOException if a file cannot be read
   */
  @Nullable String rejectionReason() throws IOException;

  /**
   * Returns why the server would not start by itself with these snapshots; null if it would.
   *
   * @param covered the last entry in the newest sound snapshot; -1 if there is none
   * @param skipped the newer snapshots, the newest first
   */
  default @Nullable String rejectionReason(long covered, List<SnapshotStore.Skipped> skipped)
      throws IOException {
    return rejectionReason();
  }

  /**
   * Returns why the only member of a group must not start with a log that has lost its end; null if
   * it may.
   *
   * @param end the last entry that the node has, in its log or in a snapshot
   */
  default @Nullable String incompleteLogReason(long end) throws IOException {
    return null;
  }

  /** Returns a line for each damaged or missing file, such as the node's vote or a segment. */
  default List<String> damagedFiles() throws IOException {
    return List.of();
  }

  /**
   * Returns whether the identity is damaged, or one of identity and log exists without the other.
   * The node can then only join as a new member.
   */
  default boolean hasLostMembership() {
    return false;
  }

  /** Returns whether the group is known to have other members. */
  default boolean hasPeers() throws IOException {
    return false;
  }

  /**
   * Writes each file of the log again whose batches lack the current key of the node. The entries
   * stay the same. Does nothing if the data folder belongs to no cluster.
   *
   * @return a line for each part of the log that is damaged or missing, and was left as it is
   */
  List<String> rewriteLog() throws IOException, UnreadableBytesException;

  /**
   * Moves the log out of the way, durably. The node no longer starts, but {@link #read} still finds
   * the log. Does nothing if the log was moved before.
   *
   * @return the new path of the log
   */
  String setLogAside() throws IOException;

  /**
   * Moves the file with the node's identity out of the way, durably. The data folder then belongs
   * to no cluster.
   *
   * @return the new path of the file
   */
  String setIdentityAside() throws IOException;

  /** Returns whether the node has stored its identity, but has not created its log yet. */
  default boolean isNew() throws IOException {
    return false;
  }
}
