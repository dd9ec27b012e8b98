package io.raftkv.application.shard.rpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The port that carries a {@link ShardRequest} to another node. Thread-safe. */
@FunctionalInterface
public interface ShardTransport {
  /** The transport of a node that is alone. */
  ShardTransport NONE =
      (_, _, _) ->
          CompletableFuture.completedFuture(
              new ShardResponse.NoResponse(false, "there is no other node"));

  /**
   * Sends the request to the node at the address. Does not block.
   *
   * @param address where other nodes reach the node, {@code host:port}
   * @return the response; {@link ShardResponse.NoResponse} if none comes in time
   */
  CompletableFuture<ShardResponse> send(String address, ShardRequest request, Duration timeout);
}
