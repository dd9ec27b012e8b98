package io.raftkv.application.shard;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import java.util.concurrent.CompletableFuture;

/** The requests of one caller that drop history. */
record Compactions(ShardGroups groups, Caller caller) {
  /**
   * Drops history in all groups, as far as they have come. The reply is that of the first group, or
   * that of a shard if only a shard had such history.
   */
  CompletableFuture<VisitReply> run(StoreCall.Write call) {
    Sender sender = Sender.of(caller);
    CompletableFuture<VisitReply> reply = LocalPlace.first(groups).write(sender, call);
    for (Shard shard : Part.live(groups)) {
      reply =
          reply.thenCombine(
              Part.own(shard, groups).write(sender, call),
              (first, other) -> isCompacted(first) ? first : other);
    }
    return reply;
  }

  private static boolean isCompacted(VisitReply reply) {
    return reply instanceof VisitReply.Written(WriteReply.Applied(Outcome.Compacted _));
  }
}
