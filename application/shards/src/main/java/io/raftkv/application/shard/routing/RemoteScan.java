package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One page from a shard on other nodes, fetched in pieces that fit a message, at one revision. */
final class RemoteScan {
  private static final int PIECE_KEYS = 10_000;
  private static final long PIECE_BYTES = 8L << 20;

  private final KvRequest.Scan request;
  private final PageQuery query;
  private final long bytesMax;
  private final Function<KvRequest.Scan, CompletableFuture<ShardHandle.ReadResult<PageReply>>> send;
  private final List<KeyEntry> entries = new ArrayList<>();
  private long valueBytes;
  private long keyBytes;
  private long total;
  private long currentRevision; // at the first piece: a watch from a later one would miss changes

  RemoteScan(
      KvRequest.Scan request,
      long bytesMax,
      Function<KvRequest.Scan, CompletableFuture<ShardHandle.ReadResult<PageReply>>> send) {
    this.request = request;
    this.query = request.query();
    this.bytesMax = bytesMax;
    this.send = send;
  }

  CompletableFuture<ShardHandle.ReadResult<PageReply>> run() {
    return fetch(query.ranges(), query.revision());
  }

  private CompletableFuture<ShardHandle.ReadResult<PageReply>> fetch(
      List<KeyRange> ranges, long revision) {
    int keys = query.limit() - entries.size();
    long room = query.valueBytes() - valueBytes;
    PageQuery piece =
        new PageQuery(
            ranges,
            revision,
            query.reverse(),
            Math.min(keys, PIECE_KEYS),
            Math.min(room, PIECE_BYTES),
            query.consistency(),
            query.counts() && entries.isEmpty());
    return send.apply(new KvRequest.Scan(piece.at(query.atMillis()).withRetained(query.retained())))
        .thenCompose(
            result ->
                result.reply() instanceof PageReply.Page page
                    ? add(
                        page,
                        result.authRevision(),
                        room <= PIECE_BYTES && page.entries().size() < PIECE_KEYS)
                    : CompletableFuture.completedFuture(result));
  }

  private CompletableFuture<ShardHandle.ReadResult<PageReply>> add(
      PageReply.Page piece, long authRevision, boolean hasNoRoom) {
    total += piece.total();
    currentRevision = entries.isEmpty() ? piece.currentRevision() : currentRevision;
    for (KeyEntry entry : piece.entries()) {
      entries.add(entry);
      keyBytes += entry.key().size();
      valueBytes += entry.versioned().value().size();
    }
    boolean goesOn =
        piece.hasMore()
            && !hasNoRoom
            && entries.size() < query.limit()
            && valueBytes < query.valueBytes();
    if (goesOn && keyBytes + valueBytes < bytesMax) {
      return fetch(query.rangesAfter(entries.getLast().key()), piece.storeRevision());
    }
    // A caller who sets no limit would take a part for the whole.
    return CompletableFuture.completedFuture(
        goesOn && query.limit() == Integer.MAX_VALUE
            ? new ShardHandle.ReadResult<>(request.refused(Refusal.TOO_LARGE), 0)
            : new ShardHandle.ReadResult<>(
                new PageReply.Page(
                    entries, piece.hasMore(), piece.storeRevision(), total, currentRevision),
                authRevision));
  }
}
