package io.raftkv.application.namespace;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@link Namespace}, as a store of their own. The revisions are those of their shard.
 */
final class NamespacedStore implements KeyValueStore {
  private final KeyValueStore store;
  private final Namespace namespace;
  private final NamespacedCommands commands;

  NamespacedStore(KeyValueStore store, Namespace namespace) {
    this.store = store;
    this.namespace = namespace;
    this.commands = new NamespacedCommands(namespace);
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    return switch (request) {
      case KvRequest.Get get when namespace.hasRoomFor(get.key()) ->
          request.futureOf(
              get,
              store.execute(
                  new KvRequest.Get(
                      namespace.toStore(get.key()),
                      get.revision(),
                      get.consistency(),
                      get.atMillis(),
                      get.retained())));
      case KvRequest.History history when namespace.hasRoomFor(history.key()) ->
          request.futureOf(
              history,
              store.history(
                  namespace.toStore(history.key()),
                  history.before(),
                  history.limit(),
                  history.consistency()));
      case KvRequest.Put put when namespace.hasRoomFor(put.put().key()) ->
          request.futureOf(put, store.put(commands.put(put.put()), put.id()));
      case KvRequest.Delete delete when namespace.hasRoomFor(delete.key()) ->
          request.futureOf(
              delete,
              store.delete(namespace.toStore(delete.key()), delete.precondition(), delete.id()));
      case KvRequest.SetTimeToLive set when namespace.hasRoomFor(set.key()) ->
          request.futureOf(
              set, store.setTimeToLive(namespace.toStore(set.key()), set.timeToLive(), set.id()));
      case KvRequest.Batch batch when hasRoomFor(batch.changes()) ->
          request.futureOf(batch, forward(batch));
      case KvRequest.Txn txn when hasRoomFor(txn.transaction().accesses()) ->
          request.futureOf(txn, forward(txn));
      case KvRequest.OrderedTxn txn when hasRoomFor(txn.transaction().accesses()) ->
          request.futureOf(txn, forward(txn));
      // One of the keys is too long with the root in front of it.
      case KvRequest.Get _,
          KvRequest.History _,
          KvRequest.Put _,
          KvRequest.Delete _,
          KvRequest.SetTimeToLive _,
          KvRequest.Batch _,
          KvRequest.Txn _,
          KvRequest.OrderedTxn _ ->
          CompletableFuture.completedFuture(request.refused(Refusal.TOO_LARGE));
      case KvRequest.Scan scan -> request.futureOf(scan, forward(scan));
      case KvRequest.ListChanges list -> request.futureOf(list, forward(list));
      case KvRequest.ReadRevision read -> request.futureOf(read, forward(read));
      case KvRequest.ListSizes list ->
          request.futureOf(
              list,
              store
                  .execute(list.withRanges(namespace.toStore(list.ranges())))
                  .thenApply(reply -> reply.withKeys(namespace::toCaller)));
      case KvRequest.DeleteRange delete -> request.futureOf(delete, forward(delete));
      case KvRequest.Maintenance _ -> store.execute(request);
    };
  }

  private CompletableFuture<WriteReply> forward(KvRequest.Batch batch) {
    List<Command.Change> changes = batch.changes().stream().map(commands::change).toList();
    return store.batch(changes, changes.isEmpty() ? null : batch.id());
  }

  private CompletableFuture<TxnReply> forward(KvRequest.Txn txn) {
    Transaction transaction = txn.transaction();
    return store.txn(commands.transaction(transaction), ifKeys(transaction.accesses(), txn.id()));
  }

  private CompletableFuture<OrderedTxnReply> forward(KvRequest.OrderedTxn txn) {
    OrderedTransaction transaction = txn.transaction();
    return store
        .txn(commands.transaction(transaction), ifKeys(transaction.accesses(), txn.id()))
        .thenApply(
            reply ->
                reply instanceof OrderedTxnReply.Done(long revision, var chosen)
                    ? new OrderedTxnReply.Done(revision, chosen(chosen))
                    : reply);
  }

  private CompletableFuture<PageReply> forward(KvRequest.Scan scan) {
    return store
        .scan(scan.query().withRanges(namespace.toStore(scan.query().ranges())))
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page ->
                      new PageReply.Page(
                          namespace.toCaller(page.entries()),
                          page.hasMore(),
                          page.storeRevision(),
                          page.total(),
                          page.currentRevision());
                  case ReadFailure failure -> failure;
                });
  }

  private CompletableFuture<ChangesReply> forward(KvRequest.ListChanges list) {
    return store
        .execute(list.withRanges(namespace.toStore(list.ranges())))
        .thenApply(
            reply ->
                reply instanceof ChangesReply.Rows rows
                    ? rows.map(row -> row.with(namespace.toCaller(row.key()), this::toCaller))
                    : reply);
  }

  private CompletableFuture<RevisionReply> forward(KvRequest.ReadRevision read) {
    return store
        .execute(read.withRanges(namespace.toStore(read.ranges())))
        .thenApply(reply -> reply instanceof RevisionReply.Part part ? toCaller(part) : reply);
  }

  private RevisionReply.Part toCaller(RevisionReply.Part part) {
    return new RevisionReply.Part(
        namespace.toCaller(part.before()), namespace.toCaller(part.after()), part.next());
  }

  private CompletableFuture<RangeDeletionReply> forward(KvRequest.DeleteRange delete) {
    List<KeyRange> ranges = namespace.toStore(delete.deletion().ranges());
    return store
        .deleteRange(delete.deletion().withRanges(ranges), ranges.isEmpty() ? null : delete.id())
        .thenApply(
            reply ->
                switch (reply) {
                  case RangeDeletionReply.Done(long revision, long keys, var previous, var all) ->
                      new RangeDeletionReply.Done(
                          revision, keys, namespace.toCaller(previous), all);
                  case RangeDeletionReply.Stopped stopped -> stopped;
                });
  }

  /**
   * Returns the id if the request is about some key. A request without keys changes nothing, and
   * the first group would remember it outside of the root's quota.
   */
  private @Nullable RequestId ifKeys(Stream<KeyAccess> accesses, @Nullable RequestId id) {
    return id == null || accesses.allMatch(access -> namespace.toStore(access.range()).isEmpty())
        ? null
        : id;
  }

  /** Returns whether the accesses are all about keys that the store can have. */
  private boolean hasRoomFor(Stream<KeyAccess> accesses) {
    return accesses
        .map(access -> access.range().soleKey())
        .allMatch(key -> key == null || namespace.hasRoomFor(key));
  }

  private boolean hasRoomFor(List<Command.Change> changes) {
    return changes.stream().allMatch(change -> namespace.hasRoomFor(change.key()));
  }

  private OrderedTxnReply.Chosen chosen(OrderedTxnReply.Chosen chosen) {
    return new OrderedTxnReply.Chosen(
        chosen.succeeded(), chosen.results().stream().map(this::result).toList());
  }

  private OrderedTxnReply.Result result(OrderedTxnReply.Result result) {
    return switch (result) {
      case OrderedTxnReply.Result.Read(var entries, boolean hasMore, long total) ->
          new OrderedTxnReply.Result.Read(namespace.toCaller(entries), hasMore, total);
      case OrderedTxnReply.Result.Nested(var chosen) ->
          new OrderedTxnReply.Result.Nested(chosen(chosen));
      case OrderedTxnReply.Result.Written _, OrderedTxnReply.Result.Deleted _ -> result;
    };
  }

  @Override
  public Leases leases() {
    return new NamespacedLeases(store.leases().within(namespace.below()), namespace);
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }
}
