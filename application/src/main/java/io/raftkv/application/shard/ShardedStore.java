package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.KvRequest;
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
import io.raftkv.application.visit.RequestContext;
import io.raftkv.application.visit.ShardResponse;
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
  private final LocalReplicas groups;
  private final Caller caller;
  private final RequestContext sender;
  private final WriteRouter delivery;

  ShardedStore(LocalReplicas groups, Caller caller, TransactionCounts counts) {
    this.groups = groups;
    this.caller = caller;
    this.sender = RequestContext.of(caller);
    this.delivery = new WriteRouter(groups, sender, counts);
  }

  private static CompletableFuture<WriteReply> written(CompletableFuture<ShardResponse> reply) {
    return reply.thenApply(now -> ((ShardResponse.Written) now).reply());
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return written(delivery.run(new KvRequest.Put(put, id)));
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return written(delivery.run(new KvRequest.Delete(key, precondition, id)));
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return written(delivery.run(new KvRequest.SetTimeToLive(key, timeToLive, id)));
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    return written(delivery.run(new KvRequest.Batch(changes, id)));
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return delivery
        .run(new KvRequest.Txn(transaction, id))
        .thenApply(reply -> ((ShardResponse.Ran) reply).reply());
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    return delivery
        .run(new KvRequest.OrderedTxn(transaction, id))
        .thenApply(reply -> ((ShardResponse.RanOrdered) reply).reply());
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    return deletion.atOnceKeys() == 0
        ? new MultiShardDelete(delivery, deletion, id).run()
        : delivery
            .run(new KvRequest.DeleteRange(deletion, id))
            .thenApply(reply -> ((ShardResponse.RangeDeleted) reply).reply());
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return written(new ShardedCompaction(groups, caller).run(new KvRequest.Compact(revision)));
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return written(new ShardedCompaction(groups, caller).run(new KvRequest.BumpRevision(above)));
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return getAt(key, KvRequest.Get.NOW, consistency);
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    KvRequest.Get call = new KvRequest.Get(key, revision, consistency);
    return new RetryBudget(groups)
        .untilFound(() -> new ReadRouter(groups, sender).read(groups.map().shardOf(key), call))
        .thenApply(reply -> ((ShardResponse.Found) reply).reply());
  }

  /** Reads the page, and begins anew if the shards change meanwhile. */
  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    return new RetryBudget(groups)
        .repeat(
            () ->
                new MultiShardScan(groups, sender, query)
                    .run(ShardSpan.of(query.ranges(), groups.map())),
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
