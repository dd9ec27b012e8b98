package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * A range read that fills one page from several shards, in the order of the keys. The keys of each
 * shard are read at one revision of that shard.
 */
final class MultiShardScan {
  private final LocalReplicas groups;
  private final BiFunction<ShardSpan, PageQuery, CompletableFuture<PageReply>> reader;
  private final PageQuery query;

  private final List<KeyEntry> entries = new ArrayList<>();
  private final Map<Long, Long> revisions = new HashMap<>(); // at which the groups are read
  private long bytes;
  private long total;
  private boolean hasMore;
  private long readAt;
  private long current;

  MultiShardScan(
      LocalReplicas groups,
      PageQuery query,
      BiFunction<ShardSpan, PageQuery, CompletableFuture<PageReply>> reader) {
    this.groups = groups;
    this.reader = reader;
    this.query = query;
  }

  CompletableFuture<PageReply> run(List<ShardSpan> spans) {
    // The query's revision counts only in the shard where the page begins.
    revisions.put(firstGroup(spans), query.revision());
    return next(query.reverse() ? spans.reversed() : spans);
  }

  private CompletableFuture<PageReply> next(List<ShardSpan> spans) {
    if (spans.isEmpty() || (hasMore && !query.counts())) {
      return CompletableFuture.completedFuture(
          new PageReply.Page(entries, hasMore, revisionOfNextPage(), total, current));
    }
    return read(spans.getFirst())
        .thenCompose(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> {
                    revisions.put(spans.getFirst().group(), page.storeRevision());
                    add(page);
                    yield next(spans.subList(1, spans.size()));
                  }
                  case ReadFailure.Compacted _ when query.revision() == 0 ->
                      CompletableFuture.completedFuture(new ReadFailure.Refused(Refusal.MOVED));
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

  private CompletableFuture<PageReply> read(ShardSpan span) {
    PageQuery here =
        new PageQuery(
            span.ranges(),
            revisions.getOrDefault(span.group(), 0L),
            query.reverse(),
            query.limit() == Integer.MAX_VALUE
                ? query.limit()
                : Math.max(1, query.limit() - entries.size()),
            Math.max(0, query.valueBytes() - bytes),
            query.consistency(),
            query.counts());
    return reader.apply(span, here.at(query.atMillis()).withRetained(query.retained()));
  }

  /** Returns the revision of the shard in which the next page begins. */
  private long revisionOfNextPage() {
    if (!hasMore || revisions.size() == 1) {
      return readAt;
    }
    List<KeyRange> rest = query.rangesAfter(entries.getLast().key());
    return revisions.getOrDefault(firstGroup(ShardSpan.of(rest, groups.map())), readAt);
  }

  private long firstGroup(List<ShardSpan> spans) {
    return (query.reverse() ? spans.getLast() : spans.getFirst()).group();
  }
}
