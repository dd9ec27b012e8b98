package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeyReader;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** The scan that collects one page of keys. */
final class PageScan {
  private final PageQuery query;
  private final List<KeyEntry> entries = new ArrayList<>();
  private long bytes;
  private boolean hasMore;

  private PageScan(PageQuery query) {
    this.query = query;
  }

  /** Returns whether the scan may visit many keys or changes. */
  static boolean isLong(StateMachine stateMachine, PageQuery query) {
    long behind = query.revision() == 0 ? 0 : stateMachine.view().revision() - query.revision();
    if (query.limit() <= PageQuery.FEW_KEYS) {
      return query.counts() && behind > PageQuery.FEW_KEYS;
    }
    if (behind > 0) {
      return true; // one revision may have deleted any number of keys
    }
    return query.ranges().stream().mapToLong(stateMachine.counter()::estimate).sum()
        > PageQuery.FEW_KEYS;
  }

  /** Reads the page at the newest revision. No write waits for that. */
  static PageReply newest(StateMachine stateMachine, PageQuery query) {
    while (true) {
      long revision = stateMachine.view().revision();
      KeyCounter keys = stateMachine.counter(); // read after the view: an install may replace it
      PageReply page = read(keys, query, revision, revision);
      long floor = keys.keySpace().floor();
      if (!stateMachine.ownership().owns(query.ranges())) {
        return new ReadFailure.Refused(Refusal.MOVED);
      }
      if (floor <= revision) {
        return page;
      }
    }
  }

  static PageReply read(KeyReader keys, PageQuery query, long revision, long published) {
    PageScan page = new PageScan(query);
    List<KeyRange> ranges = query.reverse() ? query.ranges().reversed() : query.ranges();
    for (KeyRange range : ranges) {
      if (!page.hasMore) {
        keys.scan(range, revision, query.reverse(), page::take);
      }
    }
    long total = 0;
    for (KeyRange range : query.counts() ? ranges : List.<KeyRange>of()) {
      total += keys.count(range, revision);
    }
    return new PageReply.Page(page.entries, page.hasMore, revision, total, published);
  }

  private boolean take(KeyEntry entry) {
    bytes += entry.versioned().value().size();
    hasMore = entries.size() == query.limit() || (!entries.isEmpty() && bytes > query.valueBytes());
    if (!hasMore) {
      entries.add(entry);
    }
    return !hasMore;
  }
}
