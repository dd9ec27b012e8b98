package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.mvcc.ChangeHistory;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A group's part of the change log. The changes of keys are those of the {@link ChangeHistory}, so
 * a plain write costs nothing here. The journal adds the commands that had other effects, in an
 * eighth of the history's memory. No snapshot has the journal: it begins at the last loaded one.
 * For the apply thread, and for others between entries.
 */
final class ChangeJournal {
  private static final int HISTORY_SHARE = 8;
  private static final int ENTRY_BYTES = 160;

  /** The time for which readers still get a change that a client has compacted. */
  private static final long GRACE_MILLIS = 10_000;

  /** The largest record. A message between nodes has 64 MiB at most. */
  private static final long RECORD_BYTES_MAX = 48L << 20;

  private final ChangeHistory history;
  private final NavigableMap<ChangeCursor, Entry> entries = new TreeMap<>(ChangeCursor.BY_ENTRY);
  private final NavigableMap<Long, Changes> compacted = new TreeMap<>();
  private final Map<UUID, Long> prepared = new HashMap<>();
  private final List<ChangeEvent> events = new ArrayList<>(); // of the current command
  private ChangeCursor floor;
  private long revision;
  private long lastMillis;
  private long bytes;
  private long compactedBytes;
  private boolean hasReaders;

  /** A command that had events, or skipped revisions. */
  private record Entry(
      long revisionBefore,
      ChangeCursor end,
      long atMillis,
      boolean changesKeys,
      List<ChangeEvent> events) {
    long bytes() {
      return ENTRY_BYTES + events.stream().mapToLong(ChangeEvent::approximateBytes).sum();
    }
  }

  ChangeJournal(ChangeHistory history, ChangeCursor from) {
    this.history = history;
    this.floor = from;
    this.revision = from.revision();
  }

  /** Notes an effect of the current command. */
  void add(ChangeEvent event) {
    events.add(event);
  }

  void prepared(UUID transaction) {
    prepared.put(transaction, revision);
  }

  /** Forgets an intent, and returns the revision for {@link ChangeEvent.Resolved}. */
  long endIntent(UUID transaction) {
    return Objects.requireNonNullElse(prepared.remove(transaction), 0L);
  }

  void endCommand(long index, long atMillis, long revisionAfter, boolean changesKeys) {
    if (!events.isEmpty() || revisionAfter != revision + (changesKeys ? 1 : 0)) {
      ChangeCursor last = entries.isEmpty() ? floor : entries.lastKey();
      int ordinal = last.index() == index ? last.ordinal() + 1 : 1;
      ChangeCursor end =
          new ChangeCursor(revisionAfter, changesKeys ? atMillis : 0, index, ordinal);
      Entry entry = new Entry(revision, end, atMillis, changesKeys, List.copyOf(events));
      events.clear();
      entries.put(end, entry);
      bytes += entry.bytes();
      while (entries.size() > 1 && bytes > history.limitBytes() / HISTORY_SHARE) {
        Entry oldest = entries.pollFirstEntry().getValue();
        bytes -= oldest.bytes();
        floor = oldest.end();
      }
    }
    revision = revisionAfter;
    lastMillis = atMillis;
    while (!compacted.isEmpty() && !isRecent(compacted.firstEntry().getValue())) {
      compactedBytes -= bytesOf(compacted.pollFirstEntry().getValue());
    }
  }

  /** Keeps the recent changes up to this revision, before a command drops them from the history. */
  void keepRecent(long upTo) {
    Changes next = hasReaders ? history.at(upTo) : null;
    while (next != null
        && isRecent(next)
        && compactedBytes < history.limitBytes() / HISTORY_SHARE) {
      compactedBytes += compacted.put(next.revision(), next) == null ? bytesOf(next) : 0;
      next = history.at(next.revision() - 1);
    }
  }

  private boolean isRecent(Changes changes) {
    return Math.abs(lastMillis - changes.atMillis()) <= GRACE_MILLIS;
  }

  private static long bytesOf(Changes changes) {
    return changes.changes().stream().mapToLong(KeyChange::approximateBytes).sum();
  }

  /** Lets the journal begin after this entry, which has changed the state without records. */
  void restart(long index, long revisionAfter) {
    events.clear();
    entries.clear();
    compacted.clear();
    compactedBytes = 0;
    bytes = 0;
    revision = revisionAfter;
    floor = ChangeCursor.afterEntry(revisionAfter, index);
  }

  /**
   * Returns the place before the group has acquired its first keys; null if the journal lacks that.
   */
  @Nullable ChangeCursor beginningOfGroup() {
    for (Entry entry : entries.values()) {
      if (entry.events().stream()
          .anyMatch(
              event ->
                  event instanceof ChangeEvent.Acquired(RangeTransfer transfer)
                      && !transfer.back())) {
        return new ChangeCursor(
            entry.revisionBefore(), 0, entry.end().index(), entry.end().ordinal() - 1);
      }
    }
    return null;
  }

  /**
   * Returns the records after a place; null if some are no longer kept, or the group never was at
   * that place.
   *
   * @param now the place after the last entry
   * @param atEnd the end of a result that reaches that place
   */
  @Nullable GroupChanges read(
      long group, ChangeCursor from, long bytesMax, ChangeCursor now, ChangeBatch.End atEnd) {
    hasReaders = true;
    Changes last = changesAt(from.revision());
    if (!from.covers(floor)
        || !now.covers(from)
        || (last != null
            && from.revisionMillis() != 0
            && last.atMillis() != from.revisionMillis())) {
      return null;
    }
    List<ChangeRecord> records = new ArrayList<>();
    ChangeCursor at = from;
    long size = 0;
    for (Entry next = after(at); next != null || at.revision() < revision; next = after(at)) {
      if (size >= bytesMax) {
        return partial(group, records, at);
      }
      ChangeRecord record =
          next != null && next.revisionBefore() == at.revision()
              ? record(group, next)
              : record(group, at.revision() + 1);
      if (record == null || record.approximateBytes() > RECORD_BYTES_MAX) {
        return null;
      }
      records.add(record);
      size += record.approximateBytes();
      at = at.max(record.end());
    }
    return new GroupChanges(records, at.max(now), atEnd, List.of());
  }

  private @Nullable Entry after(ChangeCursor place) {
    Map.Entry<ChangeCursor, Entry> next = entries.higherEntry(place);
    return next == null ? null : next.getValue();
  }

  private @Nullable GroupChanges partial(long group, List<ChangeRecord> records, ChangeCursor to) {
    List<ChangeRecord> laterParts = new ArrayList<>();
    for (Entry entry : entries.tailMap(to, false).values()) {
      if (entry.events().stream()
          .anyMatch(
              event ->
                  event instanceof ChangeEvent.Resolved(_, long since) && since <= to.revision())) {
        ChangeRecord part = record(group, entry);
        if (part == null) {
          return null;
        }
        laterParts.add(part);
      }
    }
    return new GroupChanges(records, to, ChangeBatch.End.PARTIAL, laterParts);
  }

  private @Nullable ChangeRecord record(long group, Entry entry) {
    // The leases and the auth state of a shard are copies, and its revisions are its own.
    List<ChangeEvent> shown =
        group == 0
            ? entry.events()
            : entry.events().stream().filter(ChangeEvent.Ordering.class::isInstance).toList();
    if (!entry.changesKeys()) {
      return new ChangeRecord(group, entry.end(), entry.atMillis(), null, List.of(), shown);
    }
    ChangeRecord keys = record(group, entry.end().revision());
    return keys == null
        ? null
        : new ChangeRecord(group, entry.end(), entry.atMillis(), keys.author(), keys.keys(), shown);
  }

  private @Nullable ChangeRecord record(long group, long ofRevision) {
    Changes changes = changesAt(ofRevision);
    return changes == null
        ? null
        : new ChangeRecord(
            group,
            new ChangeCursor(ofRevision, changes.atMillis(), changes.index(), 0),
            changes.atMillis(),
            changes.author(),
            changes.changes().stream().map(ChangeJournal::write).toList(),
            List.of());
  }

  private @Nullable Changes changesAt(long ofRevision) {
    Changes kept = history.at(ofRevision);
    return kept == null ? compacted.get(ofRevision) : kept;
  }

  private static KeyWrite write(KeyChange change) {
    KeyWrite.Kind kind =
        switch (change.kind()) {
          case PUT -> change.conditional() ? KeyWrite.Kind.CONDITIONAL_PUT : KeyWrite.Kind.PUT;
          case TTL -> KeyWrite.Kind.TTL;
          case DELETE -> KeyWrite.Kind.DELETE;
          case EXPIRE -> KeyWrite.Kind.EXPIRE;
        };
    return new KeyWrite(
        kind, change.key(), change.now().isTombstone() ? null : change.now().content());
  }
}
