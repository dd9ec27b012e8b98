package io.raftkv.application.undo;

import io.raftkv.application.api.kv.ChangeSelection;
import io.raftkv.application.api.kv.ChangesReply.Position;
import io.raftkv.application.api.kv.ChangesReply.Row;
import io.raftkv.application.api.kv.ChangesReply.Rows;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.Reads;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The net effect of all selected changes on the keys of one page. Each key belongs to the page of
 * its newest selected write. For one request.
 */
final class NetChanges {
  private final Reads reads;
  private final ChangeSelection selection;
  private final SequencedMap<Key, Net> keys = new LinkedHashMap<>();
  private ChangeDiff.@Nullable Place cut;

  /**
   * A key before the first selected write and after the last. A version is null if it was absent.
   *
   * @param newest the last of these writes
   * @param place where a page that begins with the key would begin
   * @param isInterrupted whether another write lies between two of the selected ones
   */
  record Net(
      @Nullable VersionedValue before,
      @Nullable VersionedValue after,
      Position newest,
      ChangeDiff.Place place,
      boolean isInterrupted) {
    private Net since(Write earlier) {
      return new Net(
          earlier.before,
          after,
          newest,
          place,
          isInterrupted || !Difference.areAlike(earlier.after, before));
    }
  }

  /** The effect of one revision on a key. */
  private record Write(@Nullable VersionedValue before, @Nullable VersionedValue after) {}

  NetChanges(Reads reads, ChangeSelection selection) {
    this.reads = reads;
    this.selection = selection;
  }

  SequencedMap<Key, Net> keys() {
    return keys;
  }

  /**
   * Returns the place of the first key that was left out for the size of an older value, or null.
   */
  ChangeDiff.@Nullable Place cut() {
    return cut;
  }

  /** Adds the keys of a revision from a place on, unless a newer revision of the page has them. */
  void addOwn(RevisionReply.Part part, Position at, ChangeDiff.Place from) {
    NavigableMap<Key, Write> writes = writesOf(part);
    (from.key() == null ? writes : writes.tailMap(from.key(), true))
        .forEach(
            (key, write) ->
                keys.putIfAbsent(key, new Net(write.before, write.after, at, from.at(key), false)));
  }

  private static NavigableMap<Key, Write> writesOf(RevisionReply.Part part) {
    NavigableMap<Key, Write> writes = new TreeMap<>();
    part.before().forEach(old -> writes.put(old.key(), new Write(old.versioned(), null)));
    for (KeyEntry written : part.after()) {
      Write known = writes.get(written.key());
      writes.put(
          written.key(), new Write(known == null ? null : known.before, written.versioned()));
    }
    return writes;
  }

  /** Follows some keys through the other selected revisions, from the newest to the oldest. */
  CompletableFuture<Void> follow(NavigableSet<Key> open, @Nullable Position before) {
    open.retainAll(keys.keySet());
    if (before == null || open.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<KeyRange> ranges = open.stream().map(KeyRange::of).toList();
    return reads
        .read(ChangeDiff.list(ranges, before, selection), Rows.class)
        .thenCompose(
            rows -> {
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (Row row : rows.rows()) {
                RevisionReply.Part versions = row.versions();
                Position at = row.position();
                done =
                    versions == null
                        ? done.thenCompose(_ -> read(ranges, at, 0))
                        : done.thenRun(() -> addOther(versions, at));
              }
              return done.thenRun(this::cutLargeValues).thenCompose(_ -> follow(open, rows.next()));
            });
  }

  private CompletableFuture<Void> read(List<KeyRange> ranges, Position at, long offset) {
    return reads
        .read(
            new KvRequest.ReadRevision(ranges, at.group(), at.revision(), offset),
            RevisionReply.Part.class)
        .thenCompose(
            part -> {
              addOther(part, at);
              cutLargeValues();
              return part.next() == 0
                  ? CompletableFuture.completedFuture(null)
                  : read(ranges, at, part.next());
            });
  }

  private void addOther(RevisionReply.Part part, Position at) {
    writesOf(part)
        .forEach(
            (key, write) -> {
              Net net = keys.get(key);
              int order =
                  net == null
                      ? 0
                      : at.group() == net.newest.group()
                          ? Long.compare(at.revision(), net.newest.revision())
                          : at.compareTo(net.newest);
              if (order > 0) {
                keys.remove(key); // an earlier page has it
              } else if (net != null && order < 0) {
                keys.put(key, net.since(write));
              }
            });
  }

  /** Leaves the keys to the next page for whose older values this one has no room. */
  private void cutLargeValues() {
    long bytes = 0;
    int room = 0;
    for (Map.Entry<Key, Net> each : keys.entrySet()) {
      bytes +=
          each.getKey().size()
              + Difference.sizeOf(each.getValue().before)
              + Difference.sizeOf(each.getValue().after);
      if (room > 0 && bytes > Reads.BYTES_MAX) {
        break;
      }
      room++;
    }
    while (keys.size() > room) {
      cut = Objects.requireNonNull(keys.pollLastEntry()).getValue().place;
    }
  }
}
