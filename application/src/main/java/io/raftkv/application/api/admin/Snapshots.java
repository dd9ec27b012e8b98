package io.raftkv.application.api.admin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Takes snapshots of the whole state on demand, while writes continue.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally with a sealed reply, on any thread.
 * Only a bug completes them exceptionally.
 */
public interface Snapshots {
  /** Takes a snapshot of everything that was applied before the call, and keeps it on disk. */
  CompletableFuture<SnapshotReply> take();

  /**
   * Takes a snapshot as {@link #take} does, and opens it for a copy outside of the node. The
   * snapshot holds everything that was acknowledged before the call. Only without a quorum it may
   * lack some of that, and the reply says so.
   *
   * @param files the executor that opens the file, which may block. With shards it also writes the
   *     file
   */
  CompletableFuture<BackupReply> backup(Executor files);
}
