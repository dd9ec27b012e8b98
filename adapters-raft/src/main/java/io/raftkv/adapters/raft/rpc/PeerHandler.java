package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the requests that peers send to one group. Thread-safe. */
public interface PeerHandler {
  /** Returns the response; must not block. If the future fails, the call ends with an error. */
  CompletableFuture<PeerMessage> handle(PeerMessage request);

  /** Handles the request of a caller that may have named its timeline. */
  default CompletableFuture<PeerMessage> handle(PeerMessage request, Caller caller) {
    return handle(request);
  }

  /**
   * Begins or continues the transfer of a snapshot. The caller closes the stream. May block.
   *
   * @throws IOException if no snapshot is new enough, or the transfer cannot continue
   */
  InputStream transfer(PeerMessage.TransferSnapshot request) throws IOException;

  /** Returns why a candidate whose log ends there gets no vote of this node; null if it may. */
  @Nullable String objectionToVote(LogPosition end);

  /** Notes that the node at the address seems to be lost; must not block. */
  default void peerLost(String address, PeerLoss sign) {}
}
