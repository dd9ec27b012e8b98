package io.raftkv.application.watch;

import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.key.KeyRange;
import java.util.function.Supplier;

/** Opens watches for callers who may not see all keys. Thread-safe. */
@FunctionalInterface
public interface PermittedWatches extends Watches {
  /** Opens a watch on the keys that the permit allows. */
  Watch open(WatchQuery query, WatchPermit permit, Watcher watcher);

  @Override
  default Watch open(WatchQuery query, Watcher watcher) {
    return open(query, WatchPermit.FULL, watcher);
  }

  /** Returns the watches of one caller. Each watch gets a permit of its own. */
  default Watches under(Supplier<WatchPermit> permits) {
    return new Watches() {
      @Override
      public Watch open(WatchQuery query, Watcher watcher) {
        return PermittedWatches.this.open(query, permits.get(), watcher);
      }

      @Override
      public boolean isInOneShard(KeyRange range) {
        return PermittedWatches.this.isInOneShard(range);
      }
    };
  }
}
