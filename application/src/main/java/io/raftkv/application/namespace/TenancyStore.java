package io.raftkv.application.namespace;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The store without its history from before a {@link Tenancy}. Keys still have their root prefix.
 *
 * <p>Where the root had no keys at the start, its past is empty. Where it had keys, an empty past
 * would be false, and a revert to it would delete them. There the past looks compacted.
 *
 * @param shards returns the shard map by which the store routes requests now
 */
public record TenancyStore(KeyValueStore store, Tenancy tenancy, Supplier<ShardMap> shards)
    implements KeyValueStore {
  private static final WriteReply REUSED = new WriteReply.Applied(new Outcome.RequestIdReused());

  /**
   * The switch must have no default, so that a new kind of read does not compile without a rule.
   */
  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    return switch (request) {
      case KvRequest.Get get -> request.futureOf(get, read(get));
      case KvRequest.Scan scan -> request.futureOf(scan, read(scan.query()));
      case KvRequest.History history -> request.futureOf(history, read(history));
      case KvRequest.ListChanges list ->
          request.futureOf(list, store.execute(list).thenApply(this::ownChanges));
      case KvRequest.ReadRevision read ->
          request.futureOf(
              read,
              store
                  .execute(read)
                  .thenApply(
                      reply ->
                          reply instanceof RevisionReply.Part part
                              ? ownEntries(part, read.revision())
                              : reply));
      case KvRequest.ListSizes list ->
          request.futureOf(list, store.execute(list).thenApply(this::ownSizes));
      case KvRequest.Txn txn when txn.id() != null -> request.futureOf(txn, write(txn));
      case KvRequest.OrderedTxn txn when txn.id() != null -> request.futureOf(txn, write(txn));
      case KvRequest.Write<R> write -> store.execute(write);
    };
  }

  private boolean isOwn(Key key, long revision) {
    return tenancy.startAfter(key, revision) == null;
  }

  private CompletableFuture<ReadReply> read(KvRequest.Get get) {
    CompletableFuture<ReadReply> reply = store.execute(get);
    if (get.revision() == KvRequest.Get.NOW) {
      return reply;
    }
    PageQuery query =
        new PageQuery(
            List.of(KeyRange.of(get.key())),
            get.revision(),
            false,
            1,
            0,
            get.consistency(),
            false,
            get.atMillis());
    return reply.thenCompose(
        read ->
            switch (read) {
              case ReadFailure _ -> reply;
              case ReadReply.Found(_, long now) ->
                  unlessEarlier(query, read, new ReadReply.NotFound(now), get::failed);
              case ReadReply.NotFound _ -> unlessEarlier(query, read, read, get::failed);
            });
  }

  private CompletableFuture<PageReply> read(PageQuery query) {
    CompletableFuture<PageReply> reply = store.scan(query);
    return query.revision() == 0
        ? reply
        : reply.thenCompose(
            read ->
                read instanceof PageReply.Page(_, _, long revision, _, long now)
                    ? unlessEarlier(
                        query,
                        read,
                        new PageReply.Page(List.of(), false, revision, 0, now),
                        why -> why)
                    : reply);
  }

  /** Returns the reply to a read of the past, unless it shows a state before the tenancy. */
  private <R> CompletableFuture<R> unlessEarlier(
      PageQuery query, R reply, R empty, Function<ReadFailure, R> failed) {
    boolean isEmpty =
        tenancy.startsOf(KeyRanges.of(query.ranges())).stream().allMatch(Tenancy.Start::isEmpty);
    CompletableFuture<R> result = CompletableFuture.completedFuture(reply);
    for (Part part : partsInThePast(query)) {
      long oldest = part.start().revision();
      ReadFailure compacted =
          query.atMillis() == 0
              ? new ReadFailure.Compacted(oldest)
              : new ReadFailure.TimeCompacted(tenancy.sinceMillis(), oldest);
      R earlier = isEmpty ? empty : failed.apply(compacted);
      result =
          query.atMillis() == 0
              ? result.thenApply(known -> query.revision() < oldest ? earlier : known)
              : result.thenCombine(
                  store.scan(part.firstKeyAtTimeOf(query)),
                  (known, probe) ->
                      switch (probe) {
                        case PageReply.Page page -> page.storeRevision() < oldest ? earlier : known;
                        case ReadFailure why -> failed.apply(why);
                      });
    }
    return result;
  }

  /** The keys of a query that have one start, and are in one group now. */
  private record Part(Tenancy.Start start, long group, List<KeyRange> ranges) {
    /** Returns a small scan, whose reply names the revision that the group had at that time. */
    PageQuery firstKeyAtTimeOf(PageQuery query) {
      return new PageQuery(ranges, 0, false, 1, 0, query.consistency()).at(query.atMillis());
    }
  }

  /** A time counts in all groups, and a revision only in the group where the page begins. */
  private List<Part> partsInThePast(PageQuery query) {
    KeyRanges wanted = KeyRanges.of(query.ranges());
    ShardMap map = shards.get();
    List<Part> parts = new ArrayList<>();
    for (Tenancy.Start start : tenancy.startsOf(wanted)) {
      for (KeyRange range : map.divide(start.range())) {
        List<KeyRange> ranges = wanted.intersect(range);
        if (!ranges.isEmpty()) {
          long group = map.touching(range).stream().mapToLong(Shard::id).findAny().orElse(0);
          parts.add(new Part(start, group, ranges));
        }
      }
    }
    if (query.atMillis() == 0 && !parts.isEmpty()) {
      long first = (query.reverse() ? parts.getLast() : parts.getFirst()).group();
      parts.removeIf(part -> part.group() != first);
    }
    return parts;
  }

  /** Reads one event more than the limit, to find out whether the next one is the tenancy's own. */
  private CompletableFuture<HistoryReply> read(KvRequest.History request) {
    int more = Math.max(request.limit(), request.limit() + 1);
    return store
        .history(request.key(), request.before(), more, request.consistency())
        .thenApply(
            reply -> reply instanceof HistoryReply.Events all ? ownEvents(all, request) : reply);
  }

  private HistoryReply ownEvents(HistoryReply.Events all, KvRequest.History request) {
    List<HistoryReply.Event> own = new ArrayList<>();
    boolean hasMore = all.hasMore();
    for (HistoryReply.Event event : all.events()) {
      Tenancy.Start start = tenancy.startAfter(request.key(), event.revision());
      if (start == null) {
        own.add(event);
        continue;
      }
      // The last earlier event has made the value that the tenancy began with.
      if (!start.isEmpty() && event.version() > 0 && request.before() > start.revision()) {
        own.add(withoutAuthor(event));
      }
      hasMore = false;
      break;
    }
    Tenancy.Start start = tenancy.startAfter(request.key(), all.oldestRevision());
    return new HistoryReply.Events(
        own.subList(0, Math.min(own.size(), request.limit())),
        hasMore || own.size() > request.limit(),
        start == null || start.isEmpty() ? all.oldestRevision() : start.revision(),
        all.storeRevision());
  }

  private static HistoryReply.Event withoutAuthor(HistoryReply.Event of) {
    return new HistoryReply.Event(
        of.revision(),
        of.atMillis(),
        of.kind(),
        of.version(),
        of.size(),
        of.value(),
        null,
        null,
        null);
  }

  private ChangesReply ownChanges(ChangesReply reply) {
    return reply instanceof ChangesReply.Rows(var rows, var next, long droppedMillis)
        ? new ChangesReply.Rows(
            rows.stream()
                .filter(row -> isOwn(row.key(), row.position().revision()))
                .map(
                    row -> row.with(row.key(), part -> ownEntries(part, row.position().revision())))
                .toList(),
            next,
            droppedMillis)
        : reply;
  }

  private RevisionReply.Part ownEntries(RevisionReply.Part part, long revision) {
    Predicate<KeyEntry> isOwn = entry -> isOwn(entry.key(), revision);
    return new RevisionReply.Part(
        part.before().stream().filter(isOwn).toList(),
        part.after().stream().filter(isOwn).toList(),
        part.next());
  }

  private SizesReply ownSizes(SizesReply reply) {
    return reply instanceof SizesReply.Past(var sizes, var next, var gap)
        ? new SizesReply.Past(
            sizes.stream().filter(size -> isOwn(size.key(), size.replacedAt())).toList(), next, gap)
        : reply;
  }

  private CompletableFuture<TxnReply> write(KvRequest.Txn txn) {
    return store
        .execute(txn)
        .thenApply(
            reply ->
                reply instanceof TxnReply.Done done
                        && isRemembered(done.revision(), txn.transaction().accesses())
                    ? txn.failed(REUSED)
                    : reply);
  }

  private CompletableFuture<OrderedTxnReply> write(KvRequest.OrderedTxn txn) {
    return store
        .execute(txn)
        .thenApply(
            reply ->
                reply instanceof OrderedTxnReply.Done done
                        && isRemembered(done.revision(), txn.transaction().accesses())
                    ? txn.failed(REUSED)
                    : reply);
  }

  /**
   * Returns whether a transaction got the outcome of one that its user sent before the tenancy. Its
   * reads would then show the keys of that time.
   */
  private boolean isRemembered(long revision, Stream<KeyAccess> accesses) {
    List<Tenancy.Start> starts =
        tenancy.startsOf(KeyRanges.of(accesses.map(KeyAccess::range).toList()));
    return !starts.isEmpty() && starts.stream().allMatch(start -> revision < start.revision());
  }

  @Override
  public Leases leases() {
    return store.leases();
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }
}
