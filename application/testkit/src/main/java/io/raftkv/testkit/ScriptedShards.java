package io.raftkv.testkit;

import io.raftkv.application.api.admin.Shards;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Shards that give the replies of the test, and record the requests. */
public final class ScriptedShards implements Shards {
  /** The requests, oldest first. */
  public final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  public volatile List<View> views = List.of();

  public volatile List<Host> hosts = List.of();

  public volatile List<NoSplitRange> noSplitRanges = List.of();

  /** The reply to each change. */
  public volatile Reply reply = new Reply.Begun(3);

  public ScriptedShards() {}

  @Override
  public List<View> list() {
    return views;
  }

  @Override
  public List<Host> hosts() {
    return hosts;
  }

  @Override
  public List<NoSplitRange> noSplitRanges() {
    return noSplitRanges;
  }

  @Override
  public CompletableFuture<Reply> change(Request request) {
    requests.add(request);
    return CompletableFuture.completedFuture(reply);
  }
}
