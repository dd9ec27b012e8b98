package io.raftkv.application.shard;

import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.txn.TransactionCounts;

/** Provides each caller with one key-value store over all groups. */
public final class ShardedStores implements StoreProvider {
  private final LocalReplicas groups;
  private final TransactionCounts counts = new TransactionCounts();

  public ShardedStores(LocalReplicas groups) {
    this.groups = groups;
  }

  @Override
  public KeyValueStore forCaller(Caller caller) {
    return new ShardedStore(groups, caller, counts);
  }

  /** Returns the counts of transactions over several shards. */
  public TransactionCounts transactions() {
    return counts;
  }
}
