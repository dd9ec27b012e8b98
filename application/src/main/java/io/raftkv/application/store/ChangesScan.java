package io.raftkv.application.store;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.label.ChangeLabel;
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
  private final PartBuilder versions = new PartBuilder();
  private boolean hasAllVersions = true;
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
    ChangeSelection only = request.only();
    if (only != null && only.lastRevision() > published) {
      return new ReadFailure.NotYet(published);
    }
    if (only != null && only.ids().isEmpty()) {
      upTo = Math.min(upTo, only.lastRevision());
      after = Math.max(after, only.firstRevision() - 1);
    }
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
    if (only != null && only.firstRevision() <= floor) {
      return new ReadFailure.Compacted(floor);
    }
    rows.removeIf(row -> row.position().revision() <= floor); // these may be counted in part
    return new Rows(rows, hasMore ? counted : null, millisOf(floor, past));
  }

  private static long millisOf(long floor, PastKeys past) {
    try {
      return floor == 0 ? 0 : past.reader().before(mark -> mark.revision() > floor).millis();
    } catch (DamagedHistoryException _) {
      return 0; // a page that needs this block reports the damage
    }
  }

  private boolean isBeforeAll(Changes changes) {
    ChangeSelection only = request.only();
    return changes.atMillis() < request.sinceMillis()
        || (only != null
            && changes.atMillis() < only.earliestMillis()
            && changes.revision() < only.firstRevision());
  }

  private boolean visit(HistoryRecord piece) {
    Changes changes = piece.changes();
    if (isBeforeAll(changes)) {
      return false;
    }
    if (counting != null && counting.position().revision() != changes.revision()) {
      endRow();
      hasMore =
          rows.size() >= request.limit()
              || !hasAllVersions
              || readBytes >= READ_BYTES_MAX
              || keyBytes >= ChangesReply.KEY_BYTES_MAX;
      if (hasMore) {
        return false;
      }
    }
    KeyChange change = changes.changes().getFirst();
    count(changes, change);
    if (request.withVersions() && isSelected(changes.revision(), changes.label())) {
      hasAllVersions = hasAllVersions && versions.add(change);
    }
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
    counting =
        new Row(
            position,
            written,
            deleted,
            expired,
            change.key(),
            changes.author(),
            null,
            null,
            changes.label(),
            null);
  }

  private boolean isSelected(long revision, @Nullable ChangeLabel label) {
    ChangeSelection only = request.only();
    return only == null || only.contains(0, revision, label);
  }

  private void endRow() {
    Row row = counting;
    if (row == null) {
      return;
    }
    counting = null;
    counted = row.position();
    RevisionReply.Part all = request.withVersions() && hasAllVersions ? versions.take(0) : null;
    boolean mayBeLarge =
        row.isBulkDelete() || row.change() != null || row.keys() >= request.keysMin();
    if (mayBeLarge && isSelected(row.position().revision(), row.label())) {
      rows.add(all == null ? row : row.withVersions(all));
      keyBytes += row.key().size() + (row.label() == null ? 0 : row.label().approximateBytes());
    }
  }
}
