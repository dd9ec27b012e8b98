package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Routes one caller's reads to the group that serves their keys. */
public record ReadRouter(LocalReplicas groups, RequestContext sender) {
  /**
   * Reads keys of one shard. The reply comes once this node knows every change of the users and
   * their rights that the group knew when it read. The caller is authorized by that auth state
   * afterwards, so a linearizable read obeys each revocation that was acknowledged before it.
   *
   * @param shard null for the first group
   */
  public <R> CompletableFuture<R> read(@Nullable Shard shard, KvRequest.Read<R> call) {
    if (shard == null) {
      return groups.first().store().forSender(sender).execute(call);
    }
    // While keys move, a replica of the old group may not know yet that the new one has them.
    CompletableFuture<ShardHandle.ReadResult<R>> read =
        read(ShardLocator.candidates(shard, groups), shard.isMoving() ? call.linearizable() : call);
    return call.consistency() == ReadConsistency.STALE
        ? read.thenApply(ShardHandle.ReadResult::reply)
        : read.thenCompose(
            result ->
                knowing(groups, result.authRevision())
                    .thenApply(
                        reached ->
                            reached.refusal() == null
                                ? result.reply()
                                : call.refused(reached.refusal())));
  }

  private <R> CompletableFuture<ShardHandle.ReadResult<R>> read(
      List<ShardHandle> candidates, KvRequest.Read<R> call) {
    CompletableFuture<ShardHandle.ReadResult<R>> read =
        groups.distant().shown().read(candidates.getFirst(), sender, call);
    return candidates.size() == 1
        ? read
        : read.thenCompose(
            result ->
                call.refusal(result.reply()) == Refusal.MOVED
                    ? read(candidates.subList(1, candidates.size()), call)
                    : read);
  }

  /** Waits until this node knows the auth state of that revision. */
  public static CompletableFuture<ReadBarrier.Reached> knowing(
      LocalReplicas groups, long directoryRevision) {
    Group first = groups.first();
    return directoryRevision <= first.stateMachine().authState().revision()
        ? CompletableFuture.completedFuture(new ReadBarrier.Reached(null))
        : first.readGate().whenReadable(ReadConsistency.LINEARIZABLE);
  }
}
