package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The net effect of all selected changes on the keys of one of their revisions. It leaves out the
 * keys that a newer selected revision has touched, so each key belongs to one revision. For one
 * request.
 */
final class NetChanges {
  private static final int ROWS_IN_READ = 100;

  private final KeyValueStore store;
  private final Executor worker;
  private final ChangeSelection selection;
  private final Position own;
  private final NavigableMap<Key, Net> keys;
  private @Nullable Key cut;

  /**
   * A key before the first selected write and after the last. A version is null if it was absent.
   *
   * @param isInterrupted whether another write lies between two of the selected ones
   */
  record Net(
      @Nullable VersionedValue before, @Nullable VersionedValue after, boolean isInterrupted) {
    private Net since(Net earlier) {
      return new Net(earlier.before, after, isInterrupted || !Diff.areAlike(earlier.after, before));
    }

    private long bytes() {
      return (before == null ? 0L : before.value().size())
          + (after == null ? 0 : after.value().size());
    }
  }

  /** Begins with what the revision at this position has done to the keys. */
  NetChanges(
      KeyValueStore store,
      Executor worker,
      ChangeSelection selection,
      Position own,
      NavigableMap<Key, Net> keys) {
    this.store = store;
    this.worker = worker;
    this.selection = selection;
    this.own = own;
    this.keys = new TreeMap<>(keys);
  }

  static NavigableMap<Key, Net> of(RevisionReply.Part part) {
    NavigableMap<Key, Net> changes = new TreeMap<>();
    for (KeyEntry old : part.before()) {
      changes.put(old.key(), new Net(old.versioned(), null, false));
    }
    for (KeyEntry written : part.after()) {
      Net known = changes.get(written.key());
      changes.put(
          written.key(), new Net(known == null ? null : known.before, written.versioned(), false));
    }
    return changes;
  }

  NavigableMap<Key, Net> keys() {
    return keys;
  }

  /** Returns the first key that was left out for the size of its older value; null if none was. */
  @Nullable Key cut() {
    return cut;
  }

  /** Reads the other selected revisions of the keys. Completes with null, or with the failure. */
  CompletableFuture<@Nullable ReadFailure> read() {
    return selection.isSingle() ? done(null) : list(Position.after(Long.MAX_VALUE));
  }

  private static CompletableFuture<@Nullable ReadFailure> done(@Nullable ReadFailure why) {
    return CompletableFuture.completedFuture(why);
  }

  private List<KeyRange> ranges() {
    return keys.keySet().stream().map(KeyRange::of).toList();
  }

  private CompletableFuture<@Nullable ReadFailure> list(@Nullable Position before) {
    if (before == null || keys.isEmpty()) {
      return done(null);
    }
    return store
        .execute(
            new KvRequest.ListChanges(
                ranges(), before, 0, 1, ROWS_IN_READ, ReadConsistency.LINEARIZABLE, selection))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case Rows rows -> take(rows, 0, 0);
                  case ReadFailure why -> done(why);
                },
            worker);
  }

  private CompletableFuture<@Nullable ReadFailure> take(Rows rows, int index, long offset) {
    if (index == rows.rows().size() || keys.isEmpty()) {
      return list(rows.next());
    }
    Row row = rows.rows().get(index);
    Position at = row.position();
    if (at.equals(own) || !selection.contains(at.group(), at.revision(), row.label())) {
      return take(rows, index + 1, 0);
    }
    boolean isNewer =
        at.group() == own.group() ? at.revision() > own.revision() : at.compareTo(own) > 0;
    return store
        .execute(new KvRequest.ReadRevision(ranges(), at.group(), at.revision(), offset))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case RevisionReply.Part part -> {
                    add(of(part), isNewer);
                    yield part.next() == 0
                        ? take(rows, index + 1, 0)
                        : take(rows, index, part.next());
                  }
                  case ReadFailure why -> done(why);
                },
            worker);
  }

  private void add(Map<Key, Net> other, boolean isNewer) {
    if (isNewer) {
      keys.keySet().removeAll(other.keySet());
      return;
    }
    other.forEach((key, earlier) -> keys.computeIfPresent(key, (_, net) -> net.since(earlier)));
    long bytes = 0;
    for (Map.Entry<Key, Net> entry : keys.entrySet()) {
      bytes += entry.getKey().size() + entry.getValue().bytes();
      if (bytes > Diff.BYTES_MAX && !entry.getKey().equals(keys.firstKey())) {
        cut = entry.getKey();
        keys.tailMap(entry.getKey(), true).clear();
        return;
      }
    }
  }
}
