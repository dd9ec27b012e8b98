package io.raftkv.application.store;

import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The walk for one page of a group's recent changes, also of keys that have left the group since. A
 * page ends only between revisions. The walk may wait for the disk.
 */
final class ChangesScan {
  /** The estimated size of the history that one page may decode. */
  private static final long READ_BYTES_MAX = 32 << 20;

  private static final int CHANGE_BYTES = 512;

  /** The most that one change costs, since blocks without requested keys are not read. */
  private static final int BLOCK_BYTES = 128 << 10;

  private final KvRequest.ListChanges request;
  private final List<Row> rows = new ArrayList<>();
  private @Nullable Row counting;
  private @Nullable Position counted;
  private boolean hasMore;
  private long lastPosition;
  private long readBytes;
  private long keyBytes;

  ChangesScan(KvRequest.ListChanges request) {
    this.request = request;
  }

  ChangesReply run(PastReads reads) {
    long published = reads.state().view().revision();
    PastKeys past = reads.state().past();
    Position before = request.before();
    long upTo =
        Math.min(
            published,
            before.revision() == Long.MAX_VALUE
                ? past.revisionAt(before.millis())
                : before.revision() - 1);
    long after = reads.floor(past, List.of());
    try {
      if (upTo > after) {
        past.reader().visitBack(request.ranges(), after, upTo, this::visit);
      }
      endRow();
    } catch (DamagedHistoryException e) {
      if (counting != null && counting.position().revision() > e.lastRevision()) {
        endRow();
      }
      if (counted == null) {
        throw e;
      }
      hasMore = true; // the next page reports the damage
    }
    long floor = reads.floor(past, List.of());
    rows.removeIf(row -> row.position().revision() <= floor); // these may be counted in part
    return new Rows(rows, hasMore ? counted : null);
  }

  private boolean visit(HistoryRecord piece) {
    Changes changes = piece.changes();
    if (changes.atMillis() < request.sinceMillis()) {
      return false;
    }
    if (counting != null && counting.position().revision() != changes.revision()) {
      endRow();
      hasMore =
          rows.size() >= request.limit()
              || readBytes >= READ_BYTES_MAX
              || keyBytes >= ChangesReply.KEY_BYTES_MAX;
      if (hasMore) {
        return false;
      }
    }
    KeyChange change = changes.changes().getFirst();
    count(changes, change);
    long passed = Math.max(1, lastPosition - piece.from().position());
    lastPosition = piece.from().position();
    readBytes += Math.min(BLOCK_BYTES, passed * (CHANGE_BYTES + change.approximateBytes()));
    return true;
  }

  private void count(Changes changes, KeyChange change) {
    int written = counting == null ? 0 : counting.written();
    int deleted = counting == null ? 0 : counting.deleted();
    int expired = counting == null ? 0 : counting.expired();
    switch (change.kind()) {
      case PUT, TTL -> written++;
      case DELETE -> deleted++;
      case EXPIRE -> expired++;
    }
    Position position = new Position(changes.atMillis(), 0, changes.revision());
    counting = new Row(position, written, deleted, expired, change.key(), changes.author(), null);
  }

  private void endRow() {
    Row row = counting;
    if (row == null) {
      return;
    }
    counting = null;
    counted = row.position();
    if (row.isBulkDelete() || row.written() + row.deleted() + row.expired() >= request.keysMin()) {
      rows.add(row);
      keyBytes += row.key().size();
    }
  }
}
