package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply.Page;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A scan that must be whole, joined from pages at one revision. The store ends a page early if its
 * keys come from another node, because their values are copies.
 *
 * @param keepsValues whether the caller needs the values
 * @param roomBytes returns the memory that the pages may take while one more is read
 */
record JoinedPages(
    Function<PageQuery, CompletableFuture<Page>> scan,
    boolean keepsValues,
    LongSupplier roomBytes) {

  /** Returns the keys. They have {@code hasMore} if they exceed the query or the memory. */
  CompletableFuture<Page> run(PageQuery query) {
    return scan.apply(query)
        .thenCompose(
            first ->
                first.hasMore()
                    ? add(query, first, first.currentRevision(), new ArrayList<>())
                    : CompletableFuture.completedFuture(first));
  }

  private CompletableFuture<Page> add(
      PageQuery query, Page page, long revision, List<KeyEntry> all) {
    page.entries().forEach(entry -> all.add(keepsValues ? entry : withoutValue(entry)));
    long valueBytes = all.stream().mapToLong(entry -> entry.versioned().value().size()).sum();
    long otherBytes = ResponseBudget.bytesOf(all, false);
    if (!page.hasMore()
        || all.size() >= query.limit()
        || valueBytes >= query.valueBytes()
        || valueBytes + otherBytes > roomBytes.getAsLong()) {
      return CompletableFuture.completedFuture(
          new Page(all, page.hasMore(), page.storeRevision(), 0, revision));
    }
    PageQuery rest =
        new PageQuery(
            query.rangesAfter(all.getLast().key()),
            page.storeRevision(),
            query.reverse(),
            query.limit() - all.size(),
            query.valueBytes() - valueBytes,
            query.consistency());
    return scan.apply(rest).thenCompose(next -> add(query, next, revision, all));
  }

  private static KeyEntry withoutValue(KeyEntry entry) {
    VersionedValue was = entry.versioned();
    return new KeyEntry(
        entry.key(),
        VersionedValue.copy(
            Value.EMPTY,
            was.version(),
            was.createRevision(),
            was.modRevision(),
            was.deadlineMillis(),
            was.lease()));
  }
}
