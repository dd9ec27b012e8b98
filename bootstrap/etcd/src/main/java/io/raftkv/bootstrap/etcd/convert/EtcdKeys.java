package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bolt.BoltCursor;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.etcd.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of etcd's database with their history, in our revisions, which are etcd's less one. The
 * values stay in the database, which must remain open.
 */
final class EtcdKeys implements OwnedKeys {

  /** The memory for a change of the history besides its key. */
  private static final int CHANGE_BYTES = 600;

  private final EtcdDatabase database;
  private final Set<Long> leases;
  private long revision;
  private long compacted;

  /** The newest version of each key, which may be a tombstone. */
  private final NavigableMap<Key, VersionedValue> newest = new TreeMap<>();

  /** The changes of each revision of the history, the last change first. */
  private final NavigableMap<Long, SequencedMap<Key, KeyChange>> changes = new TreeMap<>();

  /** The changes of the revision that still lacks a key's earlier version, by key. */
  private final Map<Key, Map<Key, KeyChange>> incomplete = new HashMap<>();

  private long historyBytesLeft;
  private long wholeHistoryBytes;

  /**
   * Reads and checks all versions.
   *
   * @param historyBytes the memory for the history; older revisions are left out
   */
  EtcdKeys(EtcdDatabase database, long historyBytes) throws IOException {
    this.database = database;
    leases = database.leases().keySet();
    revision = database.revision() - 1;
    compacted = Math.max(0, database.compacted() - 1);
    historyBytesLeft = historyBytes;
    long later = revision + 1;
    BoltCursor cursor = database.changes();
    for (var next = cursor.next(); next != null; next = cursor.next()) {
      long at = EtcdDatabase.revisionOf(next) - 1;
      checkOrder(at, later);
      later = at;
      // A restore that bumps the revision leaves an empty element, and compacts up to it.
      if (next.value().hasRemaining() || at > compacted) {
        add(at, next);
      }
    }
    checkOrder(0, later);
  }

  private void checkOrder(long earlier, long later) throws DamagedFileException {
    if (earlier > later || later - 1 > Math.max(earlier, compacted)) {
      throw new DamagedFileException("revision " + later + " is missing, or out of order");
    }
  }

  private void add(long at, BoltCursor.Element element) throws IOException {
    KeyValue stored = KeyValue.parseFrom(element.value());
    boolean isDeletion = EtcdDatabase.isDeletion(element);
    if (stored.getKey().isEmpty() || (!isDeletion && stored.getModRevision() != at + 1)) {
      throw new DamagedFileException("a change of revision " + (at + 1) + " is damaged");
    }
    Key key = Key.wrap(stored.getKey().toByteArray());
    // etcd never removes a key whose lease it has lost.
    boolean hasLostLease = !newest.containsKey(key) && !leases.contains(stored.getLease());
    Place place = new Place(database, element.valueOffset(), element.value().limit());
    VersionedValue version =
        VersionedValue.copy(
            isDeletion ? null : StoredValue.at(place, stored.getValue().size(), 0),
            stored.getVersion(),
            stored.getCreateRevision() - 1,
            at,
            Command.NO_DEADLINE,
            hasLostLease ? Command.NO_LEASE : stored.getLease());
    newest.putIfAbsent(key, version);
    addToHistory(key, version);
  }

  private void addToHistory(Key key, VersionedValue version) {
    long at = version.modRevision();
    wholeHistoryBytes += at >= compacted ? CHANGE_BYTES + key.size() : 0;
    if (at >= compacted && historyBytesLeft > 0) {
      changes.computeIfAbsent(at, _ -> new LinkedHashMap<>());
    }
    Map<Key, KeyChange> same = changes.get(at);
    if (same != null && same.containsKey(key)) {
      return; // only the last change of a key in a transaction was ever readable
    }
    Map<Key, KeyChange> later = incomplete.remove(key);
    if (later != null && !version.isTombstone()) {
      later.computeIfPresent(
          key, (_, next) -> new KeyChange(next.kind(), next.key(), next.now(), false, version));
    }
    if (same != null) {
      KeyChange.Kind kind = version.isTombstone() ? KeyChange.Kind.DELETE : KeyChange.Kind.PUT;
      same.put(key, new KeyChange(kind, key, version, false, null));
      incomplete.put(key, same);
      historyBytesLeft -= CHANGE_BYTES + key.size();
    }
  }

  /** Adds a change that only etcd's log has. Changes come in their order. */
  void apply(Key key, VersionedValue changed) {
    revision = changed.modRevision();
    VersionedValue now =
        VersionedValue.copy(
            changed.isTombstone() ? null : changed.value(),
            changed.version(),
            changed.createRevision(),
            revision,
            Command.NO_DEADLINE,
            changed.lease());
    VersionedValue before = newest.put(key, now);
    KeyChange.Kind kind = now.isTombstone() ? KeyChange.Kind.DELETE : KeyChange.Kind.PUT;
    changes
        .computeIfAbsent(revision, _ -> new LinkedHashMap<>())
        .putFirst(
            key,
            new KeyChange(
                kind, key, now, false, before == null || before.isTombstone() ? null : before));
  }

  /** Drops the history before a revision. */
  void compact(long upTo) {
    compacted = upTo;
    changes.headMap(upTo).clear();
  }

  /** Returns the memory with which no revision of the database's history is left out. */
  long wholeHistoryBytes() {
    return wholeHistoryBytes;
  }

  /** Returns the number of keys that take memory, with the deleted ones. */
  int size() {
    return newest.size();
  }

  /**
   * Returns the history, the newest revision first, as changes without a log entry. etcd records no
   * times.
   */
  List<Changes> history(long atMillis) {
    return changes.descendingMap().entrySet().stream()
        .map(
            one ->
                new Changes(
                    one.getKey(),
                    Changes.NO_ENTRY,
                    0,
                    atMillis,
                    List.copyOf(one.getValue().values()).reversed()))
        .toList();
  }

  @Override
  public KeyRanges ownedRanges() {
    return KeyRanges.ALL;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public int longestKeyBytes() {
    return newest.keySet().stream().mapToInt(Key::size).max().orElse(0);
  }

  @Override
  public boolean isVoid() {
    return false;
  }

  @Override
  public void scan(KeyRange range, Predicate<KeyEntry> visitor) {
    for (Map.Entry<Key, VersionedValue> one : range.within(newest).entrySet()) {
      if (!one.getValue().isTombstone()
          && !visitor.test(new KeyEntry(one.getKey(), one.getValue()))) {
        return;
      }
    }
  }

  @Override
  public void close() {}

  /** The place of a version in the database. */
  private record Place(EtcdDatabase database, long offset, int bytes)
      implements StoredValue.Location {
    @Override
    public byte[] read() {
      try {
        return database.version(offset, bytes).getValue().toByteArray();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public byte @Nullable [] cached() {
      return null;
    }

    @Override
    public void cache(byte[] value) {}
  }
}
