package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The deletion of key ranges in one group, at one revision.
 *
 * @param scan reads the deleted keys from the history
 */
record GroupDeletion(
    RangeDeletion deletion, Function<PageQuery, CompletableFuture<PageReply>> scan) {
  CompletableFuture<RangeDeletionReply> run(
      Function<Command, CompletableFuture<WriteReply>> submit) {
    int keys = deletion.atOnceKeys() > 0 ? deletion.atOnceKeys() : Integer.MAX_VALUE;
    return submit
        .apply(
            new Command.DeleteRange(
                deletion.ranges(), keys, Long.MAX_VALUE, true, deletion.deletedBefore()))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.RangeDeleted outcome)
                    ? withPrevious(
                        outcome.revision(), Math.max(0, outcome.keys() - deletion.deletedBefore()))
                    : CompletableFuture.completedFuture(new RangeDeletionReply.Stopped(0, reply)));
  }

  /** Reads the deleted keys as they were at the revision before, if the caller wants them. */
  private CompletableFuture<RangeDeletionReply> withPrevious(long revision, long keys) {
    long room = deletion.previousBytes();
    if (room == 0 || keys == 0) {
      return CompletableFuture.completedFuture(
          new RangeDeletionReply.Done(revision, keys, List.of(), true));
    }
    int limit = (int) Math.min(keys, Integer.MAX_VALUE);
    return scan.apply(
            new PageQuery(
                deletion.ranges(), revision - 1, false, limit, room, ReadConsistency.LINEARIZABLE))
        .thenApply(
            reply -> {
              List<KeyEntry> read =
                  reply instanceof PageReply.Page page ? page.entries() : List.of();
              // A page has one key of any size.
              boolean fits = read.size() != 1 || read.getFirst().versioned().value().size() <= room;
              List<KeyEntry> previous = fits ? read : List.of();
              return new RangeDeletionReply.Done(revision, keys, previous, previous.size() == keys);
            });
  }
}
