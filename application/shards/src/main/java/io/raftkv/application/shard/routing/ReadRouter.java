package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Routes one caller's reads to the group that serves their keys. */
public record ReadRouter(LocalReplicas groups, RequestContext context) {
  /**
   * Reads keys of one shard. The reply comes once this node knows every change of the users and
   * their rights that the group knew when it read. The caller is authorized by that auth state
   * afterwards, so a linearizable read obeys each revocation that was acknowledged before it.
   *
   * @param shard null for the first group
   */
  public <R> CompletableFuture<R> read(@Nullable Shard shard, KvRequest.Read<R> request) {
    if (shard == null) {
      return groups.first().store().forSender(context).execute(request);
    }
    // While keys move, a replica of the old group may not know yet that the new one has them.
    CompletableFuture<ShardHandle.ReadResult<R>> read =
        read(
            ShardLocator.candidates(shard, groups),
            shard.isMoving() ? request.linearizable() : request);
    return request.consistency() == ReadConsistency.STALE
        ? read.thenApply(ShardHandle.ReadResult::reply)
        : read.thenCompose(
            result ->
                awaitAuthRevision(groups, result.authRevision())
                    .thenApply(
                        reached ->
                            reached.refusal() == null
                                ? result.reply()
                                : request.refused(reached.refusal())));
  }

  private <R> CompletableFuture<ShardHandle.ReadResult<R>> read(
      List<ShardHandle> candidates, KvRequest.Read<R> request) {
    CompletableFuture<ShardHandle.ReadResult<R>> read =
        groups.shardClient().watermarks().read(candidates.getFirst(), context, request);
    return candidates.size() == 1
        ? read
        : read.thenCompose(
            result ->
                request.refusal(result.reply()) == Refusal.MOVED
                    ? read(candidates.subList(1, candidates.size()), request)
                    : read);
  }

  /** Waits until this node knows the auth state of that revision. */
  public static CompletableFuture<ReadBarrier.Reached> awaitAuthRevision(
      LocalReplicas groups, long authRevision) {
    return authRevision <= groups.cluster().auth().revision()
        ? CompletableFuture.completedFuture(new ReadBarrier.Reached(null))
        : groups.cluster().whenCurrent();
  }
}
