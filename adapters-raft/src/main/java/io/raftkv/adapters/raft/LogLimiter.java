package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.network.ShardLimits;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.budget.SharedLimit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks for early snapshots of a shard while the logs of all shards are too long together, and this
 * one has more than its share. Thread-safe.
 */
final class LogLimiter {
  /** The approximate heap that Ratis needs for each entry on disk. */
  static final int INDEX_BYTES = 256;

  /** The next snapshot waits for this fraction of a share, since a transfer may hold the log. */
  private static final int GROWTH_FRACTION = 4;

  private final Usage index;
  private final Usage files;
  private final Supplier<CompletableFuture<SnapshotReply>> snapshot;
  private volatile long snapshotBytes;
  private volatile boolean isWriting;
  private boolean closed; // guarded by this

  LogLimiter(ShardLimits limits, Supplier<CompletableFuture<SnapshotReply>> snapshot) {
    index = new Usage(limits.logIndexes());
    files = new Usage(limits.logFiles());
    this.snapshot = snapshot;
  }

  /** Notes the size of the log. Called every second by one thread; may wait for the disk. */
  void check(long entries, long bytes) {
    if (isDue(entries, bytes)) {
      CompletableFuture<SnapshotReply> written = snapshot.get();
      isWriting = true;
      var _ =
          written.whenComplete(
              (reply, _) -> {
                if (reply instanceof SnapshotReply.Taken(var taken)) {
                  snapshotBytes = taken.bytes();
                }
                isWriting = false;
              });
    }
  }

  private synchronized boolean isDue(long entries, long bytes) {
    if (closed) {
      return false;
    }
    index.set(entries * INDEX_BYTES);
    files.set(Math.max(0, bytes - snapshotBytes)); // a large snapshot must pay off
    boolean isDue = !isWriting && (index.isDue() || files.isDue());
    if (isDue) {
      index.lowest = index.bytes;
      files.lowest = files.bytes;
    }
    return isDue;
  }

  /** Returns whether the log must keep no entries that its snapshots hold. */
  boolean isExceeded() {
    return isWriting || index.share.isExceeded() || files.share.isExceeded();
  }

  /** Returns whether the log may keep so many entries for its followers. */
  boolean hasRoomFor(long entries) {
    return !isExceeded() && entries * INDEX_BYTES <= index.limit.equalBytes();
  }

  synchronized void close() {
    closed = true;
    index.set(0);
    files.set(0);
  }

  /** The log's use of one limit. */
  private static final class Usage {
    private final SharedLimit limit;
    private final SharedLimit.Share share;
    private long bytes;
    private long lowest; // since the last early snapshot

    Usage(SharedLimit limit) {
      this.limit = limit;
      share = limit.newShare();
    }

    void set(long next) {
      bytes = next;
      lowest = Math.min(lowest, next);
      share.set(next);
    }

    boolean isDue() {
      return share.isExceeded() && bytes - lowest > limit.equalBytes() / GROWTH_FRACTION;
    }
  }
}
