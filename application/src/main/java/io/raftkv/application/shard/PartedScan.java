package io.raftkv.application.shard;

import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The reading of one page from several shards, in the order of the keys. The keys of each shard are
 * read at one revision of that shard.
 */
final class PartedScan {
  private final ShardGroups groups;
  private final Sender sender;
  private final PageQuery query;

  private final List<KeyEntry> entries = new ArrayList<>();
  private long bytes;
  private long total;
  private boolean hasMore;
  private long readAt;
  private long current;

  PartedScan(ShardGroups groups, Sender sender, PageQuery query) {
    this.groups = groups;
    this.sender = sender;
    this.query = query;
  }

  CompletableFuture<PageReply> run(List<Part> parts) {
    return next(query.reverse() ? parts.reversed() : parts);
  }

  private CompletableFuture<PageReply> next(List<Part> parts) {
    if (parts.isEmpty() || (hasMore && !query.counts())) {
      return CompletableFuture.completedFuture(
          new PageReply.Page(entries, hasMore, readAt, total, current));
    }
    return read(parts.getFirst())
        .thenCompose(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> {
                    add(page);
                    yield next(parts.subList(1, parts.size()));
                  }
                  case ReadFailure failure -> CompletableFuture.completedFuture(failure);
                });
  }

  private void add(PageReply.Page page) {
    total += page.total();
    current = page.currentRevision();
    boolean isFull = hasMore || entries.size() == query.limit() || bytes >= query.valueBytes();
    if (isFull && !entries.isEmpty()) {
      hasMore |= !page.entries().isEmpty();
      return;
    }
    if (!page.entries().isEmpty() || entries.isEmpty()) {
      readAt = page.storeRevision();
    }
    entries.addAll(page.entries());
    page.entries().forEach(entry -> bytes += entry.versioned().value().size());
    hasMore = page.hasMore();
  }

  private CompletableFuture<PageReply> read(Part part) {
    PageQuery here =
        new PageQuery(
            part.ranges(),
            revisionOf(part),
            query.reverse(),
            Math.max(1, query.limit() - entries.size()),
            Math.max(0, query.valueBytes() - bytes),
            query.consistency(),
            query.counts());
    return new Lookup(groups, sender)
        .read(part.shard(), new StoreCall.Scan(here))
        .thenApply(reply -> ((VisitReply.Listed) reply).reply());
  }

  /**
   * Returns the revision at which to read the part. The query's revision comes from the page before
   * this one, and counts only in the shard where that page ended.
   */
  private long revisionOf(Part part) {
    List<KeyRange> ranges = query.ranges();
    if (query.revision() == 0 || ranges.isEmpty()) {
      return 0;
    }
    KeyRange end = query.reverse() ? ranges.getLast() : ranges.getFirst();
    Key last = query.reverse() ? end.to() : end.from();
    boolean follows = query.reverse() ? !end.toInclusive() : !end.fromInclusive();
    ShardMap shards = groups.map();
    @Nullable Shard there = last == null || !follows ? firstShard(shards) : shards.shardOf(last);
    @Nullable Shard here = part.shard();
    boolean same = there == null ? here == null : here != null && here.id() == there.id();
    return same ? query.revision() : 0;
  }

  private @Nullable Shard firstShard(ShardMap shards) {
    List<Part> parts = Part.of(query.ranges(), shards);
    return (query.reverse() ? parts.getLast() : parts.getFirst()).shard();
  }
}
