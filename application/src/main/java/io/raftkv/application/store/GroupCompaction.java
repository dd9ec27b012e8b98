package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One group's part of a {@link KvRequest.CompactAll}. */
public final class GroupCompaction {
  private GroupCompaction() {}

  /** Compacts the group by plain compactions, which nodes of every version know. */
  public static CompletableFuture<WriteReply> run(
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
