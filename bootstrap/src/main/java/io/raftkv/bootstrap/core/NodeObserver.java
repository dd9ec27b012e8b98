package io.raftkv.bootstrap.core;

import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.store.HistoryCompactor;

/** The port for the metrics of a node as a whole. Thread-safe. */
public interface NodeObserver {
  NodeObserver NONE = new NodeObserver() {};

  /** Returns a store that counts the requests to this one. */
  default KeyValueStore metered(KeyValueStore store) {
    return store;
  }

  /** Notes history that has ended early. */
  default void evicted(HistoryCompactor.Eviction eviction) {}

  /** Notes a change of the shards that this node has begun by itself. */
  default void changed(BalancerAction.Kind kind) {}
}
