package io.raftkv.application.undo;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.undo.Diff.Difference;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One page of the differences that one revision has made, as a plan for a {@link Revert}. A key
 * that has since changed to something else is a conflict. One that has its old state again is left
 * out.
 */
public final class ChangeDiff {
  private final KeyValueStore store;
  private final Executor worker;

  /** The result of a comparison. */
  public sealed interface Reply {}

  /**
   * The differences of one part of the revision, in ascending order.
   *
   * @param next the offset of the next page; 0 on the last one
   */
  public record Page(List<Difference> differences, long next) implements Reply {}

  /** The revision or the present keys could not be read. */
  public record Failed(ReadFailure why) implements Reply {}

  /** Creates a comparison. The worker may have to wait for values on disk. */
  public ChangeDiff(KeyValueStore store, Executor worker) {
    this.store = store;
    this.worker = worker;
  }

  /** Compares the keys of the range that the revision has changed, from an offset on. */
  public CompletableFuture<Reply> page(KeyRange range, ChangeId id, long offset) {
    return store
        .execute(new KvRequest.ReadRevision(List.of(range), id.group(), id.revision(), offset))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case RevisionReply.Part part ->
                      compare(changesOf(part), new ArrayList<>(), part.next());
                  case ReadFailure why -> CompletableFuture.completedFuture(new Failed(why));
                },
            worker);
  }

  private static NavigableMap<Key, Difference> changesOf(RevisionReply.Part part) {
    NavigableMap<Key, Difference> changes = new TreeMap<>();
    for (KeyEntry old : part.before()) {
      changes.put(old.key(), new Difference(old.key(), old.versioned(), null, null));
    }
    for (KeyEntry written : part.after()) {
      Difference known = changes.get(written.key());
      VersionedValue old = known == null ? null : known.old();
      changes.put(written.key(), new Difference(written.key(), old, written.versioned(), null));
    }
    return changes;
  }

  /** Reads the present keys in pages, since their values may have any size. */
  private CompletableFuture<Reply> compare(
      NavigableMap<Key, Difference> left, List<Difference> found, long next) {
    if (left.isEmpty()) {
      return new Diff(store, worker).withObstacles(found).thenApply(all -> new Page(all, next));
    }
    List<KeyRange> keys = left.keySet().stream().map(KeyRange::of).toList();
    return store
        .scan(
            new PageQuery(
                keys, 0, false, Diff.KEYS_MAX, Diff.BYTES_MAX, ReadConsistency.LINEARIZABLE))
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case PageReply.Page page -> {
                    Key last = page.hasMore() ? page.entries().getLast().key() : left.lastKey();
                    addAll(left.headMap(last, true).values(), page.entries(), found);
                    yield compare(left.tailMap(last, false), found, next);
                  }
                  case ReadFailure why -> CompletableFuture.completedFuture(new Failed(why));
                },
            worker);
  }

  private static void addAll(
      Collection<Difference> changes, List<KeyEntry> entries, List<Difference> found) {
    Map<Key, VersionedValue> present = new HashMap<>();
    entries.forEach(entry -> present.put(entry.key(), entry.versioned()));
    for (Difference change : changes) {
      VersionedValue now = present.get(change.key());
      if (areAlike(now, change.old())) {
        continue;
      }
      Obstacle obstacle = areAlike(now, change.now()) ? null : Obstacle.CHANGED;
      if (isContender(change.key(), change.old()) || isContender(change.key(), change.now())) {
        obstacle = Obstacle.LOCK;
      }
      found.add(
          new Difference(
              change.key(), change.old(), obstacle == null ? now : change.now(), obstacle));
    }
  }

  private static boolean isContender(Key key, @Nullable VersionedValue version) {
    return version != null && KeyLocks.isContender(new KeyEntry(key, version));
  }

  /** Revisions do not count: they differ between shards, and after an earlier undo. */
  private static boolean areAlike(@Nullable VersionedValue one, @Nullable VersionedValue other) {
    return (one == null || other == null)
        ? (one == null && other == null)
        : Diff.hasSameContent(one, other);
  }
}
