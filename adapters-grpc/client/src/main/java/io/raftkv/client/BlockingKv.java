package io.raftkv.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The operations on keys, as blocking calls. Thread-safe, and suited to virtual threads. A method
 * throws {@link RaftKvException} if the call fails, or if the thread is interrupted while it waits.
 * The thread then stays interrupted.
 *
 * <p>A {@code String} key or value stands for its UTF-8 bytes. {@link AsyncKv} describes the rules
 * for writes.
 */
public sealed interface BlockingKv permits RaftKvClient, BlockingView {
  /** Returns the same operations as futures, with the same deadline. */
  AsyncKv async();

  /**
   * Returns the same operations with another deadline for each call, retries included.
   *
   * @throws IllegalArgumentException if the deadline is not positive, or longer than {@link
   *     RaftKvClientBuilder#DEADLINE_MAX}
   */
  default BlockingKv withDeadline(Duration perCall) {
    return new BlockingView(async().withDeadline(perCall));
  }

  /** Works as {@link AsyncKv#beginChange}. */
  default BlockingKv beginChange(String message) {
    return new BlockingView(Blocking.of(async().beginChange(message)));
  }

  /** Works as {@link AsyncKv#inChange}. */
  default BlockingKv inChange(String id) {
    return new BlockingView(async().inChange(id));
  }

  /** Works as {@link AsyncKv#withMessage}. */
  default BlockingKv withMessage(String message) {
    return new BlockingView(async().withMessage(message));
  }

  /** Works as {@link AsyncKv#changeId}. */
  default Optional<String> changeId() {
    return async().changeId();
  }

  /** Returns the operations on the cluster: members, leadership and snapshots. */
  default BlockingCluster cluster() {
    return new BlockingCluster(async().cluster());
  }

  /** Returns the operations on leases, with which keys can end. */
  default BlockingLeases leases() {
    return new BlockingLeases(async().leases());
  }

  /** Reads a key. The result is empty if the key does not exist. */
  default Optional<Entry> get(String key) {
    return Blocking.of(async().get(key));
  }

  /** Reads a key. The result is empty if the key does not exist. */
  default Optional<Entry> get(ByteSequence key) {
    return Blocking.of(async().get(key));
  }

  /**
   * Reads a key at an earlier revision, or with another consistency. The result is empty if the key
   * does not exist in that state.
   */
  default Optional<Entry> get(ByteSequence key, ReadOptions options) {
    return Blocking.of(async().get(key, options));
  }

  /**
   * Reads one page of a range. {@link Page#next} is the query for the next page, at the same
   * revision.
   */
  default Page range(RangeQuery query) {
    return Blocking.of(async().range(query));
  }

  /**
   * Reads a range page by page. The iterator requests a page when it needs one, and all pages show
   * the revision of the first. If the store drops that revision meanwhile, the iterator fails with
   * {@code compacted}.
   */
  default Iterator<Entry> iterate(RangeQuery query) {
    return new PagedIterator(this, query);
  }

  /** Reads a range as {@link #iterate} does, but as a stream. The stream need not be closed. */
  default Stream<Entry> stream(RangeQuery query) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            iterate(query), Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE),
        false);
  }

  /** Writes a key that never expires. */
  default Written put(String key, String value) {
    return Blocking.of(async().put(key, value));
  }

  /** Writes a key that never expires. */
  default Written put(ByteSequence key, ByteSequence value) {
    return Blocking.of(async().put(key, value));
  }

  /**
   * Writes a key that expires after a time.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  default Written put(ByteSequence key, ByteSequence value, Duration timeToLive) {
    return Blocking.of(async().put(key, value, timeToLive));
  }

  /**
   * Writes a key that expires after a time.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  default Written put(String key, String value, Duration timeToLive) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value), timeToLive);
  }

  /**
   * Writes a key that ends with a {@linkplain Lease#id lease}. Fails with {@code lease_not_found}
   * if the lease is gone.
   */
  default Written put(ByteSequence key, ByteSequence value, long lease) {
    return Blocking.of(async().put(key, value, lease));
  }

  /**
   * Writes a key that ends with a lease, as {@link #put(ByteSequence, ByteSequence, long)} does.
   */
  default Written put(String key, String value, long lease) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value), lease);
  }

  /** Writes a key that never expires, if the precondition holds. */
  default Conditional<Written> putIf(String key, String value, Precondition precondition) {
    return Blocking.of(async().putIf(key, value, precondition));
  }

  /** Writes a key that never expires, if the precondition holds. */
  default Conditional<Written> putIf(
      ByteSequence key, ByteSequence value, Precondition precondition) {
    return Blocking.of(async().putIf(key, value, precondition));
  }

  /**
   * Writes a key that expires after a time, if the precondition holds.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  default Conditional<Written> putIf(
      ByteSequence key, ByteSequence value, Duration timeToLive, Precondition precondition) {
    return Blocking.of(async().putIf(key, value, timeToLive, precondition));
  }

  /**
   * Writes a key that ends with a {@linkplain Lease#id lease}, if the precondition holds. Fails
   * with {@code lease_not_found} if the lease is gone.
   */
  default Conditional<Written> putIf(
      ByteSequence key, ByteSequence value, long lease, Precondition precondition) {
    return Blocking.of(async().putIf(key, value, lease, precondition));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  default Deleted delete(String key) {
    return Blocking.of(async().delete(key));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  default Deleted delete(ByteSequence key) {
    return Blocking.of(async().delete(key));
  }

  /** Deletes a key if the precondition holds. */
  default Conditional<Deleted> deleteIf(String key, Precondition precondition) {
    return Blocking.of(async().deleteIf(key, precondition));
  }

  /** Deletes a key if the precondition holds. */
  default Conditional<Deleted> deleteIf(ByteSequence key, Precondition precondition) {
    return Blocking.of(async().deleteIf(key, precondition));
  }

  /**
   * Deletes all keys with a prefix, as {@link #deleteRange} does. The server refuses an empty
   * prefix; see {@link #deleteAll}.
   */
  default DeletedRange deletePrefix(String prefix) {
    return Blocking.of(async().deletePrefix(prefix));
  }

  /**
   * Deletes all keys with a prefix, as {@link #deleteRange} does. The server refuses an empty
   * prefix; see {@link #deleteAll}.
   */
  default DeletedRange deletePrefix(ByteSequence prefix) {
    return Blocking.of(async().deletePrefix(prefix));
  }

  /**
   * Deletes all keys of a range. Those of one shard go at one revision. The server refuses a range
   * without bounds; see {@link #deleteAll}.
   */
  default DeletedRange deleteRange(KeyRange range) {
    return Blocking.of(async().deleteRange(range));
  }

  /** Deletes every key of the store that the caller may see, as {@link #deleteRange} does. */
  default DeletedRange deleteAll() {
    return Blocking.of(async().deleteAll());
  }

  /**
   * Sets the time to live of a key. The value and the version of the key stay the same.
   *
   * @return the new revision of the store; empty if the key does not exist
   * @throws IllegalArgumentException if the time to live is not positive
   */
  default OptionalLong setTimeToLive(String key, Duration timeToLive) {
    return Blocking.of(async().setTimeToLive(key, timeToLive));
  }

  /** Sets the time to live of a key, as {@link #setTimeToLive(String, Duration)} does. */
  default OptionalLong setTimeToLive(ByteSequence key, Duration timeToLive) {
    return Blocking.of(async().setTimeToLive(key, timeToLive));
  }

  /**
   * Removes the time to live of a key, so that the key never expires.
   *
   * @return the new revision of the store; empty if the key does not exist
   */
  default OptionalLong removeTimeToLive(String key) {
    return Blocking.of(async().removeTimeToLive(key));
  }

  /** Removes the time to live of a key, as {@link #removeTimeToLive(String)} does. */
  default OptionalLong removeTimeToLive(ByteSequence key) {
    return Blocking.of(async().removeTimeToLive(key));
  }

  /**
   * Runs a transaction: compares keys, then applies one of two lists of operations, in one step.
   */
  default TxnResult txn(Transaction transaction) {
    return Blocking.of(async().txn(transaction));
  }

  /**
   * Runs a transaction whose reads see the writes before them: tests conditions, then does one of
   * two lists of steps, in one step.
   */
  default OrderedResult txn(OrderedTransaction transaction) {
    return Blocking.of(async().txn(transaction));
  }

  /**
   * Makes all revisions before this one unreadable at every node, to free their memory. The store
   * also does so by itself, as its settings say. Needs the role {@code admin}.
   *
   * @return the oldest revision that is readable; a later one if the store has dropped more already
   */
  default long compact(long revision) {
    return Blocking.of(async().compact(revision));
  }
}
