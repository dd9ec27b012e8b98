package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The outcome of a complete {@link MultiShardDelete}. Every group with some of its keys records the
 * outcome before the client gets it.
 *
 * <p>Another attempt may still be under way. If its shard map had other split keys, its parts have
 * ids that no group knows, and would delete keys that the client writes next.
 */
record DeletionRecord(
    WriteRouter router, List<KeyRange> ranges, RequestId id, RangeDeletionReply.Done done) {
  private static final WriteReply DONE =
      new WriteReply.Applied(new Outcome.ShardCommandApplied(0, false));
  private static final WriteReply MOVED = new WriteReply.Refused(Refusal.MOVED);

  /** Records the outcome in the groups. Returns the reply for the client. */
  CompletableFuture<RangeDeletionReply> recordEverywhere() {
    return new RetryBudget(router.groups())
        .repeat(
            () -> WriteRoute.of(ranges, router.groups()).thenCompose(this::recordAlong),
            MOVED::equals)
        .thenApply(
            reply ->
                isDone(reply)
                    ? done
                    : new RangeDeletionReply.Stopped(
                        done.keys(),
                        new WriteReply.Unknown(
                            "a shard has not confirmed the end of the deletion; repeat it")));
  }

  private CompletableFuture<WriteReply> recordAlong(WriteRoute route) {
    if (route.refusal() != null) {
      return CompletableFuture.completedFuture(new WriteReply.Refused(route.refusal()));
    }
    if (route.holders().size() <= 1 && route.former().isEmpty()) {
      return CompletableFuture.completedFuture(DONE); // the outcome has come from the only holder
    }
    return recordInHolders(route);
  }

  private CompletableFuture<WriteReply> recordInHolders(WriteRoute route) {
    TwoPhaseCommand.RecordedOutcome recorded =
        new TwoPhaseCommand.RecordedOutcome(
            DedupRules.clientOf(router.context().authContext(), id),
            id.sequence(),
            new Outcome.RangeDeleted(done.revision(), done.keys(), null),
            id.fingerprint());
    CompletableFuture<WriteReply> all = CompletableFuture.completedFuture(DONE);
    for (Map.Entry<Long, List<KeyRange>> holder : route.holders().entrySet()) {
      all =
          all.thenCombine(
              ShardLocator.byId(holder.getKey(), router.groups())
                  .submit(
                      new TwoPhaseCommand.RecordOutcome(KeyRanges.of(holder.getValue()), recorded)),
              (one, other) -> isDone(one) ? other : one);
    }
    return all;
  }

  private static boolean isDone(WriteReply reply) {
    return reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied _);
  }
}
