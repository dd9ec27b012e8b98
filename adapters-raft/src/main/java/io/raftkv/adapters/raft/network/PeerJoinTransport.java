package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends and receives the requests to join a cluster through the peers' port. Thread-safe. */
public final class PeerJoinTransport {
  private static final ChangeReply NOT_READY = new ChangeReply.Unavailable(Refusal.NO_LEADER);

  private final PeerCalls peers;
  private volatile Handler handler = (_, _) -> CompletableFuture.completedFuture(NOT_READY);

  /** The handler of another node's request. It must not block. */
  @FunctionalInterface
  public interface Handler {
    /** Adds the node, if its token allows that. The token is empty if the node has none. */
    CompletableFuture<ChangeReply> join(JoinRequest request, String token);
  }

  PeerJoinTransport(PeerChannels connections) {
    this.peers = new PeerCalls(connections, "");
  }

  public void serve(Handler requests) {
    handler = requests;
  }

  /** Works as {@link Handler#join}. */
  public CompletableFuture<ChangeReply> handle(JoinRequest request, String token) {
    return handler.join(request, token);
  }

  /** Asks the member at the address to add this node. Fails if the member does not answer. */
  public CompletableFuture<ChangeReply> send(
      String address, JoinRequest request, String token, Duration timeout) {
    return peers
        .call(address, new PeerMessage.Join(request, token), timeout)
        .thenApply(reply -> reply instanceof PeerMessage.Changed(var made) ? made : NOT_READY);
  }
}
