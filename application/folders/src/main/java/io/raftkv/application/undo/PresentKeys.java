package io.raftkv.application.undo;

import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.Obstacle;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.undo.NetChanges.Net;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Compares what some changes have left of their keys with the present. */
record PresentKeys(Reads reads) {
  /** Returns the keys that differ from their old state, in ascending order. */
  CompletableFuture<List<Difference>> compare(Map<Key, Net> keys) {
    List<CompletableFuture<Difference>> all = new ArrayList<>();
    return reads
        .forEach(
            new TreeSet<>(keys.keySet()),
            (key, now) -> {
              Net net = Objects.requireNonNull(keys.get(key));
              if (!Difference.areAlike(now, net.before())) {
                all.add(isUntouched(key, net, now).thenApply(is -> difference(key, net, now, is)));
              }
            })
        .thenCompose(_ -> CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  /** An expiry is no later write: the change itself has given the time to live. */
  private CompletableFuture<Boolean> isUntouched(Key key, Net net, @Nullable VersionedValue now) {
    VersionedValue left = net.after();
    if (now != null || left == null || !left.hasDeadline()) {
      return CompletableFuture.completedFuture(Difference.areAlike(now, left));
    }
    return reads
        .store()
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
    return isUntouched && !net.isInterrupted()
        ? Difference.of(key, net.before(), now)
        : Difference.of(key, net.before(), net.after()).skipped(Obstacle.CHANGED);
  }
}
