package io.raftkv.application.store;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cache that keeps nothing. */
final class NoCache implements PointReadCache {
  @Override
  public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
    return load.apply(key);
  }

  @Override
  public void changed(Key key, VersionedValue newest) {}

  @Override
  public StoreStatistics.Cache statistics() {
    return new StoreStatistics.Cache(0, 0, 0, 0);
  }
}
