package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.Arrival;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Continues one caller's reads of the past in the groups that had the keys before a split or merge.
 *
 * @param group the group that is asked first
 */
record PastRouter(LocalReplicas groups, RequestContext context, Reader group) {
  /** The reads of one group. */
  interface Reader {
    <R> CompletableFuture<R> read(KvRequest.Read<R> request);
  }

  /** Begins at the group that serves the keys of a shard now; null stands for the first group. */
  static PastRouter of(LocalReplicas groups, RequestContext context, @Nullable Shard shard) {
    return new PastRouter(groups, context, new Owner(new ReadRouter(groups, context), shard));
  }

  private record Owner(ReadRouter router, @Nullable Shard shard) implements Reader {
    @Override
    public <R> CompletableFuture<R> read(KvRequest.Read<R> request) {
      return router.read(shard, request);
    }
  }

  /** The group that has released keys. The reply is {@code MOVED} if no group remembers that. */
  private record Source(LocalReplicas groups, RequestContext context, RangeTransfer transfer)
      implements Reader {
    @Override
    public <R> CompletableFuture<R> read(KvRequest.Read<R> request) {
      Shard shard = groups.map().find(transfer.shard());
      long likely = transfer.back() || shard == null ? transfer.shard() : shard.partner();
      CompletableFuture<R> first = ask(likely, request);
      return first.thenCompose(
          reply ->
              transfer.back() || request.refusal(reply) != Refusal.MOVED
                  ? first
                  : search(likely, request));
    }

    /** Asks all older groups, since the map forgets the source of a split once a merge begins. */
    private <R> CompletableFuture<R> search(long asked, KvRequest.Read<R> request) {
      CompletableFuture<R> found = new CompletableFuture<>();
      CompletableFuture<R> all = CompletableFuture.completedFuture(request.refused(Refusal.MOVED));
      for (long id :
          Stream.concat(Stream.of(0L), groups.map().all().stream().map(Shard::id)).toList()) {
        if (id < transfer.shard() && id != asked) {
          CompletableFuture<R> one =
              ask(id, request)
                  .thenApply(
                      reply -> {
                        if (request.refusal(reply) == null) {
                          found.complete(reply);
                        }
                        return reply;
                      });
          all =
              all.thenCombine(
                  one, (known, next) -> request.refusal(known) == Refusal.MOVED ? next : known);
        }
      }
      return found.applyToEither(all, found::getNow);
    }

    private <R> CompletableFuture<R> ask(long id, KvRequest.Read<R> request) {
      R unknown = request.refused(Refusal.MOVED);
      return id != 0 && groups.map().find(id) == null
          ? CompletableFuture.completedFuture(unknown)
          : ShardLocator.byId(id, groups)
              .read(context, request)
              .thenApply(ShardHandle.ReadResult::reply)
              .thenApply(reply -> reply instanceof ReadFailure.NotYet ? unknown : reply);
    }
  }

  private PastRouter before(Arrival arrival) {
    return new PastRouter(
        groups, context, new Source(groups, context.withBefore(arrival), arrival.transfer()));
  }

  /** Reads a key. Its revisions ascend from group to group, so each of them has one meaning. */
  CompletableFuture<ReadReply> get(KvRequest.Get get) {
    CompletableFuture<ReadReply> own = group.read(get);
    return get.revision() == KvRequest.Get.NOW
        ? own
        : own.thenCompose(
            reply -> {
              Arrival arrival = arrivalIn(reply);
              return arrival == null
                  ? own
                  : before(arrival).get(get).thenApply(older -> better(older, reply));
            });
  }

  /** Reads a page. At a revision, all its keys must have come from one group. */
  CompletableFuture<PageReply> scan(PageQuery query) {
    CompletableFuture<PageReply> own = group.read(new KvRequest.Scan(query));
    return own.thenCompose(
        reply -> {
          Arrival arrival = arrivalIn(reply);
          if (arrival == null || (query.atMillis() == 0 && isAmbiguous(query, arrival))) {
            return own;
          }
          List<ShardSpan> parts = partsOf(query.ranges(), arrival.range());
          return parts.size() == 1
              ? before(arrival).scan(query).thenApply(older -> better(older, reply))
              : new MultiShardScan(groups, query, (_, part) -> scan(part)).run(parts);
        });
  }

  /** Returns whether either of two merged groups may have counted the revision of a list. */
  private static boolean isAmbiguous(PageQuery query, Arrival arrival) {
    return arrival.transfer().back()
        && (query.ranges().size() > 1 || query.ranges().getFirst().soleKey() == null);
  }

  /** Divides the ranges into those below the arrived keys, those among them, and those above. */
  private static List<ShardSpan> partsOf(List<KeyRange> ranges, KeyRange arrived) {
    KeyRanges keys = KeyRanges.of(ranges);
    return Stream.concat(Stream.of(arrived), KeyRanges.ALL.without(arrived).parts().stream())
        .sorted(
            Comparator.comparing(KeyRange::from, Comparator.nullsFirst(Comparator.naturalOrder())))
        .map(keys::intersect)
        .filter(part -> !part.isEmpty())
        .map(part -> new ShardSpan(null, part))
        .toList();
  }

  CompletableFuture<HistoryReply> history(KvRequest.History request) {
    return group
        .read(request)
        .thenCompose(
            reply ->
                reply instanceof HistoryReply.Events own && own.arrival() != null
                    ? withOlder(own, own.arrival(), request)
                    : CompletableFuture.completedFuture(reply));
  }

  private CompletableFuture<HistoryReply> withOlder(
      HistoryReply.Events own, Arrival arrival, KvRequest.History request) {
    // The version that has arrived is left to the group that knows its time and author.
    List<HistoryReply.Event> since =
        own.events().stream().filter(event -> event.revision() > own.oldestRevision()).toList();
    int room = request.limit() - since.size();
    return before(arrival)
        .history(
            new KvRequest.History(request.key(), request.before(), room, request.consistency()))
        .thenApply(
            reply ->
                reply instanceof HistoryReply.Events older
                        && older.oldestRevision() < own.oldestRevision()
                    ? new HistoryReply.Events(
                        Stream.concat(since.stream(), older.events().stream()).toList(),
                        older.hasMore() || (room == 0 && own.hasMore()),
                        older.oldestRevision(),
                        own.storeRevision())
                    : better(reply, own));
  }

  private static @Nullable Arrival arrivalIn(KvReply reply) {
    return switch (reply) {
      case ReadFailure.Compacted gone -> gone.arrival();
      case ReadFailure.TimeCompacted gone -> gone.arrival();
      default -> null;
    };
  }

  /** Returns the former group's reply, unless that group has nothing older than the later one. */
  private static <R extends KvReply> R better(R older, R own) {
    return floorIn(older) < floorIn(own) ? older : own;
  }

  private static long floorIn(KvReply reply) {
    return switch (reply) {
      case ReadFailure.Compacted gone -> gone.oldestRevision();
      case ReadFailure.TimeCompacted gone -> gone.oldestRevision();
      case HistoryReply.Events events -> events.oldestRevision();
      case ReadFailure.Refused(Refusal why) when why == Refusal.MOVED -> Long.MAX_VALUE;
      default -> 0;
    };
  }
}
