package io.raftkv.application.store;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Deletes key ranges in steps, for one request. It proposes one command after the other until no
 * key is left. Commands of other callers are applied in between.
 */
final class ChunkedDelete {
  /** The greatest number of keys to delete in one step. A step takes about a millisecond. */
  static final int KEYS_PER_STEP = 500;

  /** The greatest total size of the values to delete in one step, unless one is larger. */
  private static final long BYTES_PER_STEP = 4L << 20;

  private final RangeDeletion deletion;
  private final Function<Command, CompletableFuture<WriteReply>> submit;
  private final Function<PageQuery, CompletableFuture<PageReply>> scan;
  private final CompletableFuture<RangeDeletionReply> reply = new CompletableFuture<>();
  private final List<KeyEntry> previous = new ArrayList<>();
  private long previousBytes;
  private boolean hasAllPrevious = true;
  private List<KeyRange> left;
  private long deleted;

  /**
   * Creates a deletion that has not begun.
   *
   * @param submit proposes a command
   * @param scan reads the deleted keys from history
   */
  ChunkedDelete(
      RangeDeletion deletion,
      Function<Command, CompletableFuture<WriteReply>> submit,
      Function<PageQuery, CompletableFuture<PageReply>> scan) {
    this.deletion = deletion;
    this.submit = submit;
    this.scan = scan;
    this.left = deletion.ranges();
  }

  CompletableFuture<RangeDeletionReply> begin() {
    run();
    return reply;
  }

  /** Takes steps until one has to wait. A loop avoids recursion if the log replies at once. */
  private void run() {
    while (true) {
      CompletableFuture<Boolean> step = step();
      if (!step.isDone()) {
        var _ =
            step.whenComplete(
                (more, error) -> {
                  if (error != null) {
                    reply.completeExceptionally(error);
                  } else if (more) {
                    run();
                  }
                });
        return;
      }
      try {
        if (!step.join()) {
          return;
        }
      } catch (RuntimeException error) {
        reply.completeExceptionally(error);
        return;
      }
    }
  }

  /** Deletes some keys. Returns whether another step must follow. */
  private CompletableFuture<Boolean> step() {
    boolean atOnce = deletion.atOnceKeys() > 0;
    Command command =
        new Command.DeleteRange(
            left,
            atOnce ? deletion.atOnceKeys() : KEYS_PER_STEP,
            atOnce ? Long.MAX_VALUE : BYTES_PER_STEP,
            atOnce,
            deletion.deletedBefore() + deleted);
    return submit
        .apply(command)
        .thenCompose(
            stepReply -> {
              if (stepReply instanceof WriteReply.Applied(Outcome.RangeDeleted outcome)) {
                return deletion.previousBytes() == 0
                    ? CompletableFuture.completedFuture(isUnfinished(outcome))
                    : addPrevious(outcome).thenApply(_ -> isUnfinished(outcome));
              }
              reply.complete(new RangeDeletionReply.Stopped(deleted, stepReply));
              return CompletableFuture.completedFuture(false);
            });
  }

  /** Returns the number of keys that were deleted in this group. */
  private long keysOf(Outcome.RangeDeleted outcome) {
    return Math.max(0, outcome.keys() - deletion.deletedBefore());
  }

  private boolean isUnfinished(Outcome.RangeDeleted outcome) {
    deleted = keysOf(outcome);
    Key next = outcome.next();
    if (next == null) {
      reply.complete(
          new RangeDeletionReply.Done(outcome.revision(), deleted, previous, hasAllPrevious));
      return false;
    }
    // Without the keys before the next one, whose tombstones would take ever longer to pass.
    left = left.stream().map(range -> range.from(next, true)).filter(r -> !r.isEmpty()).toList();
    return true;
  }

  /** Reads the keys that a step has deleted, as they were at the revision before. */
  private CompletableFuture<?> addPrevious(Outcome.RangeDeleted outcome) {
    long keys = Math.max(0, keysOf(outcome) - deleted);
    long room = deletion.previousBytes() - previousBytes;
    if (keys == 0 || room <= 0 || !hasAllPrevious) {
      hasAllPrevious &= keys == 0;
      return CompletableFuture.completedFuture(null);
    }
    int limit = (int) Math.min(keys, Integer.MAX_VALUE);
    return scan.apply(
            new PageQuery(
                left, outcome.revision() - 1, false, limit, room, ReadConsistency.LINEARIZABLE))
        .thenAccept(page -> addPrevious(page, keys));
  }

  private void addPrevious(PageReply reply, long keys) {
    if (!(reply instanceof PageReply.Page page)) {
      hasAllPrevious = false;
      return;
    }
    for (KeyEntry entry : page.entries()) {
      previousBytes += entry.versioned().value().size();
    }
    if (previousBytes <= deletion.previousBytes()) { // a page has one key of any size
      previous.addAll(page.entries());
    }
    hasAllPrevious = previousBytes <= deletion.previousBytes() && page.entries().size() == keys;
  }
}
