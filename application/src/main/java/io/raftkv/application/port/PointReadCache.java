package io.raftkv.application.port;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of the newest versions of keys, in front of the ordered index.
 *
 * <p>The apply thread calls {@link #changed} after the index has the new version. A load that runs
 * at the same time must not leave an older version in the cache. Thread-safe.
 */
public interface PointReadCache extends ChangeListener {
  /**
   * Returns the newest version of the key, and loads it if it is not cached. Returns null if there
   * is no version.
   */
  @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load);

  /** Returns the counters since the start, and the current size. */
  StoreStatistics.Cache statistics();
}
