package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.domain.shard.ShardMap;

/** Provides the key-value store for the requests of a caller. Thread-safe; cheap. */
@FunctionalInterface
public interface StoreProvider {
  /** Returns the store for the caller. Its writes carry the caller's auth context and trace. */
  KeyValueStore forCaller(Caller caller);

  /** Returns the shard map as this node knows it now. */
  default ShardMap shards() {
    return ShardMap.EMPTY;
  }
}
