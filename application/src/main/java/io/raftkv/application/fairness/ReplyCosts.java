package io.raftkv.application.fairness;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.load.Cost;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;

/** Finds the bytes that a reply returns, and the keys that were scanned or deleted for it. */
final class ReplyCosts {
  private ReplyCosts() {}

  static Cost of(KvRequest<?> request, Object reply) {
    return switch (reply) {
      case ReadReply.Found found -> Cost.of(found.versioned().value().size(), 0);
      case OrderedTxnReply.Done done -> of(done.chosen());
      case PageReply.Page page when request instanceof KvRequest.Scan(PageQuery query) ->
          of(page.entries(), query.valueBytes() < Long.MAX_VALUE);
      case TxnReply.Done done ->
          Cost.of(done.results().stream().mapToLong(ReplyCosts::bytesOf).sum(), 0);
      case RangeDeletionReply.Done done -> Cost.of(of(done.previous(), true).bytes(), done.keys());
      case RangeDeletionReply.Stopped stopped -> Cost.of(0, stopped.keys());
      case HistoryReply.Events history -> Cost.of(0, history.events().size());
      case ChangesReply.Rows page ->
          Cost.of(
              0,
              page.rows().stream()
                  .mapToLong(row -> (long) row.written() + row.deleted() + row.expired())
                  .sum());
      case RevisionReply.Part part -> of(part.before(), true).plus(of(part.after(), true));
      case SizesReply page -> Cost.of(0, page.sizes().size());
      default -> Cost.NONE;
    };
  }

  private static Cost of(OrderedTxnReply.Chosen chosen) {
    Cost sum = Cost.NONE;
    for (OrderedTxnReply.Result result : chosen.results()) {
      sum =
          switch (result) {
            case OrderedTxnReply.Result.Written _ -> sum;
            case OrderedTxnReply.Result.Read read -> sum.plus(of(read.entries(), true));
            case OrderedTxnReply.Result.Deleted(long keys) -> sum.plus(Cost.of(0, keys));
            case OrderedTxnReply.Result.Nested(var inner) -> sum.plus(of(inner));
          };
    }
    return sum;
  }

  private static Cost of(List<KeyEntry> entries, boolean withValues) {
    long bytes = 0;
    for (KeyEntry entry : entries) {
      bytes += (long) entry.key().size() + (withValues ? entry.versioned().value().size() : 0);
    }
    return Cost.of(bytes, entries.size());
  }

  private static long bytesOf(TxnReply.Result result) {
    return result instanceof TxnReply.Result.Read(VersionedValue found) && found != null
        ? found.value().size()
        : 0;
  }
}
