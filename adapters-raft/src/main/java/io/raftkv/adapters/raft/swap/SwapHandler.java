package io.raftkv.adapters.raft.swap;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The handler of the peer port during a swap, before the member has a log. Thread-safe.
 *
 * @param callers gets the report of each caller
 */
record SwapHandler(Supplier<SwapStatus> own, Consumer<SwapStatus> callers, SwapFolder folder)
    implements PeerHandler {

  @Override
  public CompletableFuture<PeerMessage> handle(PeerMessage request) {
    SwapStatus caller = SwapStatus.in(request);
    if (caller == null) {
      return CompletableFuture.completedFuture(new PeerMessage.NotLeader());
    }
    callers.accept(caller);
    return CompletableFuture.completedFuture(own.get().message());
  }

  @Override
  public InputStream transfer(PeerMessage.TransferSnapshot request) throws IOException {

    InputStream in = folder.openSnapshot();
    try {
      // Checked after the opening, since the member may replace its seed at any time.
      Seed seed = own.get().seed();
      if (seed == null || !seed.id().equals(request.fetch().clusterId())) {
        throw new IOException("this node no longer has that state");
      }
      in.skipNBytes(request.offset());
      return in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  @Override
  public String objectionToVote(LogPosition end) {
    return "this node has no log yet";
  }
}
