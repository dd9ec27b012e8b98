package io.raftkv.application.api.admin;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The shards of a server without peers, which has none. */
final class NoShards implements Shards {
  @Override
  public List<View> list() {
    return List.of();
  }

  @Override
  public List<Host> hosts() {
    return List.of();
  }

  @Override
  public List<NoSplitRange> noSplitRanges() {
    return List.of();
  }

  @Override
  public CompletableFuture<Reply> change(Request request) {
    return CompletableFuture.completedFuture(
        new Reply.Failed(
            new Cluster.ChangeReply.Refused(
                "standalone",
                "a server without peers has no shards: they spread work over the nodes of a cluster")));
  }
}
