package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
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

  /** Reads the page. Needs no lock, and no write waits for it. */
  static PageReply run(StateMachine stateMachine, PageQuery query) {
    return run(stateMachine, query, query.revision());
  }

  /** Works as the method above. A query that is not for the present is read at this revision. */
  static PageReply run(StateMachine stateMachine, PageQuery query, long past) {
    while (true) {
      AppliedState view = stateMachine.view();
      KeyCounter counter = stateMachine.counter(); // read after the view: an install may replace it
      KeySpace keySpace = counter.keySpace();
      long revision = query.revision() == 0 ? view.revision() : past;
      if (revision > view.revision()) {
        return stateMachine.ownership().owns(query.ranges())
            ? new ReadFailure.NotYet(view.revision())
            : new ReadFailure.Refused(Refusal.MOVED);
      }
      PageScan page = new PageScan(query);
      List<KeyRange> ranges = query.reverse() ? query.ranges().reversed() : query.ranges();
      for (KeyRange range : ranges) {
        if (!page.hasMore) {
          keySpace.scan(range, revision, query.reverse(), page::take);
        }
      }
      long total = 0;
      for (KeyRange range : query.counts() ? ranges : List.<KeyRange>of()) {
        total += counter.count(range, revision);
      }
      long floor = keySpace.floor();
      if (!stateMachine.ownership().owns(query.ranges())) {
        return new ReadFailure.Refused(Refusal.MOVED);
      }
      if (floor <= revision) {
        return new PageReply.Page(page.entries, page.hasMore, revision, total, view.revision());
      }
      if (query.revision() != 0) {
        return new ReadFailure.Compacted(floor);
      }
    }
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
