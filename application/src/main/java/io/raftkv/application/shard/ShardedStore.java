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
import io.raftkv.application.shard.Place.Outcomes;
import io.raftkv.application.visit.Sender;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyNeed;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store over several groups, for one caller. A request about keys of one shard is done as in a
 * store without shards. Lists and deletions of ranges go from shard to shard.
 */
final class ShardedStore implements KeyValueStore {
  /** The first of all keys. */
  private static final Key LEAST = Key.wrap(new byte[1]);

  private static final WriteReply SEVERAL = new WriteReply.Refused(Refusal.SEVERAL_SHARDS);

  private final ShardGroups groups;
  private final Caller caller;
  private final Sender sender;

  ShardedStore(ShardGroups groups, Caller caller) {
    this.groups = groups;
    this.caller = caller;
    this.sender = Sender.of(caller);
  }

  List<Shard> shards() {
    return Part.live(groups);
  }

  private Duration patience() {
    return groups.first().commit().deadline();
  }

  private KeyValueStore first() {
    return groups.first().store().forSender(sender);
  }

  /** Sends the request to the group that serves the keys of this one. */
  private <T> CompletableFuture<T> at(
      Key key, Function<Place, CompletableFuture<T>> request, Predicate<T> moved, T otherwise) {
    return new Search<>(
            groups.waiting(),
            () -> Part.places(Part.shardOf(key, shards()), groups),
            request,
            moved,
            otherwise,
            patience())
        .run();
  }

  /** Sends a write to the group that serves the key, and all others that it names. */
  private CompletableFuture<WriteReply> write(
      Key key,
      @Nullable RequestId id,
      List<Long> leases,
      Function<KeyValueStore, CompletableFuture<WriteReply>> write) {
    return new Delivery<>(groups, sender, key, id, leases, write, Outcomes.PLAIN).run();
  }

  private static boolean isElsewhere(ReadReply reply) {
    return reply instanceof ReadFailure.Refused(Refusal why) && why == Refusal.MOVED;
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    return write(put.key(), id, List.of(put.lease()), store -> store.put(put, id));
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    return write(key, id, List.of(), store -> store.delete(key, precondition, id));
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return write(key, id, List.of(), store -> store.setTimeToLive(key, timeToLive, id));
  }

  /** Returns a key by which the group of all these keys is found; null if there are several. */
  private @Nullable Key common(List<KeyRange> ranges) {
    if (Part.byShard(ranges, shards()).size() > 1) {
      return null;
    }
    return ranges.isEmpty() || ranges.getFirst().from() == null ? LEAST : ranges.getFirst().from();
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    Key key = common(changes.stream().map(change -> KeyRange.of(change.key())).toList());
    return key == null
        ? CompletableFuture.completedFuture(SEVERAL)
        : write(key, id, leases(changes), store -> store.batch(changes, id));
  }

  private static List<Long> leases(List<Command.Change> changes) {
    return changes.stream()
        .map(change -> change instanceof Command.Put put ? put.lease() : Command.NO_LEASE)
        .toList();
  }

  private static List<KeyRange> ranges(Stream<KeyNeed> needs) {
    return needs.map(KeyNeed::range).toList();
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    Key key = common(ranges(transaction.needs()));
    if (key == null) {
      return CompletableFuture.completedFuture(new TxnReply.Failed(SEVERAL));
    }
    Command.Txn command = transaction.command();
    List<Command.Change> changes =
        Stream.concat(command.then().stream(), command.otherwise().stream()).toList();
    return new Delivery<>(
            groups,
            sender,
            key,
            id,
            leases(changes),
            store -> store.txn(transaction, id),
            new Outcomes<TxnReply>() {
              @Override
              public TxnReply failed(WriteReply why) {
                return new TxnReply.Failed(why);
              }

              @Override
              public @Nullable WriteReply failure(TxnReply reply) {
                return reply instanceof TxnReply.Failed(WriteReply why) ? why : null;
              }
            })
        .run();
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    Key key = common(ranges(transaction.needs()));
    if (key == null) {
      return CompletableFuture.completedFuture(new OrderedTxnReply.Failed(SEVERAL));
    }
    return new Delivery<>(
            groups,
            sender,
            key,
            id,
            transaction.leases().toList(),
            store -> store.txn(transaction, id),
            new Outcomes<OrderedTxnReply>() {
              @Override
              public OrderedTxnReply failed(WriteReply why) {
                return new OrderedTxnReply.Failed(why);
              }

              @Override
              public @Nullable WriteReply failure(OrderedTxnReply reply) {
                return reply instanceof OrderedTxnReply.Failed(WriteReply why) ? why : null;
              }
            })
        .run();
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    List<Part> parts = Part.byShard(deletion.ranges(), shards());
    return deletion.atOnceKeys() > 0 && parts.size() > 1
        ? CompletableFuture.completedFuture(new RangeDeletionReply.Stopped(0, SEVERAL))
        : new PartedDeletion(groups, sender, deletion, id, patience()).run();
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return everywhere(store -> store.compact(revision));
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return everywhere(store -> store.leapAhead(above));
  }

  /**
   * Drops history in all groups, as far as they have come. The reply is that of the first group, or
   * that of a shard if only a shard had such history.
   */
  private CompletableFuture<WriteReply> everywhere(
      Function<KeyValueStore, CompletableFuture<WriteReply>> change) {
    CompletableFuture<WriteReply> reply = change.apply(first());
    for (Shard shard : shards()) {
      reply =
          reply.thenCombine(
              Part.own(shard, groups).write(sender, List.of(), change, Outcomes.PLAIN),
              (first, other) -> isCompacted(first) ? first : other);
    }
    return reply;
  }

  private static boolean isCompacted(WriteReply reply) {
    return reply instanceof WriteReply.Applied(Outcome.Compacted _);
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    return read(key, store -> store.get(key, consistency), consistency);
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    return read(key, store -> store.getAt(key, revision, consistency), consistency);
  }

  private CompletableFuture<ReadReply> read(
      Key key,
      Function<KeyValueStore, CompletableFuture<ReadReply>> read,
      ReadConsistency consistency) {
    return at(
        key,
        place -> place.read(sender, consistency, read),
        ShardedStore::isElsewhere,
        new ReadFailure.Refused(Refusal.MOVED));
  }

  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    return scan(query, System.nanoTime() + patience().toNanos());
  }

  /** Reads the page, and begins anew if the shards change meanwhile. */
  private CompletableFuture<PageReply> scan(PageQuery query, long endNanos) {
    return new PartedScan(groups, sender, query, patience())
        .run(Part.of(query.ranges(), shards()))
        .thenCompose(
            reply ->
                reply instanceof ReadFailure.Refused(Refusal why)
                        && why == Refusal.MOVED
                        && System.nanoTime() - endNanos < 0
                    ? scan(query, endNanos)
                    : CompletableFuture.completedFuture(reply));
  }

  @Override
  public Leases leases() {
    return shards().isEmpty() ? first().leases() : new ShardedLeases(groups, caller, KeyRanges.ALL);
  }

  @Override
  public Deadlines deadlines() {
    return groups.first().store().deadlines();
  }
}
