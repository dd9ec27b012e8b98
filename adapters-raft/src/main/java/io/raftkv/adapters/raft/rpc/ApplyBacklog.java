package io.raftkv.adapters.raft.rpc;

import java.util.ArrayDeque;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The size of the entries that a follower has appended but not applied. Ratis keeps them all in the
 * heap. Thread-safe.
 */
final class ApplyBacklog {
  /**
   * The size above which responses wait. It is twice what a leader sends without a response, so a
   * follower that keeps up stays below it.
   */
  static final int SOFT_BYTES_MAX = 16 << 20;

  /** The size above which no entries are taken. A leader goes on once a response is overdue. */
  static final int HARD_BYTES_MAX = 24 << 20;

  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long bytes;

  private record Entry(long index, int bytes) {}

  /** Counts appended entries, each index once. */
  synchronized void add(List<LogEntryProto> appended) {
    for (LogEntryProto entry : appended) {
      if (entries.isEmpty() || entry.getIndex() > entries.getLast().index()) {
        entries.add(new Entry(entry.getIndex(), entry.getSerializedSize()));
        bytes += entry.getSerializedSize();
      }
    }
  }

  /** Forgets the applied entries, and returns the size of the others. */
  synchronized long bytesAfter(long appliedIndex) {
    while (!entries.isEmpty() && entries.getFirst().index() <= appliedIndex) {
      bytes -= entries.remove().bytes();
    }
    return bytes;
  }
}
