package io.raftkv.simulation.cluster;

import io.raftkv.adapters.raft.wire.RecordCodec;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.shard.rpc.FeedResponse;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Carries requests for shards over the simulated network, in the real encoding. */
record SimulatedShardTransport(SimulatedCluster cluster, SimulatedProcess process)
    implements ShardTransport {
  private static final RecordCodec<ShardRequest> REQUESTS = new RecordCodec<>(ShardRequest.class);
  private static final RecordCodec<ShardResponse> RESPONSES =
      new RecordCodec<>(ShardResponse.class);

  @Override
  public CompletableFuture<ShardResponse> send(
      String address, ShardRequest request, Duration timeout) {
    Server other = Objects.requireNonNull(cluster.node(address)).server();
    if (other == null) {
      return process
          .after(Duration.ofMillis(5))
          .thenApply(_ -> new ShardResponse.NoResponse(false, "refused"));
    }
    if (mayArriveTwice(request.body()) && process.simulator().random().chance(0.01)) {
      process.simulator().count(RareEvent.MESSAGE_REPEATED);
      process.runAfter(
          process.simulator().random().millis(1, 5_000),
          () -> {
            var _ = call(other, request, timeout);
          });
    }
    return call(other, request, timeout);
  }

  /** Returns whether the sender would repeat the request, and would report no refusal as final. */
  private static boolean mayArriveTwice(ShardRequest.Body body) {
    return switch (body) {
      case ShardRequest.Propose(Command.TwoPhaseOp(TwoPhaseCommand step), _, _) ->
          !(step instanceof TwoPhaseCommand.Commit);
      case ShardRequest.Propose(Command.ShardOp(ShardCommand step), _, _) ->
          !step.canUndoLaterSteps();
      case ShardRequest.EndCopy _, ShardRequest.SyncAuthState _ -> true;
      default -> false;
    };
  }

  private CompletableFuture<ShardResponse> call(
      Server other, ShardRequest request, Duration timeout) {
    return cluster
        .network()
        .call(
            process,
            other.process(),
            timeout,
            () -> other.respond(copy(REQUESTS, request)).thenApply(this::encoded))
        .thenApply(
            response ->
                switch (response) {
                  case Network.Response.Received(ShardResponse received) -> received;
                  case Network.Response.Missing(boolean wasSent) ->
                      new ShardResponse.NoResponse(wasSent, "no response");
                });
  }

  /**
   * A slow watch's value may leave the history before it is sent. The real call fails then, too.
   */
  private ShardResponse encoded(ShardResponse response) {
    if (response instanceof FeedResponse.Events) {
      try {
        var _ = RESPONSES.encode(response);
      } catch (UnreadableValueException e) {
        if (e.getCause() instanceof NoSuchElementException) {
          return new ShardResponse.NoResponse(true, e.toString());
        }
      }
    }
    return copy(RESPONSES, response);
  }

  private <T> T copy(RecordCodec<T> codec, T message) {
    try {
      return codec.decode(ByteBuffer.wrap(codec.encode(message)));
    } catch (MalformedBytesException | RuntimeException e) {
      process.simulator().fail(e);
      return message;
    }
  }
}
