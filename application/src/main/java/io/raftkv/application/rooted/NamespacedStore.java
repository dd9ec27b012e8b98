package io.raftkv.application.rooted;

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
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys below a root, as a store of their own. The revisions are those of their shard. */
final class NamespacedStore implements KeyValueStore {
  private static final WriteReply TOO_LONG = new WriteReply.Refused(Refusal.TOO_LARGE);

  private final KeyValueStore store;
  private final Namespace root;
  private final NamespacedCommands commands;

  NamespacedStore(KeyValueStore store, Namespace root) {
    this.store = store;
    this.root = root;
    this.commands = new NamespacedCommands(root);
  }

  private CompletableFuture<WriteReply> write(
      Key key, Supplier<CompletableFuture<WriteReply>> request) {
    return root.hasRoomFor(key) ? request.get() : CompletableFuture.completedFuture(TOO_LONG);
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return write(put.key(), () -> store.put(commands.put(put), id));
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return write(key, () -> store.delete(root.toStore(key), precondition, id));
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    return changes.stream().allMatch(change -> root.hasRoomFor(change.key()))
        ? store.batch(
            changes.stream().map(commands::change).toList(), changes.isEmpty() ? null : id)
        : CompletableFuture.completedFuture(TOO_LONG);
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    List<KeyRange> ranges = root.toStore(deletion.ranges());
    return store
        .deleteRange(deletion.withRanges(ranges), ranges.isEmpty() ? null : id)
        .thenApply(
            reply ->
                switch (reply) {
                  case RangeDeletionReply.Done(long revision, long keys, var previous, var all) ->
                      new RangeDeletionReply.Done(revision, keys, root.toCaller(previous), all);
                  case RangeDeletionReply.Stopped stopped -> stopped;
                });
  }

  /**
   * Returns the id if the request is about some key. A request without keys changes nothing, and
   * the first group would remember it outside of the root's quota.
   */
  private @Nullable RequestId ifKeys(Stream<KeyAccess> needs, @Nullable RequestId id) {
    return id == null || needs.allMatch(need -> root.toStore(need.range()).isEmpty()) ? null : id;
  }

  /** Returns whether the needs are all about keys that the store can have. */
  private boolean hasRoomFor(Stream<KeyAccess> needs) {
    return needs
        .map(need -> need.range().soleKey())
        .allMatch(key -> key == null || root.hasRoomFor(key));
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return hasRoomFor(transaction.needs())
        ? store.txn(commands.transaction(transaction), ifKeys(transaction.needs(), id))
        : CompletableFuture.completedFuture(new TxnReply.Failed(TOO_LONG));
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    return hasRoomFor(transaction.needs())
        ? store
            .txn(commands.transaction(transaction), ifKeys(transaction.needs(), id))
            .thenApply(
                reply ->
                    reply instanceof OrderedTxnReply.Done(long revision, var chosen)
                        ? new OrderedTxnReply.Done(revision, chosen(chosen))
                        : reply)
        : CompletableFuture.completedFuture(new OrderedTxnReply.Failed(TOO_LONG));
  }

  private OrderedTxnReply.Chosen chosen(OrderedTxnReply.Chosen chosen) {
    return new OrderedTxnReply.Chosen(
        chosen.succeeded(), chosen.results().stream().map(this::result).toList());
  }

  private OrderedTxnReply.Result result(OrderedTxnReply.Result result) {
    return switch (result) {
      case OrderedTxnReply.Result.Read(var entries, boolean hasMore, long total) ->
          new OrderedTxnReply.Result.Read(root.toCaller(entries), hasMore, total);
      case OrderedTxnReply.Result.Nested(var chosen) ->
          new OrderedTxnReply.Result.Nested(chosen(chosen));
      case OrderedTxnReply.Result.Written _, OrderedTxnReply.Result.Deleted _ -> result;
    };
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return store.compact(revision);
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return store.leapAhead(above);
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return write(key, () -> store.setTimeToLive(root.toStore(key), timeToLive, id));
  }

  private CompletableFuture<ReadReply> read(
      Key key, Supplier<CompletableFuture<ReadReply>> request) {
    return root.hasRoomFor(key)
        ? request.get()
        : CompletableFuture.completedFuture(new ReadFailure.Refused(Refusal.TOO_LARGE));
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return read(key, () -> store.get(root.toStore(key), consistency));
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    return read(key, () -> store.getAt(root.toStore(key), revision, consistency));
  }

  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    List<KeyRange> ranges = root.toStore(query.ranges());
    return store
        .scan(query.withRanges(ranges))
        .thenApply(
            reply ->
                switch (reply) {
                  case PageReply.Page page ->
                      new PageReply.Page(
                          root.toCaller(page.entries()),
                          page.hasMore(),
                          page.storeRevision(),
                          page.total(),
                          page.currentRevision());
                  case ReadFailure failure -> failure;
                });
  }

  @Override
  public Leases leases() {
    return new NamespacedLeases(store.leases().within(root.below()), root);
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }
}
