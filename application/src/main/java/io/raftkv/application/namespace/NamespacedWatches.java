package io.raftkv.application.namespace;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.List;

/** The watches as seen from a {@link Namespace}, whose keys lack the root prefix. */
final class NamespacedWatches implements Watches {
  private final Watches watches;
  private final Namespace namespace;

  NamespacedWatches(Watches watches, Namespace namespace) {
    this.watches = watches;
    this.namespace = namespace;
  }

  @Override
  public Watch open(WatchQuery query, Watcher watcher) {
    return watches.open(
        new WatchQuery(
            namespace.toStore(query.range()),
            query.kinds(),
            query.startRevision(),
            query.delivered(),
            query.initial(),
            query.progressInterval(),
            query.resume(),
            query.mayStartStale(),
            query.refusesFuture()),
        new Watcher() {
          @Override
          public boolean isReady() {
            return watcher.isReady();
          }

          @Override
          public void next(WatchSignal signal) {
            watcher.next(toCaller(signal));
          }

          @Override
          public void next(WatchSignal signal, ResumeToken after) {
            watcher.next(toCaller(signal), after);
          }

          @Override
          public void pause() {
            watcher.pause();
          }
        });
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return watches.isInOneShard(namespace.toStore(range));
  }

  private WatchSignal toCaller(WatchSignal signal) {
    return switch (signal) {
      case WatchSignal.Initial(long revision, var entries, boolean last) ->
          new WatchSignal.Initial(revision, namespace.toCaller(entries), last);
      case WatchSignal.Changed(Changes of, var shown, var positions, boolean hasMore) ->
          new WatchSignal.Changed(
              of.with(List.of()), shown.stream().map(this::toCaller).toList(), positions, hasMore);
      case WatchSignal.Opened _, WatchSignal.Progress _, WatchSignal.Ended _ -> signal;
    };
  }

  private KeyChange toCaller(KeyChange change) {
    return new KeyChange(
        change.kind(),
        namespace.toCaller(change.key()),
        change.now(),
        change.conditional(),
        change.before());
  }
}
