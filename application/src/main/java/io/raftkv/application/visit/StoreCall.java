package io.raftkv.application.visit;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.OrderedTransaction;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Transaction;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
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
public sealed interface StoreCall {
  /** Makes the call. */
  CompletableFuture<VisitReply> at(KeyValueStore store);

  /** Returns the reply to the call if it was refused like this. */
  VisitReply refused(Refusal why);

  /** A call that reads keys. */
  sealed interface Read extends StoreCall {
    /** Returns how fresh the reply has to be. */
    ReadConsistency consistency();

    @Override
    default VisitReply refused(Refusal why) {
      ReadFailure refused = new ReadFailure.Refused(why);
      return this instanceof Scan ? new VisitReply.Listed(refused) : new VisitReply.Found(refused);
    }
  }

  /** A call that may change keys. */
  sealed interface Write extends StoreCall {
    /** Returns the id by which a retry is recognised; null if the call has none. */
    default @Nullable RequestId id() {
      return null;
    }

    @Override
    default VisitReply refused(Refusal why) {
      return failed(new WriteReply.Refused(why));
    }

    /** Returns the reply to the call if it failed like this. */
    default VisitReply failed(WriteReply why) {
      return new VisitReply.Written(why);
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
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return (revision == NOW
              ? store.get(key, consistency)
              : store.getAt(key, revision, consistency))
          .thenApply(VisitReply.Found::new);
    }
  }

  /** Reads a page of keys. */
  record Scan(PageQuery query) implements Read {
    @Override
    public ReadConsistency consistency() {
      return query.consistency();
    }

    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.scan(query).thenApply(VisitReply.Listed::new);
    }
  }

  /** Writes a key. */
  record Put(Command.Put put, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.put(put, id).thenApply(VisitReply.Written::new);
    }

    @Override
    public Stream<Long> leases() {
      return Stream.of(put.lease());
    }
  }

  /** Deletes a key. */
  record Delete(Key key, Precondition precondition, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.delete(key, precondition, id).thenApply(VisitReply.Written::new);
    }
  }

  /** Makes several changes at once. */
  record Batch(List<Command.Change> changes, @Nullable RequestId id) implements Write {
    /** Keeps its own copy of the list. */
    public Batch {
      changes = List.copyOf(changes);
    }

    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.batch(changes, id).thenApply(VisitReply.Written::new);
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
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.setTimeToLive(key, timeToLive, id).thenApply(VisitReply.Written::new);
    }
  }

  /** Runs a transaction. */
  record Run(Transaction transaction, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.txn(transaction, id).thenApply(VisitReply.Ran::new);
    }

    @Override
    public VisitReply failed(WriteReply why) {
      return new VisitReply.Ran(new TxnReply.Failed(why));
    }

    @Override
    public Stream<Long> leases() {
      Command.Txn command = transaction.command();
      return leasesOf(Stream.concat(command.then().stream(), command.otherwise().stream()));
    }
  }

  /** Runs an ordered transaction. */
  record RunOrdered(OrderedTransaction transaction, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.txn(transaction, id).thenApply(VisitReply.RanOrdered::new);
    }

    @Override
    public VisitReply failed(WriteReply why) {
      return new VisitReply.RanOrdered(new OrderedTxnReply.Failed(why));
    }

    @Override
    public Stream<Long> leases() {
      return transaction.leases();
    }
  }

  /** Deletes ranges of keys. */
  record DeleteRange(RangeDeletion deletion, @Nullable RequestId id) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.deleteRange(deletion, id).thenApply(VisitReply.RangeDeleted::new);
    }

    @Override
    public VisitReply failed(WriteReply why) {
      return new VisitReply.RangeDeleted(new RangeDeletionReply.Stopped(0, why));
    }
  }

  /** Drops history. */
  record Compact(long revision) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.compact(revision).thenApply(VisitReply.Written::new);
    }
  }

  /** Makes the revisions go on above those of another store. */
  record LeapAhead(long above) implements Write {
    @Override
    public CompletableFuture<VisitReply> at(KeyValueStore store) {
      return store.leapAhead(above).thenApply(VisitReply.Written::new);
    }
  }

  private static Stream<Long> leasesOf(Stream<Command.Change> changes) {
    return changes.map(
        change -> change instanceof Command.Put put ? put.lease() : Command.NO_LEASE);
  }
}
