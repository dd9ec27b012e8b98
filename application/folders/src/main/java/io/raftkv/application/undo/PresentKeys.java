package io.raftkv.application.undo;

import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.lock.KeyLocks;
import io.raftkv.application.undo.Diff.Difference;
import io.raftkv.application.undo.NetChanges.Net;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Compares what some changes have left of their keys with the present. */
record PresentKeys(KeyValueStore store, Executor worker) {
  /**
   * Adds the keys that differ from their old state. Reads them in pages, since their values may
   * have any size. Completes with null, or with the failure.
   */
  CompletableFuture<@Nullable ReadFailure> compare(
      NavigableMap<Key, Net> left, List<Difference> found) {
    if (left.isEmpty()) {
      return CompletableFuture.completedFuture(null);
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
                    yield addAll(left.headMap(last, true), page.entries(), found)
                        .thenCompose(_ -> compare(left.tailMap(last, false), found));
                  }
                  case ReadFailure why ->
                      CompletableFuture.<@Nullable ReadFailure>completedFuture(why);
                },
            worker);
  }

  private CompletableFuture<?> addAll(
      Map<Key, Net> changes, List<KeyEntry> entries, List<Difference> found) {
    Map<Key, VersionedValue> present = new HashMap<>();
    entries.forEach(entry -> present.put(entry.key(), entry.versioned()));
    List<CompletableFuture<Difference>> all = new ArrayList<>();
    changes.forEach(
        (key, net) -> {
          VersionedValue now = present.get(key);
          if (!Diff.areAlike(now, net.before())) {
            all.add(isUntouched(key, net, now).thenApply(is -> difference(key, net, now, is)));
          }
        });
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenRun(() -> all.forEach(each -> found.add(each.join())));
  }

  /** An expiry is no later write: the change itself has given the time to live. */
  private CompletableFuture<Boolean> isUntouched(Key key, Net net, @Nullable VersionedValue now) {
    VersionedValue left = net.after();
    if (now != null || left == null || !left.hasDeadline()) {
      return CompletableFuture.completedFuture(Diff.areAlike(now, left));
    }
    return store
        .history(key, Long.MAX_VALUE, 2, ReadConsistency.LINEARIZABLE)
        .thenApply(
            reply ->
                reply instanceof HistoryReply.Events past
                    && past.events().size() == 2
                    && past.events().getFirst().kind() == KeyChange.Kind.EXPIRE
                    && past.events().getLast().revision() == left.modRevision());
  }

  private static Difference difference(
      Key key, Net net, @Nullable VersionedValue now, boolean isUntouched) {
    if (isContender(key, net.before()) || isContender(key, net.after())) {
      return new Difference(key, net.before(), net.after(), Obstacle.LOCK);
    }
    return isUntouched && !net.isInterrupted()
        ? new Difference(key, net.before(), now, null)
        : new Difference(key, net.before(), net.after(), Obstacle.CHANGED);
  }

  private static boolean isContender(Key key, @Nullable VersionedValue version) {
    return version != null && KeyLocks.isContender(new KeyEntry(key, version));
  }
}
