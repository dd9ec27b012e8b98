package io.raftkv.application.shard;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.Leases;
import io.raftkv.application.api.OrderedTransaction;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Transaction;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The store of one group that only other nodes have, for one sender.
 *
 * @param onlyRecalls whether to answer only what the group has applied before
 */
record DistantStore(DistantGroups groups, Shard shard, Sender sender, boolean onlyRecalls)
    implements KeyValueStore {
  private static final WriteReply MOVED = new WriteReply.Refused(Refusal.MOVED);

  /** Sends a write. It can be sent again if it has an id. */
  private CompletableFuture<VisitReply> write(StoreCall.Write call, @Nullable RequestId id) {
    return groups
        .ask(
            shard,
            onlyRecalls ? new Visit.Recall(sender, call) : new Visit.Request(sender, call),
            onlyRecalls || id != null)
        .thenApply(
            reply ->
                switch (reply) {
                  case VisitReply.Absent _ -> call.failed(MOVED);
                  case VisitReply.Lost(boolean mayBeDone, String reason) ->
                      call.failed(
                          mayBeDone
                              ? new WriteReply.Unknown(reason)
                              : new WriteReply.Refused(Refusal.NO_LEADER));
                  default -> reply;
                });
  }

  private CompletableFuture<WriteReply> plain(StoreCall.Write call, @Nullable RequestId id) {
    return write(call, id)
        .thenApply(reply -> reply instanceof VisitReply.Written(var written) ? written : odd());
  }

  private static WriteReply odd() {
    return new WriteReply.Unknown("another node gave an unexpected answer");
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return plain(new StoreCall.Put(put, id), id);
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return plain(new StoreCall.Delete(key, precondition, id), id);
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    return plain(new StoreCall.Batch(changes, id), id);
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return plain(new StoreCall.SetTimeToLive(key, timeToLive, id), id);
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return plain(new StoreCall.Compact(revision), null);
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return plain(new StoreCall.LeapAhead(above), null);
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return write(new StoreCall.Run(transaction, id), id)
        .thenApply(
            reply -> reply instanceof VisitReply.Ran(var ran) ? ran : new TxnReply.Failed(odd()));
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    return write(new StoreCall.RunOrdered(transaction, id), id)
        .thenApply(
            reply ->
                reply instanceof VisitReply.RanOrdered(var ran)
                    ? ran
                    : new OrderedTxnReply.Failed(odd()));
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    return write(new StoreCall.DeleteRange(deletion, id), id)
        .thenApply(
            reply ->
                reply instanceof VisitReply.RangeDeleted(var deleted)
                    ? deleted
                    : new RangeDeletionReply.Stopped(0, odd()));
  }

  /** Sends a read. The reply comes once this node knows what the group knew about its users. */
  private <T> CompletableFuture<T> read(
      StoreCall.Read call, Function<VisitReply, @Nullable T> found, Function<Refusal, T> refused) {
    return groups
        .ask(shard, new Visit.Request(sender, call), true)
        .thenCompose(
            reply -> {
              T known = found.apply(reply);
              if (known == null) {
                return CompletableFuture.completedFuture(
                    refused.apply(
                        reply instanceof VisitReply.Absent ? Refusal.MOVED : Refusal.NO_LEADER));
              }
              return call.consistency() == ReadConsistency.STALE
                  ? CompletableFuture.completedFuture(known)
                  : groups.obeying(reply, known);
            });
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return getAt(key, 0, consistency);
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    return read(
        new StoreCall.Get(key, revision, consistency),
        reply -> reply instanceof VisitReply.Found(ReadReply found, long _) ? found : null,
        ReadFailure.Refused::new);
  }

  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    return read(
        new StoreCall.Scan(query),
        reply -> reply instanceof VisitReply.Listed(PageReply page, long _) ? page : null,
        ReadFailure.Refused::new);
  }

  @Override
  public Leases leases() {
    throw new UnsupportedOperationException("the first group has all leases");
  }

  @Override
  public Deadlines deadlines() {
    throw new UnsupportedOperationException("times to live begin at the node that a client asks");
  }
}
