package io.raftkv.application.api.admin;

import io.raftkv.application.api.kv.ReadConsistency;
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
   * snapshot holds everything that was acknowledged before the call.
   *
   * @param files the executor that opens the file, which may block. With shards it also writes the
   *     file
   * @param least {@code STALE} also takes a backup without a quorum. That backup has every write
   *     that this node knows to be committed, and the reply has a doubt
   */
  CompletableFuture<BackupReply> backup(Executor files, ReadConsistency least);
}
