package io.raftkv.application.port.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.command.CommandBatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The durable order of all batches. It is either a write-ahead log on one disk, or a log that a
 * quorum agrees on.
 *
 * <p>The indexes of entries ascend from 1, with gaps if the log has entries of its own. An entry is
 * applied only once it is durable, unless the settings allow to apply it before the sync. The reply
 * {@code Applied} comes after that, and replies of one node come in log order. After a failed sync,
 * no later append succeeds. Thread-safe.
 */
public interface ReplicatedLog {
  /**
   * Recovers the state from the newest snapshot and every durable entry after it, then takes
   * appends. Called once. Blocks.
   *
   * @throws IOException if the disk fails; acknowledged entries are not lost
   */
  LogStart start(ReplicatedState state) throws IOException;

  /**
   * Appends the batch in one entry, which other batches may share. Does not block. The future
   * completes on a thread of the log or on the caller's. It completes exceptionally only because of
   * a bug.
   */
  CompletableFuture<AppendReply> append(CommandBatch batch);

  /**
   * Appends the batch as {@link #append(CommandBatch)} does. A log that forwards the batch to
   * another node sends the traces with it, for the log messages of that node. The traces are not
   * part of the entry.
   */
  default CompletableFuture<AppendReply> append(CommandBatch batch, List<RequestTrace> traces) {
    return append(batch);
  }

  /** Returns how many appends in progress the log can make use of; at least 1. */
  int pipelineDepth();

  /** Returns whether the log itself lets batches wait for an entry under way, and merges them. */
  default boolean mergesBatches() {
    return false;
  }

  /** Returns the newest {@link BatchFormat} that all replicas can apply, as far as is known. */
  default int commonFormat() {
    return BatchFormat.NEWEST;
  }

  /**
   * Takes a snapshot of everything that was applied. Does not block. The future completes normally,
   * on a thread of the log or on the caller's. The log takes one snapshot at a time, and calls that
   * arrive meanwhile share the next one.
   */
  CompletableFuture<SnapshotReply> snapshot();

  /**
   * The end of a log, which stays on disk although snapshots hold its entries.
   *
   * @param bytes the size of a segment, which is removed only as a whole
   * @param entries the entries that are kept before the older snapshot, or for slow followers
   */
  record Tail(long bytes, long entries) {}

  /** Returns how much must be appended until snapshots can remove all present entries. */
  default Tail tail() {
    return new Tail(0, 0);
  }

  /**
   * Lets later snapshots remove the entries that are applied by now, except for the {@link #tail},
   * even if other nodes still lack them. An erasure calls this. Does not block.
   */
  default void releaseEntries() {}

  /** Returns why the log would refuse an append now, or null if it would not. */
  @Nullable Refusal unavailableReason();

  /**
   * Returns more about {@link #unavailableReason}, in words for people; null if there is no more.
   */
  default @Nullable String trouble() {
    return null;
  }

  /**
   * Completes the appends in progress, syncs, and releases the storage. Later appends are refused.
   * Blocks. Idempotent.
   */
  void close() throws IOException;
}
