package io.raftkv.application.shard.rpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The other nodes of the cluster, as a node sees them that needs their help. Thread-safe. */
@FunctionalInterface
public interface ShardTransport {
  /** The neighbours of a node that is alone. */
  ShardTransport NONE =
      (_, _, _) ->
          CompletableFuture.completedFuture(
              new ShardResponse.NoResponse(false, "there is no other node"));

  /**
   * Asks the node at the address. Does not block.
   *
   * @param address where other nodes reach the node, {@code host:port}
   * @return the answer; {@link ShardResponse.NoResponse} if none comes in time
   */
  CompletableFuture<ShardResponse> ask(String address, ShardRequest visit, Duration deadline);
}
