package io.raftkv.application.api.kv;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store as its users see it.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally with a sealed reply; only a bug
 * completes them exceptionally. They complete on any thread, often the one that applies commands,
 * so callers must move long work to another thread. A time to live begins with the call, by this
 * node's clock.
 *
 * <p>A write can carry a request id; null means none. If an earlier write had the same id, the new
 * write is not applied and gets the outcome of the earlier one, even after a restart. If the ids'
 * fingerprints or the kinds of the writes differ, it gets {@code RequestIdReused}. If the outcome
 * cannot be determined, the write gets {@code RequestForgotten} or {@code TooManyClients}.
 */
public interface KeyValueStore {
  /**
   * Executes a request. The methods below describe the requests. They only create one and call this
   * method, so an implementation overrides none of them.
   */
  <R> CompletableFuture<R> execute(KvRequest<R> request);

  /**
   * Sets the value of the key. The outcome is {@code Written} or {@code PreconditionFailed}.
   *
   * @param timeToLive a positive time until the key expires; null if it never expires
   */
  default CompletableFuture<WriteReply> put(
      Key key,
      Value value,
      @Nullable Duration timeToLive,
      Precondition precondition,
      @Nullable RequestId id) {
    return put(new Command.Put(key, value, deadlines().after(timeToLive), precondition), id);
  }

  /**
   * Sets the value of a key that may be attached to a lease. The outcome is {@code Written}, {@code
   * PreconditionFailed} or {@code LeaseNotFound}.
   */
  default CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return execute(new KvRequest.Put(put, id));
  }

  /** Deletes the key. The outcome is {@code Deleted} or {@code PreconditionFailed}. */
  default CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return execute(new KvRequest.Delete(key, precondition, id));
  }

  /**
   * Applies all changes at one revision, or none of them. The outcome is {@code BatchApplied} or
   * {@code PreconditionFailed}.
   */
  default CompletableFuture<WriteReply> batch(
      List<Command.Change> changes, @Nullable RequestId id) {
    return execute(new KvRequest.Batch(changes, id));
  }

  /**
   * Deletes all keys of the ranges, those of each shard at one revision. A retry with the same
   * request id continues an unfinished deletion over shards.
   */
  default CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    return execute(new KvRequest.DeleteRange(deletion, id));
  }

  /** Applies a transaction in one step: compares, then runs one of its two lists of operations. */
  default CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return execute(new KvRequest.Txn(transaction, id));
  }

  /**
   * Applies a transaction whose reads see the writes before them. It compares, then runs one of its
   * two lists of operations, in one step.
   */
  default CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    return execute(new KvRequest.OrderedTxn(transaction, id));
  }

  /**
   * Makes the revisions before this one unreadable on all nodes. The outcome is {@code Compacted},
   * {@code AlreadyCompacted} or {@code RevisionNotReached}.
   */
  default CompletableFuture<WriteReply> compact(long revision) {
    return execute(new KvRequest.Compact(revision));
  }

  /**
   * Makes revisions go on far above a revision of another store, from which clients are to move
   * here. Earlier revisions become unreadable, and watches end. The outcome is {@code Compacted}
   * with the new revision.
   *
   * @param above at most {@link io.raftkv.domain.command.Command.BumpRevision#ABOVE_MAX}
   */
  default CompletableFuture<WriteReply> bumpRevision(long above) {
    return execute(new KvRequest.BumpRevision(above));
  }

  /**
   * Changes the time to live of the key. The outcome is {@code DeadlineSet} or {@code KeyNotFound}.
   *
   * @param timeToLive a positive time until the key expires; null removes the deadline
   */
  default CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return execute(new KvRequest.SetTimeToLive(key, timeToLive, id));
  }

  /** Reads the current value of the key. */
  default CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return execute(new KvRequest.Get(key, KvRequest.Get.NOW, consistency));
  }

  /** Reads the value that the key had at the revision, which is not negative. */
  default CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    return execute(new KvRequest.Get(key, revision, consistency));
  }

  /** Reads the value that the key had at a time, in milliseconds after the epoch. */
  default CompletableFuture<ReadReply> getAtTime(
      Key key, long atMillis, ReadConsistency consistency) {
    return execute(new KvRequest.Get(key, KvRequest.Get.NOW, consistency, atMillis));
  }

  /**
   * Reads the kept changes of the key, the newest first.
   *
   * @param before only changes below this revision are returned
   * @param limit the greatest number of changes, at least 1
   */
  default CompletableFuture<HistoryReply> history(
      Key key, long before, int limit, ReadConsistency consistency) {
    return execute(new KvRequest.History(key, before, limit, consistency));
  }

  /**
   * Reads a page of keys, all at one revision. The thread that completes the future does the scan.
   */
  default CompletableFuture<PageReply> scan(PageQuery query) {
    return execute(new KvRequest.Scan(query));
  }

  /** Returns the leases to which keys can be attached. */
  Leases leases();

  /** Returns the clock by which times to live begin. */
  Deadlines deadlines();
}
