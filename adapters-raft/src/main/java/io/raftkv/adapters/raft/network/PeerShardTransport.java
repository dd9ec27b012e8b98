package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.adapters.raft.wire.RecordCodec;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends and receives requests for shards over the peer connections. Thread-safe. */
@SuppressWarnings("exports") // some methods are public only for other packages of this module
public final class PeerShardTransport implements ShardTransport {
  private static final RecordCodec<ShardRequest> REQUESTS = new RecordCodec<>(ShardRequest.class);
  private static final RecordCodec<ShardResponse> RESPONSES =
      new RecordCodec<>(ShardResponse.class);

  private final PeerCalls peers;
  private volatile Function<ShardRequest, CompletableFuture<ShardResponse>> handler =
      _ -> CompletableFuture.completedFuture(new ShardResponse.NoReplica());

  PeerShardTransport(PeerChannels connections) {
    this.peers = new PeerCalls(connections, ""); // every node takes part in the first group
  }

  /** Sets the handler for the requests of other nodes from now on. */
  public void receive(Function<ShardRequest, CompletableFuture<ShardResponse>> requestHandler) {
    handler = requestHandler;
  }

  @Override
  public CompletableFuture<ShardResponse> send(
      String address, ShardRequest shardRequest, Duration deadline) {
    PeerMessage message = new PeerMessage.ShardCall(bytes(REQUESTS.encode(shardRequest)));
    return peers.call(address, message, deadline).handle(PeerShardTransport::reply);
  }

  private static PeerMessage.Bytes bytes(byte[] encoded) {
    return new PeerMessage.Bytes(ByteBuffer.wrap(encoded));
  }

  private static ShardResponse reply(@Nullable PeerMessage response, @Nullable Throwable error) {
    if (response instanceof PeerMessage.ShardReply(PeerMessage.Bytes encoded)) {
      try {
        return RESPONSES.decode(encoded.buffer());
      } catch (MalformedBytesException e) {
        return new ShardResponse.NoResponse(true, String.valueOf(e.getMessage()));
      }
    }
    boolean wasSent = !(error instanceof PeerUnreachableException why) || why.wasSent();
    return new ShardResponse.NoResponse(
        wasSent, error == null ? "another node gave an unexpected answer" : error.toString());
  }

  /** Returns the response that makes the caller ask another node. */
  public static PeerMessage noReplica() {
    return new PeerMessage.ShardReply(bytes(RESPONSES.encode(new ShardResponse.NoReplica())));
  }

  /** Handles the request of another node. */
  public CompletableFuture<PeerMessage> handle(PeerMessage.Bytes message) {
    ShardRequest shardRequest;
    try {
      shardRequest = REQUESTS.decode(message.buffer());
    } catch (MalformedBytesException e) {
      return CompletableFuture.failedFuture(e);
    }
    return handler
        .apply(shardRequest)
        .thenApply(reply -> new PeerMessage.ShardReply(bytes(RESPONSES.encode(reply))));
  }
}
