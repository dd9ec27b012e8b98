package io.raftkv.application.lock;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.lock.LockQueueReader.Reading;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements locks and elections with the keys, leases and watches of a store, as etcd does. */
public final class KeyLocks implements Locks {
  private final KeyValueStore store;
  private final Watches watches;
  private final Scheduler scheduler;

  /** Creates the locks of a caller who may reach all keys of each queue. */
  public KeyLocks(KeyValueStore store, Watches watches, Scheduler scheduler) {
    this.store = store;
    this.watches = watches;
    this.scheduler = scheduler;
  }

  /** Returns the range in which the contenders' keys are. */
  public static KeyRange range(Key name) {
    return KeyRange.prefix(LockQueueReader.prefix(name));
  }

  @Override
  public Pending<Acquired> acquire(Request request) {
    return new LockAttempt(store, watches, scheduler, request).begin();
  }

  /**
   * Removes only the contender with the token; without one, the contender that a read finds. A
   * removal whose outcome is unknown may come late, and must not remove a later contender with the
   * same lease.
   */
  @Override
  public CompletableFuture<LockReply<Boolean>> release(Key name, long lease, long token) {
    Key key = Locks.key(name, lease);
    if (token != ANY_TOKEN) {
      return remove(key, lease, token);
    }
    return store
        .get(key, ReadConsistency.LINEARIZABLE)
        .thenCompose(
            reply ->
                switch (reply) {
                  case ReadReply.Found found ->
                      remove(key, lease, found.versioned().createRevision());
                  case ReadReply.NotFound _ ->
                      CompletableFuture.completedFuture(new LockReply.Done<>(false));
                  case ReadFailure why -> CompletableFuture.completedFuture(failed(why));
                });
  }

  private CompletableFuture<LockReply<Boolean>> remove(Key key, long lease, long token) {
    Operation delete = new Operation.Write(new Write.Delete(KeyRange.of(key)));
    return store
        .txn(
            new OrderedTransaction(
                List.of(is(key, token), hasLease(key, lease)), List.of(delete), List.of()),
            null)
        .thenApply(reply -> done(reply, _ -> true, () -> new LockReply.Done<>(false)));
  }

  /** Returns the condition that the contender with this key and token is still there. */
  static Condition is(Key key, long token) {
    return new Condition(KeyRange.of(key), Relation.EQUAL, new Operand.CreateRevision(token));
  }

  /** Returns the condition that the key is a contender, and no ordinary key of the same form. */
  static Condition hasLease(Key key, long lease) {
    return new Condition(KeyRange.of(key), Relation.EQUAL, new Operand.Lease(lease));
  }

  /** Returns the reply to a transaction that reads nothing. */
  private static <T> LockReply<T> done(
      OrderedTxnReply reply, LongFunction<T> result, Supplier<LockReply<T>> otherwise) {
    return switch (reply) {
      case OrderedTxnReply.Done(long revision, OrderedTxnReply.Chosen chosen) ->
          chosen.succeeded() ? new LockReply.Done<>(result.apply(revision)) : otherwise.get();
      case OrderedTxnReply.Failed(WriteReply why) -> new LockReply.Failed<>(why);
      case OrderedTxnReply.Unread _, OrderedTxnReply.Invalid _ ->
          throw new IllegalStateException("the transaction reads nothing: " + reply);
    };
  }

  @Override
  public CompletableFuture<LockReply<Queue>> show(Key name) {
    LockQueueReader reader = new LockQueueReader(store, name, scheduler);
    return reader
        .read()
        .thenApply(
            reading ->
                switch (reading) {
                  case Reading.Read _ when !watches.isInOneShard(reader.span()) ->
                      LockReply.divided();
                  case Reading.Read(Queue queue) -> new LockReply.Done<>(queue);
                  case Reading.Failed(ReadFailure why) -> failed(why);
                });
  }

  @Override
  public CompletableFuture<LockReply<Listing>> list(byte[] prefix, @Nullable Key after, int limit) {
    return new LockSearch(store, this, prefix, after, limit, scheduler.pool()).scan();
  }

  /** Returns the reply to a request whose reading failed. */
  static <T> LockReply<T> failed(ReadFailure why) {
    return new LockReply.Failed<>(
        switch (why) {
          case ReadFailure.Denied(Denial denial) -> new WriteReply.Denied(denial);
          case ReadFailure.Refused(Refusal refusal) -> new WriteReply.Refused(refusal);
          case ReadFailure.Compacted _,
              ReadFailure.NotYet _,
              ReadFailure.TimeCompacted _,
              ReadFailure.Damaged _,
              ReadFailure.FutureTime _,
              ReadFailure.AmbiguousTime _ ->
              new WriteReply.Refused(Refusal.TIMED_OUT); // compacted between two pages
        });
  }

  @Override
  public Pending<Queue> awaitChange(Key name, long seen, Duration wait) {
    return new LeaderChangeWaiter(store, watches, scheduler, name, seen, wait).begin();
  }

  @Override
  public CompletableFuture<LockReply<Contender>> proclaim(
      Key name, long lease, long token, Value value) {
    return show(name)
        .thenCompose(
            reply ->
                switch (reply) {
                  case LockReply.Done<Queue>(Queue queue) -> {
                    Contender first = queue.first();
                    yield first == null
                            || first.lease() != lease
                            || (token != ANY_TOKEN && first.token() != token)
                        ? CompletableFuture.completedFuture(new LockReply.Lost<>())
                        : proclaim(first, value);
                  }
                  case LockReply.Failed<Queue>(WriteReply why) ->
                      CompletableFuture.completedFuture(new LockReply.Failed<>(why));
                  case LockReply.Unwatched<Queue>(var why) ->
                      CompletableFuture.completedFuture(new LockReply.Unwatched<>(why));
                  default -> throw new IllegalStateException("a reading has no such reply");
                });
  }

  /** Writes the value if the contender is still there. Nobody can have overtaken it. */
  private CompletableFuture<LockReply<Contender>> proclaim(Contender first, Value value) {
    Operation write = new Operation.Write(new Write.Rewrite(first.key(), value, null));
    return store
        .txn(
            new OrderedTransaction(
                List.of(is(first.key(), first.token())), List.of(write), List.of()),
            null)
        .thenApply(
            reply ->
                done(
                    reply,
                    revision ->
                        new Contender(first.key(), first.lease(), first.token(), revision, value),
                    LockReply.Lost::new));
  }
}
