package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.cluster.WriteGate;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Provides each caller with one key-value store over all groups. */
public final class ShardedStores implements WriteGate.Router {
  private final LocalReplicas groups;
  private final TransactionCounts counts = new TransactionCounts();

  public ShardedStores(LocalReplicas groups) {
    this.groups = groups;
  }

  @Override
  public KeyValueStore forCaller(Caller caller) {
    return new ShardedStore(groups, caller, counts);
  }

  @Override
  public CompletableFuture<@Nullable Outcome> recall(
      RequestContext sender, KvRequest.Write<?> write, RequestId id) {
    return WriteRoute.of(WriteRouter.ranges(write), groups)
        .thenCompose(route -> route.lookupOutcomeEverywhere(groups, sender, id))
        .<@Nullable Outcome>thenApply(ShardResponse.StoredOutcome::outcome);
  }

  /** Returns the counts of transactions over several shards. */
  public TransactionCounts transactions() {
    return counts;
  }
}
