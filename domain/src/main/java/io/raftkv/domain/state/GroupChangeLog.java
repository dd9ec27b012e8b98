package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryReader;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.ownership.TransferJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A group's part of the change log up to one log entry, as its history has it. For one thread,
 * which may wait for the disk while further entries are applied.
 */
public final class GroupChangeLog {
  /** The largest whole record. A message between nodes has 64 MiB at most. */
  private static final long RECORD_BYTES_MAX = 48L << 20;

  private final HistoryReader reader;
  private final RecentHashes hashes;
  private final Mark end;
  private final ChangeCursor now;
  private final ChangeBatch.End atEnd;
  private final List<TransferJournal.Entry> transfers;
  private final boolean awaitsKeys;

  /**
   * The revision at which the oldest open intent began. A partial result ends there. Otherwise the
   * merge would let later writes pass that transaction, and a restored time could lack it.
   */
  private final long leastPrepared;

  GroupChangeLog(KeyApplier keys, AppliedState view, ChangeBatch.End atEnd) {
    ShardOwnership ownership = keys.ownership();
    this.reader = keys.past().reader();
    this.hashes = keys.journal().hashes();
    this.end = keys.history().end();
    this.now = ChangeCursor.afterEntry(view.revision(), view.appliedIndex());
    this.atEnd = atEnd;
    this.leastPrepared =
        atEnd == ChangeBatch.End.CURRENT
            ? keys.journal().leastPrepared(ownership.intents().open())
            : Long.MAX_VALUE;
    this.transfers = ownership.journal().after(0, KeyRange.ALL);
    // A shard that has given its keys back has none either, and only its transfers show that.
    this.awaitsKeys =
        (ownership.isUndivided() || ownership.ownedRanges().isEmpty())
            && keys.journal().beganEmpty()
            && transfers.isEmpty();
  }

  /** Returns the place with this group's time and hash there, as far as they are known. */
  ChangeCursor own(ChangeCursor place) {
    return new ChangeCursor(
        place.revision(),
        millisOf(place),
        place.index(),
        place.ordinal(),
        hashes.after(place.lastEntry()),
        place.offset());
  }

  /**
   * Returns the time of a place's revision; 0 if the history lacks it, or if replicas may differ.
   */
  private long millisOf(ChangeCursor place) {
    long revision = place.begunRevision();
    try {
      HistoryRecord record = reader.first(mark -> mark.revision() >= revision);
      return record != null
              && record.hasKeys()
              && (record.to().revision() == revision || place.offset() > 0)
              && record.changes().index() != Changes.NO_ENTRY
          ? record.changes().atMillis()
          : 0;
    } catch (DamagedHistoryException e) {
      return 0;
    }
  }

  /**
   * Returns the records after a place; null if some are no longer kept, or the group never was at
   * that place. If the hash proves the latter, the result's {@code to} contradicts the place.
   *
   * @param group the id that the records get
   * @param bytesMax the size after which the result is full; the last record may make it larger
   * @param wholeBytesMax the size above which a record comes in pieces, one in each result; 0 if
   *     the reader knows no pieces
   */
  public @Nullable GroupChanges after(
      long group, ChangeCursor place, long bytesMax, long wholeBytesMax) {
    ChangeCursor from = place.equals(ChangeCursor.NEW_GROUP) ? beginningOfGroup() : place;
    if (from == null) {
      return awaitsKeys ? new GroupChanges(List.of(), place, atEnd, List.of()) : null;
    }
    ChangeCursor own = own(from);
    if (from.withHash(own.hash()).contradicts(from)) {
      return new GroupChanges(List.of(), own, ChangeBatch.End.PARTIAL, List.of());
    }
    return !now.covers(from) || own.contradicts(from) || hasWriteBefore(from, own)
        ? null
        : read(group, from.max(own), bytesMax, wholeBytesMax);
  }

  /**
   * Returns whether the next revision was written by an entry that the reader has passed. That
   * shows another history if the hash is no longer kept.
   */
  private boolean hasWriteBefore(ChangeCursor from, ChangeCursor own) {
    HistoryRecord next =
        from.hash() != 0 && own.hash() == 0
            ? reader.first(mark -> mark.revision() > from.revision())
            : null;
    return next != null
        && next.changes().index() != Changes.NO_ENTRY
        && next.changes().index() < from.index();
  }

  /**
   * Returns the place before the group has acquired its first keys; null if the history lacks that.
   */
  private @Nullable ChangeCursor beginningOfGroup() {
    for (TransferJournal.Entry entry : transfers) {
      if (entry.incoming() && !entry.transfer().back()) {
        HistoryRecord record = reader.first(mark -> mark.revision() >= entry.revision());
        return record == null || record.from().revision() >= entry.revision()
            ? null
            : record.from().cursor();
      }
    }
    return null;
  }

  private @Nullable GroupChanges read(
      long group, ChangeCursor from, long bytesMax, long wholeBytesMax) {
    List<ChangeRecord> records = new ArrayList<>();
    HistoryCursor cursor = reader.cursor(mark -> !from.covers(mark.cursor()));
    ChangeCursor at = from;
    long size = 0;
    Cut atIntent = null;
    while (!at.covers(end.cursor())) {
      HistoryRecord next = cursor.next();
      if (next == null || !at.covers(next.from().cursor())) {
        return null;
      }
      if (at.covers(next.to().cursor())) {
        continue;
      }
      if (atIntent == null && at.revision() >= leastPrepared) {
        atIntent = new Cut(records.size(), at, next.from());
      }
      if (size >= bytesMax) {
        return partial(
            group, records, atIntent != null ? atIntent : new Cut(records.size(), at, next.from()));
      }
      if (next.from().revision() != at.revision() || next.from().left() > 0) {
        return null;
      }
      Mark beginning = next.from();
      if (at.offset() > 0) {
        cursor = reader.cursorAt(beginning.position() + at.offset());
        next = cursor.next();
        if (next == null || next.from().left() == 0 || next.from().offset() != at.offset()) {
          return null;
        }
      }
      boolean mayCut = wholeBytesMax > 0 && !isResolving(next);
      long limit = mayCut ? wholeBytesMax : RECORD_BYTES_MAX;
      ChangeRecord record =
          record(group, next, cursor, at, at.offset() > 0 ? bytesMax : limit, bytesMax);
      if (record == null || (record.isPiece() && !mayCut)) {
        return null;
      }
      record = record.withHash(hashes.after(record.end().lastEntry()));
      records.add(record);
      size += record.approximateBytes();
      at = at.max(record.end());
      if (record.isPiece()) {
        return partial(
            group, records, atIntent != null ? atIntent : new Cut(records.size(), at, beginning));
      }
    }
    return new GroupChanges(records, at.max(own(now)), atEnd, List.of());
  }

  /** Returns whether this begins a part of a transaction, which the merge needs whole. */
  private boolean isResolving(HistoryRecord first) {
    long position = first.to().position() + first.to().left();
    HistoryRecord last =
        first.to().left() == 0 ? first : reader.first(mark -> mark.position() >= position);
    return last != null
        && !last.events().isEmpty()
        && last.events().stream().anyMatch(ChangeEvent.Resolved.class::isInstance);
  }

  /** The end of a partial result, after so many records. */
  private record Cut(int records, ChangeCursor to, Mark place) {}

  private @Nullable GroupChanges partial(long group, List<ChangeRecord> records, Cut cut) {
    ChangeCursor to = cut.to();
    Mark place = cut.place();
    List<ChangeRecord> laterParts = new ArrayList<>();
    for (Mark resolved : reader.resolving(place.position(), to.revision())) {
      if (resolved.position() <= end.position()) {
        HistoryCursor cursor =
            reader.cursor(mark -> mark.position() + mark.left() >= resolved.position());
        HistoryRecord first = cursor.next();
        ChangeRecord part =
            first == null || first.from().left() > 0
                ? null
                : record(group, first, cursor, to, RECORD_BYTES_MAX, RECORD_BYTES_MAX);
        if (part == null || part.isPiece()) {
          return null;
        }
        laterParts.add(part);
      }
    }
    // The search does not notice records that were dropped meanwhile.
    return reader.before(mark -> mark.position() > place.position()).position() > place.position()
        ? null
        : new GroupChanges(
            records.subList(0, cut.records()), to, ChangeBatch.End.PARTIAL, laterParts);
  }

  /**
   * Returns the rest of a record for a reader at this place; null if some of it is gone.
   *
   * @param wholeBytes the size above which the result is only a piece, of about {@code pieceBytes}
   */
  private @Nullable ChangeRecord record(
      long group,
      HistoryRecord first,
      HistoryCursor rest,
      ChangeCursor at,
      long wholeBytes,
      long pieceBytes) {
    Changes changes = first.changes();
    List<KeyWrite> keys = new ArrayList<>();
    HistoryRecord last = first;
    long bytes = 0;
    int inPiece = 0;
    while (true) {
      for (KeyChange change : last.changes().changes()) {
        KeyWrite write = write(change);
        if (inPiece > 0 && bytes + write.approximateBytes() > wholeBytes) {
          return piece(group, changes, at, keys.subList(0, inPiece));
        }
        keys.add(write);
        inPiece += bytes < pieceBytes ? 1 : 0;
        bytes += write.approximateBytes();
      }
      if (last.to().left() == 0) {
        break;
      }
      HistoryRecord next = rest.next();
      if (next == null || !next.from().equals(last.to())) {
        return null;
      }
      last = next;
    }
    boolean hasEvents = ChangeCursor.BY_ENTRY.compare(last.to().cursor(), at) > 0;
    if (!hasEvents && (keys.isEmpty() || changes.revision() != at.revision() + 1)) {
      return null;
    }
    // The leases and the auth state of a shard are copies, and its revisions are its own.
    List<ChangeEvent> shown =
        hasEvents
            ? last.events().stream()
                .filter(event -> group == 0 || event instanceof ChangeEvent.Ordering)
                .map(event -> withPrepared(event, keys, changes.revision()))
                .toList()
            : List.of();
    ChangeCursor to =
        new ChangeCursor(
            changes.revision(),
            keys.isEmpty() ? 0 : changes.atMillis(),
            changes.index(),
            hasEvents ? last.to().ordinal() : 0);
    return new ChangeRecord(
        group,
        to,
        changes.atMillis(),
        keys.isEmpty() ? null : changes.author(),
        keys,
        shown,
        changes.label());
  }

  private static ChangeRecord piece(
      long group, Changes changes, ChangeCursor at, List<KeyWrite> keys) {
    ChangeCursor to =
        new ChangeCursor(
            at.revision(), changes.atMillis(), changes.index(), 0, 0, at.offset() + keys.size());
    return new ChangeRecord(group, to, changes.atMillis(), changes.author(), keys, List.of());
  }

  /**
   * Completes the event of a transaction that was prepared before the replica's snapshot. The last
   * earlier change or transfer of its keys orders it equally well.
   */
  private ChangeEvent withPrepared(ChangeEvent event, List<KeyWrite> keys, long revision) {
    if (!(event instanceof ChangeEvent.Resolved(UUID id, long prepared))
        || prepared > 0
        || keys.isEmpty()) {
      return event;
    }
    long[] last = {0};
    for (TransferJournal.Entry entry : transfers) {
      if (entry.revision() < revision
          && keys.stream().anyMatch(write -> entry.range().contains(write.key()))) {
        last[0] = entry.revision();
      }
    }
    reader.visitBack(
        keys.stream().map(write -> KeyRange.of(write.key())).toList(),
        last[0],
        revision - 1,
        change -> {
          last[0] = change.to().revision();
          return false;
        });
    return new ChangeEvent.Resolved(id, last[0]);
  }

  private static KeyWrite write(KeyChange change) {
    KeyWrite.Kind kind =
        switch (change.kind()) {
          case PUT -> change.conditional() ? KeyWrite.Kind.CONDITIONAL_PUT : KeyWrite.Kind.PUT;
          case TTL -> KeyWrite.Kind.TTL;
          case DELETE -> KeyWrite.Kind.DELETE;
          case EXPIRE -> KeyWrite.Kind.EXPIRE;
        };
    VersionedValue now = change.now();
    return new KeyWrite(
        kind, change.key(), now.isTombstone() ? null : now.contentWith(now.value()));
  }
}
