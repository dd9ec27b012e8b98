package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One group's part of a {@link KvRequest.CompactAll}. */
public final class GroupCompaction {
  private GroupCompaction() {}

  /**
   * Compacts the group and then drops that history, by commands that nodes of every version know.
   *
   * @param log takes the second command, for which the first has authorized the caller
   */
  public static CompletableFuture<WriteReply> run(
      KvRequest.CompactAll request,
      Function<KvRequest.Compact, CompletableFuture<WriteReply>> group,
      Function<Command.Internal, CompletableFuture<WriteReply>> log) {
    return compact(request, group)
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome outcome)
                        && (outcome instanceof Outcome.Compacted
                            || outcome instanceof Outcome.AlreadyCompacted)
                    ? log.apply(Command.Expire.droppingHistory(request.revision()))
                        .thenApply(
                            dropped -> dropped instanceof WriteReply.Applied ? reply : dropped)
                    : CompletableFuture.completedFuture(reply));
  }

  private static CompletableFuture<WriteReply> compact(
      KvRequest.CompactAll request,
      Function<KvRequest.Compact, CompletableFuture<WriteReply>> group) {
    CompletableFuture<WriteReply> first = group.apply(new KvRequest.Compact(request.revision()));
    if (request.revision() != KvRequest.CompactAll.NEWEST) {
      return first;
    }
    return first
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.RevisionNotReached(long newest))
                    ? group.apply(new KvRequest.Compact(newest))
                    : first)
        .thenApply(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.AlreadyCompacted(long oldest))
                    ? new WriteReply.Applied(new Outcome.Compacted(oldest))
                    : reply);
  }
}
