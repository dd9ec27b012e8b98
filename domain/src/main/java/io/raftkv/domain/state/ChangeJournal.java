package io.raftkv.domain.state;

import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.mvcc.ChangeHistory;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayList;
import java.util.Arrays;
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

  /**
   * The time for which readers still get a change that has left the history, if another eighth
   * holds it.
   */
  private static final long GRACE_MILLIS = 10_000;

  /** The largest record. A message between nodes has 64 MiB at most. */
  private static final long RECORD_BYTES_MAX = 48L << 20;

  private final ChangeHistory history;
  private final NavigableMap<ChangeCursor, Entry> entries = new TreeMap<>(ChangeCursor.BY_ENTRY);
  private final NavigableMap<Long, ChangeRecord> dropped = new TreeMap<>();
  private final Map<UUID, Long> prepared = new HashMap<>();
  private final List<ChangeEvent> events = new ArrayList<>(); // of the current command
  private final RecentReads reads = new RecentReads();
  private final RecentHashes hashes = new RecentHashes();
  private ChangeCursor floor;
  private long revision;
  private long lastMillis;
  private long bytes;
  private long droppedBytes;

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
    history.onEviction(
        evicted -> {
          if (evicted.revision() > reads.oldestRevision()) {
            keepIfRecent(evicted);
          }
        });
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
    trimDropped();
  }

  /** Notes the state after an entry or a snapshot, before any reader can see that state. */
  void reached(AppliedState view) {
    hashes.add(view, history.limitBytes());
  }

  /** Returns the place with this group's time and hash there, as far as they are known. */
  ChangeCursor own(ChangeCursor place) {
    return new ChangeCursor(
        place.revision(),
        millisOf(place.revision()),
        place.index(),
        place.ordinal(),
        hashes.after(place.lastEntry()));
  }

  /** Keeps the recent changes up to this revision, before a command drops them from the history. */
  void keepRecent(long upTo) {
    for (Changes next = history.at(upTo); next != null; next = history.at(next.revision() - 1)) {
      keepIfRecent(next);
      if (!dropped.containsKey(next.revision())) {
        return;
      }
    }
  }

  /**
   * A record lacks the replaced values, so a deletion that overflows the history takes little room
   * here.
   */
  private void keepIfRecent(Changes changes) {
    if (isRecent(changes.atMillis())) {
      ChangeRecord record =
          changes.revision() > reads.oldestRevision() ? loaded(record(changes)) : record(changes);
      droppedBytes +=
          dropped.put(changes.revision(), record) == null ? record.approximateBytes() : 0;
      trimDropped();
    }
  }

  /** Loads the values of a record that a reader still needs, since their files may go first. */
  private static ChangeRecord loaded(ChangeRecord record) {
    try {
      return record.withKeys(record.keys().stream().map(KeyWrite::inMemory).toList());
    } catch (UnreadableValueException reportedToTheReader) {
      return record;
    }
  }

  private void trimDropped() {
    while (!dropped.isEmpty()
        && (droppedBytes > history.limitBytes() / HISTORY_SHARE
            || !isRecent(dropped.firstEntry().getValue().atMillis()))) {
      droppedBytes -= dropped.pollFirstEntry().getValue().approximateBytes();
    }
  }

  private boolean isRecent(long millis) {
    return Math.abs(lastMillis - millis) <= GRACE_MILLIS;
  }

  /** Lets the journal begin after this entry, which has changed the state without records. */
  void restart(long index, long revisionAfter) {
    events.clear();
    entries.clear();
    dropped.clear();
    droppedBytes = 0;
    bytes = 0;
    revision = revisionAfter;
    floor = ChangeCursor.afterEntry(revisionAfter, index);
  }

  /** Returns whether the journal begins before the group's first revision. */
  boolean hasAllRevisions() {
    return floor.revision() == 0;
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
   * that place. If the hash proves the latter, the result's {@code to} contradicts the place.
   *
   * @param now the place after the last entry
   * @param atEnd the end of a result that reaches that place
   */
  @Nullable GroupChanges read(
      long group, ChangeCursor from, long bytesMax, ChangeCursor now, ChangeBatch.End atEnd) {
    reads.add(from.revision(), lastMillis);
    ChangeCursor own = own(from);
    if (from.withHash(own.hash()).contradicts(from)) {
      return new GroupChanges(List.of(), own, ChangeBatch.End.PARTIAL, List.of());
    }
    if (!from.covers(floor) || !now.covers(from) || own.contradicts(from)) {
      return null;
    }
    List<ChangeRecord> records = new ArrayList<>();
    ChangeCursor at = from.max(own);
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
      record = record.withHash(hashes.after(record.end().lastEntry()));
      records.add(record);
      size += record.approximateBytes();
      at = at.max(record.end());
    }
    return new GroupChanges(records, at.max(own(now)), atEnd, List.of());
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
    Changes changes = history.at(ofRevision);
    ChangeRecord found = changes == null ? dropped.get(ofRevision) : record(changes);
    return found == null || group == 0
        ? found
        : new ChangeRecord(
            group, found.end(), found.atMillis(), found.author(), found.keys(), List.of());
  }

  private static ChangeRecord record(Changes changes) {
    KeyWrite[] keys = new KeyWrite[changes.changes().size()];
    Arrays.setAll(keys, i -> write(changes.changes().get(i)));
    return new ChangeRecord(
        0,
        new ChangeCursor(changes.revision(), changes.atMillis(), changes.index(), 0),
        changes.atMillis(),
        changes.author(),
        List.of(keys),
        List.of());
  }

  /** Returns the time of a revision; 0 if the history lacks it, or if replicas may differ. */
  private long millisOf(long ofRevision) {
    Changes changes = history.at(ofRevision);
    return changes == null || changes.index() == Changes.NO_ENTRY ? 0 : changes.atMillis();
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
