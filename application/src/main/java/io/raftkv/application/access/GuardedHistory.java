package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.edge.CallerShards;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The requests that drop history, as one caller may send them. */
record GuardedHistory(KeyValueStore store, Caller caller, UserAuth access) {
  CompletableFuture<WriteReply> compact(long revision) {
    return run(
        access.decide(caller, Action.COMPACT),
        () -> store.compact(revision).thenCompose(ended -> repeatedForOwner(revision, ended)));
  }

  /**
   * Repeats the compaction of a user's own shard if the directory has changed meanwhile. The state
   * machine then judges anew, and does not know whose shard it is.
   */
  private CompletableFuture<WriteReply> repeatedForOwner(long revision, WriteReply ended) {
    return ended instanceof WriteReply.Denied
            && !access.callers().isCurrent(caller)
            && access.callers().refreshed(caller)
                instanceof CallerRevalidator.Refreshed.Valid(Caller now)
            && new CallerShards(now, access.shards()).mayCompact()
        ? access.guarded(now).compact(revision)
        : CompletableFuture.completedFuture(ended);
  }

  CompletableFuture<WriteReply> leapAhead(long above) {
    return run(AccessPolicy.decide(caller.rights(), Action.COMPACT), () -> store.leapAhead(above));
  }

  private CompletableFuture<WriteReply> run(
      Decision decision, Supplier<CompletableFuture<WriteReply>> work) {
    return decision instanceof Decision.Denied(Denial why)
        ? CompletableFuture.completedFuture(audited(new WriteReply.Denied(why)))
        : work.get().thenApply(this::audited);
  }

  private WriteReply audited(WriteReply ended) {
    if (ended instanceof WriteReply.Denied(Denial why)) {
      access.audit().denied(caller, Auditor.word(Action.COMPACT), "", why);
    }
    return ended;
  }
}
