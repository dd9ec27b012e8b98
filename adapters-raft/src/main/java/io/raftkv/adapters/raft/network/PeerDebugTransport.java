package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.DebugFile;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.PeerChannels;
import io.raftkv.application.api.admin.DebugArchives;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Sends and receives the requests for a node's files of a bug report. Thread-safe. */
public final class PeerDebugTransport {
  private final PeerCalls peers;
  private volatile IntFunction<CompletableFuture<List<DebugFile>>> source =
      _ -> CompletableFuture.completedFuture(List.of());

  PeerDebugTransport(PeerChannels connections) {
    this.peers = new PeerCalls(connections, "");
  }

  /** Sets the source of this node's files, which takes the seconds of the flight recording. */
  public void serve(IntFunction<CompletableFuture<List<DebugFile>>> files) {
    source = files;
  }

  /** Returns this node's files for another node. */
  public CompletableFuture<List<DebugFile>> handle(int seconds) {
    return source.apply(Math.clamp(seconds, 0, DebugArchives.SECONDS_MAX));
  }

  /**
   * Returns the files of another node; none if that node is still starting or in another cluster.
   */
  public CompletableFuture<List<DebugFile>> fetch(
      String address, UUID clusterId, int seconds, Duration timeout) {
    return peers
        .call(address, new PeerMessage.FetchDebugFiles(clusterId, seconds), timeout)
        .thenApply(reply -> reply instanceof PeerMessage.DebugFiles(var files) ? files : List.of());
  }
}
