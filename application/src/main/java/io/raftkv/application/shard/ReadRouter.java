package io.raftkv.application.shard;

import io.raftkv.application.api.KvRequest;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ReadBarrier;
import io.raftkv.application.visit.RequestContext;
import io.raftkv.application.visit.ShardResponse;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The reads of one sender, on their way to the group that serves their keys. */
record ReadRouter(LocalReplicas groups, RequestContext sender) {
  /**
   * Reads keys of one shard. The reply comes once this node knows every change of the users and
   * their rights that the group knew when it read. The caller is judged by that directory
   * afterwards, so a linearizable read obeys each revocation that was acknowledged before it.
   *
   * @param shard null for the first group
   */
  CompletableFuture<ShardResponse> read(@Nullable Shard shard, KvRequest.Read call) {
    if (shard == null) {
      return LocalShard.first(groups).read(sender, call);
    }
    // While keys move, a replica of the old group may not know yet that the new one has them.
    CompletableFuture<ShardResponse> reply =
        read(
            ShardLocator.candidates(shard, groups),
            shard.isMoving() ? RevisionWatermarks.linearizable(call) : call);
    return call.consistency() == ReadConsistency.STALE
        ? reply
        : reply.thenCompose(
            now ->
                knowing(groups, directoryOf(now))
                    .thenApply(
                        reached ->
                            reached.refusal() == null ? now : call.refused(reached.refusal())));
  }

  private CompletableFuture<ShardResponse> read(List<ShardHandle> places, KvRequest.Read call) {
    CompletableFuture<ShardResponse> reply =
        groups.distant().shown().read(places.getFirst(), sender, call);
    return places.size() == 1
        ? reply
        : reply.thenCompose(
            now ->
                now.refusal() == Refusal.MOVED
                    ? read(places.subList(1, places.size()), call)
                    : reply);
  }

  private static long directoryOf(ShardResponse reply) {
    return switch (reply) {
      case ShardResponse.Found(var _, long directory) -> directory;
      case ShardResponse.Listed(var _, long directory) -> directory;
      default -> 0;
    };
  }

  /** Waits until this node knows the directory of that revision. */
  static CompletableFuture<ReadBarrier.Reached> knowing(
      LocalReplicas groups, long directoryRevision) {
    Group first = groups.first();
    return directoryRevision <= first.stateMachine().directory().revision()
        ? CompletableFuture.completedFuture(new ReadBarrier.Reached(null))
        : first.readGate().whenReadable(ReadConsistency.LINEARIZABLE);
  }
}
