package io.raftkv.application.undo;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The conditional writes that undo one page of a {@link Diff}. Each key succeeds or fails by
 * itself. The same changes may be sent again: a key that has the wanted state counts as reverted.
 */
public final class Revert {
  private final KeyValueStore store;
  private final Executor worker;
  private final Map<Key, Obstacle> skipped = new ConcurrentSkipListMap<>();
  private final Queue<RevisionId> written = new ConcurrentLinkedQueue<>();
  private volatile @Nullable WriteReply failure;

  /**
   * The end of the writes.
   *
   * @param skipped the keys that were left as they are
   * @param failure why other keys may not have been written either; null if all were
   * @param written the revisions that the writes have made
   */
  public record Result(
      Map<Key, Obstacle> skipped, @Nullable WriteReply failure, List<RevisionId> written) {}

  /** Creates a revert. The worker may have to wait for values on disk. */
  public Revert(KeyValueStore store, Executor worker) {
    this.store = store;
    this.worker = worker;
  }

  /**
   * Applies changes of distinct keys. Call this method once.
   *
   * @param groupOf returns the group of a key. Each group gets its own batch, which costs less than
   *     a transaction over shards
   */
  public CompletableFuture<Result> run(List<Command.Change> changes, ToLongFunction<Key> groupOf) {
    Map<Long, List<Command.Change>> batches = new TreeMap<>();
    for (Command.Change change : changes) {
      if (change instanceof Command.Put put && store.deadlines().isOver(put.deadlineMillis())) {
        skipped.put(put.key(), Obstacle.EXPIRED);
      } else {
        batches
            .computeIfAbsent(groupOf.applyAsLong(change.key()), _ -> new ArrayList<>())
            .add(change);
      }
    }
    return writeAll(batches.values(), groupOf, true)
        .thenCompose(_ -> recheckAll(changes))
        .thenApply(_ -> new Result(skipped, failure, List.copyOf(written)));
  }

  /**
   * Applies all changes of distinct keys in one transaction, or none. If the result skips a key,
   * nothing was written. Call this method once.
   */
  public CompletableFuture<Result> runAtomically(List<Command.Change> changes) {
    return store
        .batch(changes, null)
        .thenComposeAsync(
            reply -> {
              if (obstacle(reply) == Obstacle.CHANGED) {
                return findConflicts(changes, reply);
              }
              failure = reply instanceof WriteReply.Applied(Outcome.BatchApplied _) ? null : reply;
              return CompletableFuture.completedFuture(null);
            },
            worker)
        .thenApply(_ -> new Result(skipped, failure, List.of()));
  }

  /** Notes the keys that have changed, unless an earlier attempt has applied all the changes. */
  private CompletableFuture<Void> findConflicts(List<Command.Change> changes, WriteReply refusal) {
    AtomicBoolean isApplied = new AtomicBoolean(true);
    return readEach(
            changes,
            (change, reply) -> {
              isApplied.compareAndSet(true, isInEffect(change, reply));
              if (breaks(change.precondition(), reply)) {
                skipped.put(change.key(), Obstacle.CHANGED);
              }
            })
        .thenRun(
            () -> {
              if (isApplied.get()) {
                skipped.clear();
              } else if (skipped.isEmpty() && failure == null) {
                failure = refusal; // the key has come and gone
              }
            });
  }

  private CompletableFuture<Void> writeAll(
      Collection<List<Command.Change>> batches, ToLongFunction<Key> groupOf, boolean mayRead) {
    return CompletableFuture.allOf(
        batches.stream()
            .map(batch -> write(batch, groupOf, mayRead))
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Writes a batch. If a key prevents that, halves the batch until the key is alone.
   *
   * @param mayRead whether to look for changed keys first, so that the others stay one change
   */
  private CompletableFuture<Void> write(
      List<Command.Change> batch, ToLongFunction<Key> groupOf, boolean mayRead) {
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .batch(batch, null)
        .thenComposeAsync(
            reply -> {
              Obstacle obstacle = obstacle(reply);
              if (obstacle == Obstacle.CHANGED && mayRead && batch.size() > 1) {
                return withoutChanged(batch)
                    .thenComposeAsync(rest -> write(rest, groupOf, false), worker);
              }
              if (obstacle != null && batch.size() > 1) {
                int half = batch.size() / 2;
                return writeAll(
                    List.of(batch.subList(0, half), batch.subList(half, batch.size())),
                    groupOf,
                    mayRead);
              }
              if (obstacle != null) {
                skipped.put(batch.getFirst().key(), obstacle);
              } else if (reply instanceof WriteReply.Applied(Outcome.BatchApplied done)) {
                long group = groupOf.applyAsLong(batch.getFirst().key());
                written.add(new RevisionId(group, done.revision()));
              } else {
                failure = reply;
              }
              return CompletableFuture.completedFuture(null);
            },
            worker);
  }

  /** Skips the keys that are known to have changed, and returns the other changes. */
  private CompletableFuture<List<Command.Change>> withoutChanged(List<Command.Change> batch) {
    return readEach(
            batch,
            (change, reply) -> {
              if (breaks(change.precondition(), reply)) {
                skipped.put(change.key(), Obstacle.CHANGED);
              }
            })
        .thenApply(_ -> batch.stream().filter(one -> !skipped.containsKey(one.key())).toList());
  }

  private static boolean breaks(Precondition unchanged, ReadReply reply) {
    if (unchanged instanceof Precondition.RevisionIn(List<Long> revisions)) {
      return reply instanceof ReadReply.Found(VersionedValue now, long _)
          ? !revisions.contains(now.modRevision())
          : reply instanceof ReadReply.NotFound;
    }
    return unchanged instanceof Precondition.Absent && reply instanceof ReadReply.Found;
  }

  private static @Nullable Obstacle obstacle(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied(Outcome.PreconditionFailed _) -> Obstacle.CHANGED;
      case WriteReply.Applied(Outcome.LeaseNotFound _) -> Obstacle.LEASE_ENDED;
      case WriteReply.Denied(Denial why) when why == Denial.SCOPE -> Obstacle.FORBIDDEN;
      case WriteReply.Refused(Refusal why) when why == Refusal.TOO_LARGE -> Obstacle.TOO_LARGE;
      default -> null;
    };
  }

  /** Takes back the skip of each changed key that has the wanted state. */
  private CompletableFuture<Void> recheckAll(List<Command.Change> changes) {
    return readEach(
        changes.stream().filter(one -> skipped.get(one.key()) == Obstacle.CHANGED).toList(),
        (change, reply) -> {
          if (isInEffect(change, reply)) {
            skipped.remove(change.key());
          }
        });
  }

  /** Reads keys one after the other, since their values may have any size. Ends at a failure. */
  private CompletableFuture<Void> readEach(
      List<Command.Change> changes, BiConsumer<Command.Change, ReadReply> action) {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (Command.Change change : changes) {
      done =
          done.thenCompose(
              _ ->
                  failure == null ? read(change, action) : CompletableFuture.completedFuture(null));
    }
    return done;
  }

  private CompletableFuture<Void> read(
      Command.Change change, BiConsumer<Command.Change, ReadReply> action) {
    return store
        .get(change.key(), ReadConsistency.LINEARIZABLE)
        .thenAcceptAsync(
            reply -> {
              if (reply instanceof ReadFailure.Refused(Refusal why)) {
                failure = new WriteReply.Refused(why);
              } else {
                action.accept(change, reply);
              }
            },
            worker);
  }

  private static boolean isInEffect(Command.Change change, ReadReply reply) {
    return change instanceof Command.Put put
        ? reply instanceof ReadReply.Found(VersionedValue now, long _)
            && now.lease() == put.lease()
            && now.deadlineMillis() == put.deadlineMillis()
            && now.value().equals(put.value())
        : reply instanceof ReadReply.NotFound;
  }
}
