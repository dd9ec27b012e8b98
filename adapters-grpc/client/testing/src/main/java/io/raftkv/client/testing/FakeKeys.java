package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import io.raftkv.protocol.v1.EventType;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.KeyValue;
import io.raftkv.protocol.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The fake store's key space: all versions of all keys, and the changes of each revision. Not
 * thread-safe.
 */
final class FakeKeys {
  /** A version of a key, or its deletion. */
  record Stored(
      ByteString value,
      long version,
      long created,
      long modified,
      long deadline,
      long lease,
      boolean gone) {}

  private final NavigableMap<ByteString, List<Stored>> keys =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final TreeMap<Long, WatchResponse> history = new TreeMap<>();
  private List<WatchResponse.Event> events = new ArrayList<>();
  private long revision;
  private long floor;
  private long floorMillis;
  private long nowMillis = 1_700_000_000_000L;

  long revision() {
    return revision;
  }

  /** Returns the oldest revision that can be read. Changes are kept only for later revisions. */
  long floor() {
    return floor;
  }

  long nowMillis() {
    return nowMillis;
  }

  private static Stored newest(List<Stored> versions) {
    return versions.get(versions.size() - 1);
  }

  /**
   * Moves the time forward, and removes the keys that have expired or that are attached to ended
   * leases, at one revision.
   *
   * @param ended returns the leases that end by this time
   */
  void advance(long millis, LongFunction<Set<Long>> ended) {
    nowMillis += millis;
    Set<Long> leases = ended.apply(nowMillis);
    List<ByteString> expired = new ArrayList<>();
    keys.forEach(
        (key, versions) -> {
          Stored newest = newest(versions);
          boolean late = newest.deadline() > 0 && newest.deadline() <= nowMillis;
          if (!newest.gone() && (late || leases.contains(newest.lease()))) {
            expired.add(key);
          }
        });
    expired.forEach(key -> remove(key, EventType.EVENT_TYPE_EXPIRE));
    commit();
  }

  /** Returns the keys that are attached to a lease, in order. */
  List<ByteString> keysOf(long lease) {
    return keys.entrySet().stream()
        .filter(entry -> newest(entry.getValue()).lease() == lease)
        .map(Map.Entry::getKey)
        .toList();
  }

  void compact(long upTo) {
    floor = Math.max(floor, Math.min(upTo, revision));
    if (history.containsKey(floor)) {
      floorMillis = changes(floor).getTimestampMillis();
    }
    history.headMap(floor, true).clear();
    keys.values()
        .forEach(
            versions -> {
              while (versions.size() > 1 && versions.get(1).modified() <= floor) {
                versions.remove(0);
              }
            });
    keys.values()
        .removeIf(
            versions ->
                versions.size() == 1
                    && versions.get(0).gone()
                    && versions.get(0).modified() <= floor);
  }

  /** Returns the newest version of a key, or null if the key does not exist. */
  @Nullable Stored get(ByteString key) {
    return at(key, Long.MAX_VALUE);
  }

  private @Nullable Stored at(ByteString key, long at) {
    Stored found = null;
    for (Stored stored : keys.getOrDefault(key, List.of())) {
      if (stored.modified() <= at) {
        found = stored;
      }
    }
    return found == null || found.gone() ? null : found;
  }

  /** Returns the revision to read at. Refuses revisions that are not kept. */
  long readable(long requested) {
    if (requested > revision) {
      throw FakeRefusal.futureRevision(revision);
    }
    if (requested != 0 && requested < floor) {
      throw FakeRefusal.compacted(floor);
    }
    return requested == 0 ? revision : requested;
  }

  /** Works as the method above, unless there is a time. */
  long readable(long requested, long atMillis) {
    if (atMillis == 0) {
      return readable(requested);
    }
    if (atMillis > nowMillis) {
      throw FakeRefusal.invalid("future_time", "that time has not come yet; see FakeRaftKv.now");
    }
    if (atMillis < floorMillis) {
      throw FakeRefusal.compacted(floor);
    }
    long found = revision;
    while (found > floor && changes(found).getTimestampMillis() > atMillis) {
      found--;
    }
    return found;
  }

  /** Returns a key as a message, or null if the key does not exist. */
  @Nullable KeyValue read(ByteString key, long at, boolean withValue) {
    Stored stored = at(key, at);
    return stored == null ? null : message(key, stored, withValue);
  }

  private KeyValue message(ByteString key, Stored stored, boolean withValue) {
    KeyValue.Builder kv =
        KeyValue.newBuilder()
            .setKey(key)
            .setVersion(stored.version())
            .setCreateRevision(stored.created())
            .setModRevision(stored.modified())
            .setLease(stored.lease());
    if (withValue) {
      kv.setValue(stored.value());
    }
    if (stored.deadline() > 0) {
      kv.setTtlMillis(Math.max(0, stored.deadline() - nowMillis));
    }
    return kv.build();
  }

  /** Returns the keys of a range in order, deleted keys included. */
  List<ByteString> keysIn(KeyRange range, boolean reverse) {
    NavigableMap<ByteString, List<Stored>> part = reverse ? keys.descendingMap() : keys;
    return part.keySet().stream().filter(key -> contains(range, key)).toList();
  }

  static boolean contains(KeyRange range, ByteString key) {
    var order = ByteString.unsignedLexicographicalComparator();
    return switch (range.getKeysCase()) {
      case KEY -> range.getKey().equals(key);
      case PREFIX -> key.startsWith(range.getPrefix());
      case INTERVAL ->
          order.compare(range.getInterval().getStart(), key) <= 0
              && (range.getInterval().getEnd().isEmpty()
                  || order.compare(key, range.getInterval().getEnd()) < 0);
      case KEYS_NOT_SET -> throw FakeRefusal.invalidRange();
    };
  }

  /** Writes a key in the revision that {@link #commit} makes next. Returns the key's version. */
  long put(ByteString key, ByteString value, long deadline, long lease) {
    Stored before = get(key);
    Stored now =
        new Stored(
            value,
            before == null ? 1 : before.version() + 1,
            before == null ? revision + 1 : before.created(),
            revision + 1,
            deadline,
            lease,
            false);
    add(key, now);
    event(EventType.EVENT_TYPE_PUT, message(key, now, true), before);
    return now.version();
  }

  /**
   * Deletes a key in the revision that {@link #commit} makes next. Returns whether the key existed.
   */
  boolean remove(ByteString key, EventType type) {
    Stored before = get(key);
    if (before == null) {
      return false;
    }
    add(key, new Stored(ByteString.EMPTY, 0, 0, revision + 1, 0, 0, true));
    event(type, KeyValue.newBuilder().setKey(key).setModRevision(revision + 1).build(), before);
    return true;
  }

  void setDeadline(ByteString key, Stored before, long deadline) {
    Stored now =
        new Stored(
            before.value(),
            before.version(),
            before.created(),
            revision + 1,
            deadline,
            before.lease(),
            false);
    add(key, now);
    event(EventType.EVENT_TYPE_TTL, message(key, now, true), before);
  }

  private void add(ByteString key, Stored stored) {
    List<Stored> versions = keys.computeIfAbsent(key, absent -> new ArrayList<>());
    if (!versions.isEmpty() && newest(versions).modified() == stored.modified()) {
      versions.remove(versions.size() - 1);
    }
    versions.add(stored);
  }

  private void event(EventType type, KeyValue kv, @Nullable Stored before) {
    WatchResponse.Event.Builder event = WatchResponse.Event.newBuilder().setType(type).setKv(kv);
    if (before != null) {
      event.setPrevious(message(kv.getKey(), before, true));
    }
    events.add(event.build());
  }

  /** Makes a revision of the pending changes, if there are any. */
  void commit() {
    if (events.isEmpty()) {
      return;
    }
    revision++;
    WatchResponse.Builder changes = WatchResponse.newBuilder();
    changes
        .getChangesBuilder()
        .setRevision(revision)
        .addAllEvents(events)
        .setIndex(revision)
        .setTerm(1)
        .setTimestampMillis(nowMillis);
    history.put(revision, changes.build());
    events = new ArrayList<>();
  }

  /** Returns the changes of a revision. */
  WatchResponse.Changes changes(long of) {
    WatchResponse changes = history.get(of);
    if (changes == null) {
      throw FakeRefusal.watchCompacted(of, floor + 1);
    }
    return changes.getChanges();
  }
}
