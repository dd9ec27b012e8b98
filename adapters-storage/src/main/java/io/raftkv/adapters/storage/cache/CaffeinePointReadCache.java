package io.raftkv.adapters.storage.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.stats.CacheStats;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A point-read cache built on Caffeine, with a limited number of entries.
 *
 * <p>A load holds the lock of its entry while it reads the index, and the cache learns of a change
 * after the index has it. So either the load sees the change, or the change replaces or removes the
 * loaded value.
 *
 * <p>The first read of a key leaves the cache as it is, and a second read soon afterwards adds the
 * key. Making room for a key costs several times what a read of the index costs, so it must pay
 * off.
 *
 * <p>A write never adds a key to the cache. Making room for the key would cost several times what
 * the write itself costs, also for each write that a start replays.
 */
public final class CaffeinePointReadCache implements PointReadCache {
  /** The most removed keys to look up. For more, the cache begins anew. */
  private static final int INVALIDATED_MAX = 5_000;

  private final Caffeine<Object, Object> builder;
  private final AdmissionFilter admission;

  /**
   * The cache in use. A new one takes its place when the key space is replaced. A load under way
   * may have read the old key space, and puts its result into the old cache, which is no longer
   * read.
   */
  private volatile Generation generation;

  /**
   * A cache that serves until the key space is replaced.
   *
   * @param earlier the statistics of all caches before this one
   */
  private record Generation(Cache<Key, VersionedValue> cache, CacheStats earlier) {
    CacheStats stats() {
      return earlier.plus(cache.stats());
    }
  }

  /**
   * Creates an empty cache.
   *
   * @param maxEntries the largest number of keys in the cache
   * @param timeToLive the time after which an entry is dropped; zero keeps entries while there is
   *     room
   */
  public CaffeinePointReadCache(long maxEntries, Duration timeToLive) {
    // Evicting a key costs less than waking another thread for that.
    builder = Caffeine.newBuilder().executor(Runnable::run).maximumSize(maxEntries).recordStats();
    if (!timeToLive.isZero()) {
      builder.expireAfterWrite(timeToLive);
    }
    admission = new AdmissionFilter(maxEntries);
    generation = new Generation(builder.build(), CacheStats.empty());
  }

  @Override
  public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
    Cache<Key, VersionedValue> cache = generation.cache();
    VersionedValue cached = cache.getIfPresent(key);
    if (cached != null) {
      return cached;
    }
    if (!admission.isRepeated(key)) {
      return load.apply(key);
    }
    VersionedValue loaded = cache.get(key, load);
    if (loaded != null && loaded.isTombstone()) {
      cache.invalidate(key); // the tombstone of a bulk removal would keep the old value in memory
    }
    return loaded;
  }

  @Override
  public void changed(Key key, VersionedValue newest) {
    Cache<Key, VersionedValue> cache = generation.cache();
    if (!newest.isTombstone() && cache.asMap().containsKey(key)) {
      cache.put(key, newest);
    } else {
      cache.invalidate(key); // waits for a load under way, which may have read the old value
    }
  }

  @Override
  public void removed(List<KeyChange> removals) {
    if (removals.size() > Math.min(INVALIDATED_MAX, generation.cache().estimatedSize())) {
      replaced();
    } else {
      PointReadCache.super.removed(removals);
    }
  }

  @Override
  public void replaced() {
    generation = new Generation(builder.build(), generation.stats());
  }

  @Override
  public StoreStatistics.Cache statistics() {
    Generation current = generation;
    CacheStats stats = current.stats();
    return new StoreStatistics.Cache(
        stats.hitCount(),
        stats.missCount() - stats.loadCount(), // a read that loads a key misses it twice
        current.cache().estimatedSize(),
        stats.evictionCount());
  }
}
