package io.raftkv.application.namespace;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.key.KeyRange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The watches without the changes from before a {@link Tenancy}, by the rules of {@link
 * TenancyStore}. Keys still have their root prefix.
 */
public record TenancyWatches(Watches watches, Tenancy tenancy) implements Watches {
  @Override
  public Watch open(WatchQuery query, Watcher watcher) {
    Filter filter = new Filter(query, watcher);
    Watch watch = watches.open(query, filter);
    filter.opened.complete(watch);
    return watch;
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return watches.isInOneShard(range);
  }

  /** Skips earlier revisions with all their parts, or ends the watch at the first one. */
  private final class Filter implements Watcher {
    private final CompletableFuture<Watch> opened = new CompletableFuture<>();
    private final WatchQuery query;
    private final Watcher watcher;
    private boolean isWithinRevision;
    private Tenancy.@Nullable Start later; // null if the current revision is the tenancy's own
    private boolean hasEnded;

    Filter(WatchQuery query, Watcher watcher) {
      this.query = query;
      this.watcher = watcher;
    }

    @Override
    public void next(WatchSignal signal) {
      if (passes(signal)) {
        watcher.next(signal);
      }
    }

    @Override
    public void next(WatchSignal signal, ResumeToken after) {
      if (passes(signal)) {
        watcher.next(signal, after);
      }
    }

    private boolean passes(WatchSignal signal) {
      if (hasEnded || !(signal instanceof WatchSignal.Changed part)) {
        return !hasEnded;
      }
      if (!isWithinRevision) {
        later =
            part.shown().isEmpty()
                ? null
                : tenancy.startAfter(part.shown().getFirst().key(), part.of().revision());
      }
      isWithinRevision = part.hasMore();
      if (later != null && !later.isEmpty()) {
        hasEnded = true;
        watcher.next(
            query.resume() == null
                ? new WatchSignal.Compacted(query.startRevision(), later.revision() + 1)
                : WatchSignal.Compacted.OVER_SHARDS);
        var _ = opened.thenAccept(Watch::cancel);
      }
      return later == null;
    }

    @Override
    public boolean isReady() {
      return watcher.isReady();
    }

    @Override
    public void pause() {
      watcher.pause();
    }
  }
}
