package io.raftkv.application.api;

import io.raftkv.application.visit.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A call of one method of {@link KeyValueStore}, with its arguments. */
public sealed interface KvRequest {
  /** Makes the call. */
  CompletableFuture<ShardResponse> at(KeyValueStore store);

  /** Returns the reply to the call if it was refused like this. */
  ShardResponse refused(Refusal why);

  /** A call that reads keys. */
  sealed interface Read extends KvRequest {
    /** Returns how fresh the reply has to be. */
    ReadConsistency consistency();

    @Override
    default ShardResponse refused(Refusal why) {
      ReadFailure refused = new ReadFailure.Refused(why);
      return this instanceof Scan
          ? new ShardResponse.Listed(refused)
          : new ShardResponse.Found(refused);
    }
  }

  /** A call that may change keys. */
  sealed interface Write extends KvRequest {
    /** Returns the id by which a retry is recognised; null if the call has none. */
    default @Nullable RequestId id() {
      return null;
    }

    @Override
    default ShardResponse refused(Refusal why) {
      return failed(new WriteReply.Refused(why));
    }

    /** Returns the reply to the call if it failed like this. */
    default ShardResponse failed(WriteReply why) {
      return new ShardResponse.Written(why);
    }

    /** Returns the leases that the call names; 0 stands for none. */
    default Stream<Long> leases() {
      return Stream.of();
    }
  }

  /** Reads a key at a revision. */
  record Get(Key key, long revision, ReadConsistency consistency) implements Read {
    /** Stands for the current revision. */
    public static final long NOW = -1;

    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return (revision == NOW
              ? store.get(key, consistency)
              : store.getAt(key, revision, consistency))
          .thenApply(ShardResponse.Found::new);
    }
  }

  /** Reads a page of keys. */
  record Scan(PageQuery query) implements Read {
    @Override
    public ReadConsistency consistency() {
      return query.consistency();
    }

    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.scan(query).thenApply(ShardResponse.Listed::new);
    }
  }

  /** Writes a key. */
  record Put(Command.Put put, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.put(put, id).thenApply(ShardResponse.Written::new);
    }

    @Override
    public Stream<Long> leases() {
      return Stream.of(put.lease());
    }
  }

  /** Deletes a key. */
  record Delete(Key key, Precondition precondition, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.delete(key, precondition, id).thenApply(ShardResponse.Written::new);
    }
  }

  /** Makes several changes at once. */
  record Batch(List<Command.Change> changes, @Nullable RequestId id) implements Write {
    /** Keeps its own copy of the list. */
    public Batch {
      changes = List.copyOf(changes);
    }

    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.batch(changes, id).thenApply(ShardResponse.Written::new);
    }

    @Override
    public Stream<Long> leases() {
      return leasesOf(changes.stream());
    }
  }

  /** Changes how long a key lives. */
  record SetTimeToLive(Key key, @Nullable Duration timeToLive, @Nullable RequestId id)
      implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.setTimeToLive(key, timeToLive, id).thenApply(ShardResponse.Written::new);
    }
  }

  /** Runs a transaction. */
  record Txn(Transaction transaction, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.txn(transaction, id).thenApply(ShardResponse.Ran::new);
    }

    @Override
    public ShardResponse failed(WriteReply why) {
      return new ShardResponse.Ran(new TxnReply.Failed(why));
    }

    @Override
    public Stream<Long> leases() {
      Command.Txn command = transaction.command();
      return leasesOf(Stream.concat(command.then().stream(), command.otherwise().stream()));
    }
  }

  /** Runs an ordered transaction. */
  record OrderedTxn(OrderedTransaction transaction, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.txn(transaction, id).thenApply(ShardResponse.RanOrdered::new);
    }

    @Override
    public ShardResponse failed(WriteReply why) {
      return new ShardResponse.RanOrdered(new OrderedTxnReply.Failed(why));
    }

    @Override
    public Stream<Long> leases() {
      return transaction.leases();
    }
  }

  /** Deletes ranges of keys. */
  record DeleteRange(RangeDeletion deletion, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.deleteRange(deletion, id).thenApply(ShardResponse.RangeDeleted::new);
    }

    @Override
    public ShardResponse failed(WriteReply why) {
      return new ShardResponse.RangeDeleted(new RangeDeletionReply.Stopped(0, why));
    }
  }

  /** Drops history. */
  record Compact(long revision) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.compact(revision).thenApply(ShardResponse.Written::new);
    }
  }

  /** Makes the revisions go on above those of another store. */
  record BumpRevision(long above) implements Write {
    @Override
    public CompletableFuture<ShardResponse> at(KeyValueStore store) {
      return store.leapAhead(above).thenApply(ShardResponse.Written::new);
    }
  }

  private static Stream<Long> leasesOf(Stream<Command.Change> changes) {
    return changes.map(
        change -> change instanceof Command.Put put ? put.lease() : Command.NO_LEASE);
  }
}
