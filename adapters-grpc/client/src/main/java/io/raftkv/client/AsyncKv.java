package io.raftkv.client;

import io.raftkv.protocol.v1.BeginChangeRequest;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.CompactResponse;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.DeleteResponse;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.OrderedTxn;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.SetTtlResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations on keys, as futures. Thread-safe. The methods return at once, and no thread blocks
 * while a call is under way. A future fails only with a {@link RaftKvException}. Cancelling a
 * future gives up its call, but a write may still be applied.
 *
 * <p>Each write carries a request id, by which servers recognise a write that is sent again and
 * apply it once. Servers remember the 128 latest writes of a client. A transaction counts as one
 * write, and as one more for each 16 operations. So that no write is forgotten while the client may
 * send it again, no more than 128 are under way at a time. Up to 10,000 more wait for their turn,
 * within their deadlines. Writes that do not await each other may be applied in any order.
 *
 * <p>A {@code String} key or value stands for its UTF-8 bytes.
 */
public final class AsyncKv {
  private final ClientCore core;
  private final Duration deadline;
  private final ChangeHeaders change;

  AsyncKv(ClientCore core, Duration deadline) {
    this(core, deadline, ChangeHeaders.NONE);
  }

  private AsyncKv(ClientCore core, Duration deadline, ChangeHeaders change) {
    this.change = change;
    this.core = core;
    this.deadline = deadline;
  }

  /**
   * Returns the same operations with another deadline for each call, retries included.
   *
   * @throws IllegalArgumentException if the deadline is not positive, or longer than {@link
   *     RaftKvClientBuilder#DEADLINE_MAX}
   */
  public AsyncKv withDeadline(Duration perCall) {
    RaftKvClientBuilder.checkDeadline(perCall);
    return new AsyncKv(core, perCall, change);
  }

  /**
   * Begins a change, and returns the operations whose writes belong to it. The store's history
   * shows them as one row, and one undo takes them back. They are not atomic, and a change needs no
   * end. Fails with {@code unimplemented} at a server before 1.3.
   *
   * @param message the reason, for people; may be empty
   * @throws IllegalArgumentException if the message has more than 1,000 bytes
   */
  public CompletableFuture<AsyncKv> beginChange(String message) {
    AsyncKv described = withMessage(message);
    return RetriedCall.start(
        core,
        CallSpec.read(
            KVGrpc.getBeginChangeMethod(),
            BeginChangeRequest.getDefaultInstance(),
            response -> described.inChange(response.getId())),
        deadline);
  }

  /**
   * Returns the operations whose writes belong to a change that has begun, also in another process.
   *
   * @param id the {@link #changeId} of that change
   * @throws IllegalArgumentException if the text is no such id
   */
  public AsyncKv inChange(String id) {
    return new AsyncKv(core, deadline, new ChangeHeaders(id, change.message()));
  }

  /**
   * Returns the same operations with a message, which the history keeps with each write.
   *
   * @throws IllegalArgumentException if the message has more than 1,000 bytes
   */
  public AsyncKv withMessage(String message) {
    return new AsyncKv(core, deadline, new ChangeHeaders(change.id(), message));
  }

  /** Returns the id for {@code kvcli undo --change}; empty if each write is a change of its own. */
  public Optional<String> changeId() {
    return Optional.of(change.id()).filter(id -> !id.isEmpty());
  }

  Duration deadline() {
    return deadline;
  }

  /** Returns the operations on the cluster: members, leadership and snapshots. */
  public AsyncCluster cluster() {
    return new AsyncCluster(core, deadline);
  }

  /** Returns the operations on leases, with which keys can end. */
  public AsyncLeases leases() {
    return new AsyncLeases(core, deadline);
  }

  /** Reads a key. The result is empty if the key does not exist. */
  public CompletableFuture<Optional<Entry>> get(String key) {
    return get(ByteSequence.utf8(key), ReadOptions.DEFAULT);
  }

  /** Reads a key. The result is empty if the key does not exist. */
  public CompletableFuture<Optional<Entry>> get(ByteSequence key) {
    return get(key, ReadOptions.DEFAULT);
  }

  /**
   * Reads a key at an earlier revision, or with another consistency. The result is empty if the key
   * does not exist in that state.
   */
  public CompletableFuture<Optional<Entry>> get(ByteSequence key, ReadOptions options) {
    GetRequest request =
        GetRequest.newBuilder()
            .setKey(Messages.bytes(key))
            .setRevision(options.revision())
            .setAtMillis(options.atMillis())
            .setConsistency(Messages.consistency(options.consistency()))
            .build();
    return RetriedCall.start(
        core,
        CallSpec.read(
            KVGrpc.getGetMethod(),
            request,
            response -> {
              Messages.checkTime(options, response.getAtMillis());
              return response.hasKv()
                  ? Optional.of(Messages.entry(response.getKv()))
                  : Optional.empty();
            }),
        deadline);
  }

  /**
   * Reads one page of a range. {@link Page#next} is the query for the next page, at the same
   * revision.
   */
  public CompletableFuture<Page> range(RangeQuery query) {
    return RetriedCall.start(
        core,
        CallSpec.read(
            KVGrpc.getRangeMethod(),
            Messages.request(query),
            response -> Messages.page(query, response)),
        deadline);
  }

  /** Writes a key that never expires. */
  public CompletableFuture<Written> put(String key, String value) {
    return put(ByteSequence.utf8(key), ByteSequence.utf8(value));
  }

  /** Writes a key that never expires. */
  public CompletableFuture<Written> put(ByteSequence key, ByteSequence value) {
    return put(putting(key, value, null), Function.identity(), failure -> null);
  }

  /**
   * Writes a key that expires after a time.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public CompletableFuture<Written> put(ByteSequence key, ByteSequence value, Duration timeToLive) {
    return put(putting(key, value, timeToLive), Function.identity(), failure -> null);
  }

  /**
   * Writes a key that ends with a {@linkplain Lease#id lease}. Fails with {@code lease_not_found}
   * if the lease is gone.
   */
  public CompletableFuture<Written> put(ByteSequence key, ByteSequence value, long lease) {
    return put(putting(key, value, null).setLease(lease), Function.identity(), failure -> null);
  }

  /** Writes a key that never expires, if the precondition holds. */
  public CompletableFuture<Conditional<Written>> putIf(
      String key, String value, Precondition precondition) {
    return putIf(ByteSequence.utf8(key), ByteSequence.utf8(value), precondition);
  }

  /** Writes a key that never expires, if the precondition holds. */
  public CompletableFuture<Conditional<Written>> putIf(
      ByteSequence key, ByteSequence value, Precondition precondition) {
    return putIf(putting(key, value, null), precondition);
  }

  /**
   * Writes a key that expires after a time, if the precondition holds.
   *
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public CompletableFuture<Conditional<Written>> putIf(
      ByteSequence key, ByteSequence value, Duration timeToLive, Precondition precondition) {
    return putIf(putting(key, value, timeToLive), precondition);
  }

  /**
   * Writes a key that ends with a {@linkplain Lease#id lease}, if the precondition holds. Fails
   * with {@code lease_not_found} if the lease is gone.
   */
  public CompletableFuture<Conditional<Written>> putIf(
      ByteSequence key, ByteSequence value, long lease, Precondition precondition) {
    return putIf(putting(key, value, null).setLease(lease), precondition);
  }

  private static PutRequest.Builder putting(
      ByteSequence key, ByteSequence value, @Nullable Duration timeToLive) {
    return PutRequest.newBuilder()
        .setKey(Messages.bytes(key))
        .setValue(Messages.bytes(value))
        .setTtlMillis(timeToLive == null ? 0 : TimesToLive.millis(timeToLive));
  }

  private CompletableFuture<Conditional<Written>> putIf(
      PutRequest.Builder request, Precondition precondition) {
    return put(
        request.setPrecondition(Messages.precondition(precondition)),
        Conditional.Applied::new,
        AsyncKv::notMet);
  }

  private <T> CompletableFuture<T> put(
      PutRequest.Builder request,
      Function<Written, T> done,
      Function<AttemptFailure, @Nullable T> expected) {
    CallSpec<PutRequest, PutResponse, T> spec =
        CallSpec.write(
            KVGrpc.getPutMethod(),
            id -> request.setRequestId(id).build(),
            response -> done.apply(new Written(response.getRevision(), response.getVersion())));
    return RetriedCall.start(core, spec.expecting(expected), deadline, change);
  }

  private static <T> @Nullable Conditional<T> notMet(AttemptFailure failure) {
    return failure.fromServer() && failure.code().equals("precondition_failed")
        ? new Conditional.NotMet<>(
            failure.detail("current_version"), failure.detail("current_revision"))
        : null;
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public CompletableFuture<Deleted> delete(String key) {
    return delete(ByteSequence.utf8(key));
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public CompletableFuture<Deleted> delete(ByteSequence key) {
    return delete(deleting(key), Function.identity(), failure -> null);
  }

  /** Deletes a key if the precondition holds. */
  public CompletableFuture<Conditional<Deleted>> deleteIf(String key, Precondition precondition) {
    return deleteIf(ByteSequence.utf8(key), precondition);
  }

  /** Deletes a key if the precondition holds. */
  public CompletableFuture<Conditional<Deleted>> deleteIf(
      ByteSequence key, Precondition precondition) {
    return delete(
        deleting(key).setPrecondition(Messages.precondition(precondition)),
        Conditional.Applied::new,
        AsyncKv::notMet);
  }

  private static DeleteRequest.Builder deleting(ByteSequence key) {
    return DeleteRequest.newBuilder().setKey(Messages.bytes(key));
  }

  private <T> CompletableFuture<T> delete(
      DeleteRequest.Builder request,
      Function<Deleted, T> done,
      Function<AttemptFailure, @Nullable T> expected) {
    CallSpec<DeleteRequest, DeleteResponse, T> spec =
        CallSpec.write(
            KVGrpc.getDeleteMethod(),
            id -> request.setRequestId(id).build(),
            response -> done.apply(new Deleted(response.getRevision(), response.getExisted())));
    return RetriedCall.start(core, spec.expecting(expected), deadline, change);
  }

  /**
   * Deletes all keys with a prefix, as {@link #deleteRange} does. The server refuses an empty
   * prefix; see {@link #deleteAll}.
   */
  public CompletableFuture<DeletedRange> deletePrefix(String prefix) {
    return deletePrefix(ByteSequence.utf8(prefix));
  }

  /**
   * Deletes all keys with a prefix, as {@link #deleteRange} does. The server refuses an empty
   * prefix; see {@link #deleteAll}.
   */
  public CompletableFuture<DeletedRange> deletePrefix(ByteSequence prefix) {
    return deleteRange(KeyRange.prefix(prefix));
  }

  /**
   * Deletes all keys of a range. Those of one shard go at one revision. The server refuses a range
   * without bounds; see {@link #deleteAll}.
   */
  public CompletableFuture<DeletedRange> deleteRange(KeyRange range) {
    return deleteRange(DeleteRangeRequest.newBuilder().setRange(Messages.range(range)));
  }

  /** Deletes every key of the store that the caller may see, as {@link #deleteRange} does. */
  public CompletableFuture<DeletedRange> deleteAll() {
    return deleteRange(
        DeleteRangeRequest.newBuilder().setRange(Messages.range(KeyRange.all())).setAll(true));
  }

  private CompletableFuture<DeletedRange> deleteRange(DeleteRangeRequest.Builder request) {
    return RetriedCall.start(
        core,
        CallSpec.write(
            KVGrpc.getDeleteRangeMethod(),
            id -> request.setRequestId(id).build(),
            response -> new DeletedRange(response.getRevision(), response.getDeleted())),
        deadline,
        change);
  }

  /**
   * Sets the time to live of a key. The value and the version of the key stay the same.
   *
   * @return the new revision of the store; empty if the key does not exist
   * @throws IllegalArgumentException if the time to live is not positive
   */
  public CompletableFuture<OptionalLong> setTimeToLive(ByteSequence key, Duration timeToLive) {
    return setTtl(key, TimesToLive.millis(timeToLive));
  }

  /** Sets the time to live of a key, as {@link #setTimeToLive(ByteSequence, Duration)} does. */
  public CompletableFuture<OptionalLong> setTimeToLive(String key, Duration timeToLive) {
    return setTimeToLive(ByteSequence.utf8(key), timeToLive);
  }

  /**
   * Removes the time to live of a key, so that the key never expires.
   *
   * @return the new revision of the store; empty if the key does not exist
   */
  public CompletableFuture<OptionalLong> removeTimeToLive(ByteSequence key) {
    return setTtl(key, 0);
  }

  /** Removes the time to live of a key, as {@link #removeTimeToLive(ByteSequence)} does. */
  public CompletableFuture<OptionalLong> removeTimeToLive(String key) {
    return removeTimeToLive(ByteSequence.utf8(key));
  }

  private CompletableFuture<OptionalLong> setTtl(ByteSequence key, long millis) {
    SetTtlRequest.Builder request =
        SetTtlRequest.newBuilder().setKey(Messages.bytes(key)).setTtlMillis(millis);
    CallSpec<SetTtlRequest, SetTtlResponse, OptionalLong> spec =
        CallSpec.write(
            KVGrpc.getSetTtlMethod(),
            id -> request.setRequestId(id).build(),
            response -> OptionalLong.of(response.getRevision()));
    return RetriedCall.start(
        core,
        spec.expecting(
            failure ->
                failure.fromServer() && failure.code().equals("key_not_found")
                    ? OptionalLong.empty()
                    : null),
        deadline,
        change);
  }

  /**
   * Runs a transaction: compares keys, then applies one of two lists of operations, in one step.
   */
  public CompletableFuture<TxnResult> txn(Transaction transaction) {
    var request = Messages.request(transaction);
    int operations = Math.max(transaction.then().size(), transaction.otherwise().size());
    return RetriedCall.start(
        core,
        CallSpec.write(
                KVGrpc.getTxnMethod(), id -> request.setRequestId(id).build(), Messages::result)
            .weighing(weight(operations)),
        deadline,
        change);
  }

  private static int weight(int operations) {
    return Math.min(WriteWindow.WEIGHT_MAX, 1 + operations / WriteWindow.WRITES_PER_WEIGHT);
  }

  /**
   * Runs a transaction whose reads see the writes before them: tests conditions, then does one of
   * two lists of steps, in one step.
   */
  public CompletableFuture<OrderedResult> txn(OrderedTransaction transaction) {
    OrderedTxn txn = OrderedMessages.message(transaction);
    return RetriedCall.start(
        core,
        CallSpec.write(
                KVGrpc.getOrderedTxnMethod(),
                id -> OrderedTxnRequest.newBuilder().setTxn(txn).setRequestId(id).build(),
                OrderedMessages::result)
            .weighing(weight(transaction.remembered())),
        deadline,
        change);
  }

  /**
   * Makes all revisions before this one unreadable at every node, to free their memory. The store
   * also does so by itself, as its settings say. Needs the role {@code admin}.
   *
   * @return the oldest revision that is readable; a later one if the store has dropped more already
   */
  public CompletableFuture<Long> compact(long revision) {
    CallSpec<CompactRequest, CompactResponse, Long> spec =
        CallSpec.repeatable(
            KVGrpc.getCompactMethod(),
            CompactRequest.newBuilder().setRevision(revision).build(),
            done -> revision);
    return RetriedCall.start(
        core,
        spec.expecting(
            failure ->
                failure.fromServer() && failure.code().equals("compacted")
                    ? failure.detail("oldest_revision")
                    : null),
        deadline,
        change);
  }
}
