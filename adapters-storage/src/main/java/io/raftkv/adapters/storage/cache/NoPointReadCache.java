package io.raftkv.adapters.storage.cache;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cache that keeps nothing and reads the index each time, for {@code cache.enabled=false}. */
public final class NoPointReadCache implements PointReadCache {
  public NoPointReadCache() {}

  @Override
  public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
    return load.apply(key);
  }

  @Override
  public void removed(List<KeyChange> removals) {}

  @Override
  public void changed(Key key, VersionedValue newest) {}

  @Override
  public StoreStatistics.Cache statistics() {
    return new StoreStatistics.Cache(0, 0, 0, 0);
  }
}
