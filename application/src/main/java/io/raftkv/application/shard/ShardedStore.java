package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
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
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The store over several groups, for one caller. A request about keys of one shard is done as in a
 * store without shards. Lists and deletions of ranges go from shard to shard, and transactions over
 * several are committed in two phases.
 */
final class ShardedStore implements KeyValueStore {
  private final ShardGroups groups;
  private final Caller caller;
  private final Sender sender;
  private final Delivery delivery;

  ShardedStore(ShardGroups groups, Caller caller, TransactionCounts counts) {
    this.groups = groups;
    this.caller = caller;
    this.sender = Sender.of(caller);
    this.delivery = new Delivery(groups, sender, counts);
  }

  private static CompletableFuture<WriteReply> written(CompletableFuture<VisitReply> reply) {
    return reply.thenApply(now -> ((VisitReply.Written) now).reply());
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return written(delivery.run(new StoreCall.Put(put, id)));
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return written(delivery.run(new StoreCall.Delete(key, precondition, id)));
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return written(delivery.run(new StoreCall.SetTimeToLive(key, timeToLive, id)));
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    return written(delivery.run(new StoreCall.Batch(changes, id)));
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return delivery
        .run(new StoreCall.Run(transaction, id))
        .thenApply(reply -> ((VisitReply.Ran) reply).reply());
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    return delivery
        .run(new StoreCall.RunOrdered(transaction, id))
        .thenApply(reply -> ((VisitReply.RanOrdered) reply).reply());
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    return deletion.atOnceKeys() == 0
        ? new PartedDeletion(delivery, deletion, id).run()
        : delivery
            .run(new StoreCall.DeleteRange(deletion, id))
            .thenApply(reply -> ((VisitReply.RangeDeleted) reply).reply());
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return written(new Compactions(groups, caller).run(new StoreCall.Compact(revision)));
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return written(new Compactions(groups, caller).run(new StoreCall.LeapAhead(above)));
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return getAt(key, StoreCall.Get.NOW, consistency);
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    StoreCall.Get call = new StoreCall.Get(key, revision, consistency);
    return new Patience(groups)
        .untilFound(() -> new Lookup(groups, sender).read(groups.map().shardOf(key), call))
        .thenApply(reply -> ((VisitReply.Found) reply).reply());
  }

  /** Reads the page, and begins anew if the shards change meanwhile. */
  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    return new Patience(groups)
        .repeat(
            () -> new PartedScan(groups, sender, query).run(Part.of(query.ranges(), groups.map())),
            reply -> reply instanceof ReadFailure.Refused(Refusal why) && why == Refusal.MOVED);
  }

  @Override
  public Leases leases() {
    return groups.map().live().isEmpty()
        ? groups.first().store().forSender(sender).leases()
        : new ShardedLeases(groups, caller, KeyRanges.ALL);
  }

  @Override
  public Deadlines deadlines() {
    return groups.first().store().deadlines();
  }
}
