package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.domain.key.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A scan whose result gets its memory from the budget for responses.
 *
 * <p>A page of this node's own keys only refers to them, so its memory is reserved after the scan.
 * A page from another node is a copy. With shards, the scan therefore begins with a short page, and
 * reserves the memory for a longer one before it scans again.
 *
 * @param size returns the memory for a result, in bytes
 * @param stored returns the values of a result that lie on disk
 * @param pageBytes the most memory that a copied page takes
 */
record ReservedScan<T>(
    Function<PageQuery, CompletableFuture<PageReply.Page>> scan,
    PageQuery query,
    Function<PageReply.Page, T> result,
    ToLongFunction<T> size,
    Function<T, List<StoredValue>> stored,
    Reservation memory,
    long pageBytes) {
  private static final long FIRST_BYTES = 1 << 20;
  private static final int GROWTH = 4;

  CompletableFuture<T> run(boolean mayCopy) {
    return run(mayCopy ? FIRST_BYTES : Long.MAX_VALUE);
  }

  private CompletableFuture<T> run(long bytes) {
    boolean isLast = bytes >= Math.min(pageBytes, query.valueBytes());
    PageQuery attempt = isLast ? query : shortened(bytes);
    long next = isLast ? bytes : Math.min(GROWTH * bytes, pageBytes);
    Function<PageReply.Page, Optional<T>> whole =
        page ->
            isLast || !page.hasMore() || page.entries().size() == query.limit()
                ? Optional.of(result.apply(page))
                : Optional.empty();
    return memory
        .read(
            () -> scan.apply(attempt).thenApply(whole),
            found -> found.isPresent() ? size.applyAsLong(found.get()) : next,
            found -> found.map(stored).orElse(List.of()))
        .thenApply(EtcdResponder::granted)
        .thenCompose(
            found -> found.map(CompletableFuture::completedFuture).orElseGet(() -> run(next)));
  }

  private PageQuery shortened(long bytes) {
    return new PageQuery(
        query.ranges(),
        query.revision(),
        query.reverse(),
        (int) Math.min(query.limit(), bytes / ResponseBudget.KEY_BYTES),
        bytes,
        query.consistency(),
        query.counts());
  }
}
