package io.raftkv.application.plan;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes one step of a plan. Each key has a condition, which the state machine checks as it applies
 * the step. The store remembers the outcome by the step's idempotency key, so a retry gets the same
 * result whatever has happened to the keys since. For one request.
 */
public final class PlanWriter {
  private final Reads reads;
  private final WriteLimits limits;
  private final @Nullable RequestId id;
  private final Map<Key, Obstacle> skipped = new ConcurrentSkipListMap<>();
  private final Queue<RevisionId> written = new ConcurrentLinkedQueue<>();
  private volatile @Nullable WriteReply failure;

  /**
   * A key of the step.
   *
   * @param change the write, without a precondition; null if the key is only a condition
   * @param modRevision the key's last write as the plan saw it: 0 if the key was absent, or {@link
   *     #ANY}
   */
  public record Write(Key key, Command.@Nullable Change change, long modRevision) {
    /** Stands for every state of a key in which it has no lease. */
    public static final long ANY = -1;
  }

  /**
   * The end of the writes.
   *
   * @param skipped the keys that were left as they are
   * @param failure why other keys may not have been written either; null if all were
   * @param written the revisions that the writes have made, unless the step was atomic
   */
  public record Result(
      Map<Key, Obstacle> skipped, @Nullable WriteReply failure, List<RevisionId> written) {}

  /**
   * Creates a writer. Without an id, a retry counts each key as written that has the wanted state.
   */
  public PlanWriter(Reads reads, WriteLimits limits, @Nullable RequestId id) {
    this.reads = reads;
    this.limits = limits;
    this.id = id;
  }

  /**
   * Writes each of the distinct keys that it can. Call one of the two methods, once.
   *
   * @param groupOf returns the group of a key. Each group gets its own transaction, which costs
   *     less than one over shards
   */
  public CompletableFuture<Result> writeEach(List<Write> step, ToLongFunction<Key> groupOf) {
    Map<Long, List<Write>> byGroup = new TreeMap<>();
    for (Write write : possible(step)) {
      byGroup.computeIfAbsent(groupOf.applyAsLong(write.key), _ -> new ArrayList<>()).add(write);
    }
    return CompletableFuture.allOf(
            byGroup.entrySet().stream()
                .map(part -> writeEach(part.getValue(), part.getKey()))
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            _ ->
                explain(
                    step.stream().filter(one -> skipped.get(one.key) == Obstacle.CHANGED).toList()))
        .thenApply(_ -> result());
  }

  /** Writes all of the distinct keys, or none. If the result skips a key, nothing was written. */
  public CompletableFuture<Result> writeAll(List<Write> step) {
    if (possible(step).size() < step.size()) {
      return CompletableFuture.completedFuture(result());
    }
    return reads
        .store()
        .txn(branch(step), id)
        .thenComposeAsync(
            reply -> {
              if (reply instanceof OrderedTxnReply.Done done && !done.chosen().succeeded()) {
                return explainConflict(step);
              }
              failure = failureOf(reply);
              return CompletableFuture.<Void>completedFuture(null);
            },
            reads.worker())
        .thenApply(_ -> result());
  }

  private Result result() {
    return new Result(skipped, failure, List.copyOf(written));
  }

  /** Skips the puts that no attempt may make, and returns the other keys. */
  private List<Write> possible(List<Write> step) {
    for (Write write : step) {
      if (write.change instanceof Command.Put put) {
        if (LockKeys.isContender(put.key(), put.lease())) {
          skipped.put(put.key(), Obstacle.LOCK);
        } else if (KeyRules.exceeds(
            limits, reads.store(), put.key(), put.value(), put.deadlineMillis())) {
          skipped.put(put.key(), Obstacle.TOO_LARGE);
        }
      }
    }
    return step.stream().filter(write -> !skipped.containsKey(write.key)).toList();
  }

  /**
   * Writes the keys in one transaction. If a key makes that fail, halves it until the key is alone.
   */
  private CompletableFuture<Void> writeEach(List<Write> part, long group) {
    List<Operation> branches =
        part.stream()
            .<Operation>map(write -> new Operation.Nested(branch(List.of(write))))
            .toList();
    return reads
        .store()
        .txn(transaction(List.of(), branches), idOf(part))
        .thenComposeAsync(
            reply -> {
              WriteReply why = failureOf(reply);
              Obstacle obstacle = why == null ? null : obstacle(why);
              if (obstacle != null && part.size() > 1) {
                int half = part.size() / 2;
                return CompletableFuture.allOf(
                    writeEach(part.subList(0, half), group),
                    writeEach(part.subList(half, part.size()), group));
              }
              if (obstacle != null) {
                skipped.put(part.getFirst().key, obstacle);
              } else if (reply instanceof OrderedTxnReply.Done done) {
                note(part, done, group);
              } else {
                failure = why;
              }
              return CompletableFuture.completedFuture(null);
            },
            reads.worker());
  }

  private void note(List<Write> part, OrderedTxnReply.Done done, long group) {
    boolean hasWritten = false;
    for (int i = 0; i < part.size(); i++) {
      if (done.chosen().results().get(i) instanceof OrderedTxnReply.Result.Nested(var branch)
          && branch.succeeded()) {
        hasWritten = true;
      } else {
        skipped.put(part.get(i).key, Obstacle.CHANGED);
      }
    }
    if (hasWritten) {
      written.add(new RevisionId(group, done.revision()));
    }
  }

  /** Returns the id of a part of the step. A retry divides the step in the same way. */
  private @Nullable RequestId idOf(List<Write> part) {
    if (id == null) {
      return null;
    }
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes(
        (id.client() + " " + id.sequence() + " " + part.size() + " ")
            .getBytes(StandardCharsets.US_ASCII));
    name.writeBytes(part.getFirst().key.toByteArray());
    return RequestId.of(UUID.nameUUIDFromBytes(name.toByteArray()))
        .withFingerprint(id.fingerprint());
  }

  /** Returns the transaction that makes all of these writes, or none. */
  private OrderedTransaction branch(List<Write> writes) {
    List<Condition> conditions = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    for (Write write : writes) {
      addConditions(write, conditions);
      if (write.change != null) {
        operations.add(
            new Operation.Write(
                write.change instanceof Command.Put put
                    ? new TxnTree.Write.Put(put)
                    : new TxnTree.Write.Delete(KeyRange.of(write.key))));
      }
    }
    return transaction(conditions, operations);
  }

  private void addConditions(Write write, List<Condition> conditions) {
    KeyRange key = KeyRange.of(write.key);
    if (write.modRevision == Write.ANY) {
      if (limits.readable().contains(write.key)) {
        conditions.add(new Condition(key, Relation.EQUAL, new Operand.Lease(Command.NO_LEASE)));
      }
      return;
    }
    // An expired put stays in the transaction, so that a retry has the form of the first attempt.
    long revision = isExpired(write) ? -1 : write.modRevision;
    conditions.add(new Condition(key, Relation.EQUAL, new Operand.ModRevision(revision)));
    long ofLock = LockKeys.leaseNamedBy(write.key);
    if (ofLock != Command.NO_LEASE && write.change != null) { // the client may have edited the plan
      conditions.add(new Condition(key, Relation.NOT_EQUAL, new Operand.Lease(ofLock)));
    }
  }

  private boolean isExpired(Write write) {
    return write.change instanceof Command.Put put
        && reads.store().deadlines().isOver(put.deadlineMillis());
  }

  private static OrderedTransaction transaction(List<Condition> conditions, List<Operation> then) {
    return new OrderedTransaction(conditions, then, List.of(), 0, 4 * Steps.ATOMIC_KEYS_MAX, false);
  }

  private static @Nullable WriteReply failureOf(OrderedTxnReply reply) {
    return switch (reply) {
      case OrderedTxnReply.Done _ -> null;
      case OrderedTxnReply.Failed(WriteReply why) -> why;
      case OrderedTxnReply.Unread _, OrderedTxnReply.Invalid _ ->
          throw new IllegalStateException("a step has distinct keys, and reads none: " + reply);
    };
  }

  /** Returns the obstacle that one of its keys has, if a write has failed like this; else null. */
  static @Nullable Obstacle obstacle(WriteReply why) {
    return switch (why) {
      case WriteReply.Applied(Outcome.LeaseNotFound _) -> Obstacle.LEASE_ENDED;
      case WriteReply.Applied(Outcome.KeyOfLock _) -> Obstacle.LOCK;
      case WriteReply.Applied(Outcome.TooManyKeys _) -> Obstacle.TOO_LARGE;
      case WriteReply.Denied(Denial denial) when denial == Denial.SCOPE -> Obstacle.FORBIDDEN;
      case WriteReply.Refused(Refusal refusal) when refusal == Refusal.TOO_LARGE ->
          Obstacle.TOO_LARGE;
      default -> null;
    };
  }

  /** Finds out why the conditions of these keys have failed. One with the wanted state is done. */
  private CompletableFuture<Void> explain(List<Write> failed) {
    return readAll(
        failed,
        (write, now) -> {
          if (isInEffect(write, now)) {
            skipped.remove(write.key);
          } else {
            skipped.put(
                write.key, Objects.requireNonNullElse(conflictOf(write, now), Obstacle.CHANGED));
          }
        });
  }

  /** Names the keys that have made an atomic step fail, unless all have the wanted state. */
  private CompletableFuture<Void> explainConflict(List<Write> step) {
    AtomicBoolean isDone = new AtomicBoolean(true);
    return readAll(
            step,
            (write, now) -> {
              isDone.compareAndSet(true, isInEffect(write, now));
              Obstacle conflict = conflictOf(write, now);
              if (conflict != null) {
                skipped.put(write.key, conflict);
              }
            })
        .thenRun(
            () -> {
              if (isDone.get()) {
                skipped.clear();
              } else if (skipped.isEmpty() && failure == null) { // a key has come and gone
                failure = new WriteReply.Applied(new Outcome.PreconditionFailed(0, 0, 0));
              }
            });
  }

  private CompletableFuture<Void> readAll(
      List<Write> writes, BiConsumer<Write, @Nullable VersionedValue> action) {
    NavigableMap<Key, Write> byKey = new TreeMap<>();
    writes.forEach(write -> byKey.put(write.key, write));
    return Reads.reply(
            reads.forEach(
                byKey.navigableKeySet(),
                (key, now) -> action.accept(Objects.requireNonNull(byKey.get(key)), now)))
        .thenAccept(
            reply -> {
              if (reply instanceof Reads.Failed<Void>(ReadFailure why)) {
                failure =
                    new WriteReply.Refused(
                        why instanceof ReadFailure.Refused(Refusal refusal)
                            ? refusal
                            : Refusal.TIMED_OUT);
              }
            });
  }

  private @Nullable Obstacle conflictOf(Write write, @Nullable VersionedValue now) {
    if (write.change != null && KeyRules.isContender(write.key, now)) {
      return Obstacle.LOCK;
    }
    if (write.modRevision == Write.ANY) {
      return KeyRules.hasLease(now) ? Obstacle.LEASED : null;
    }
    if (isExpired(write)) {
      return Obstacle.EXPIRED;
    }
    return (now == null ? 0 : now.modRevision()) == write.modRevision ? null : Obstacle.CHANGED;
  }

  private static boolean isInEffect(Write write, @Nullable VersionedValue now) {
    return switch (write.change) {
      case null -> (now == null ? 0 : now.modRevision()) == write.modRevision;
      case Command.Delete _ -> now == null;
      case Command.Put put ->
          Difference.areAlike(
              now, VersionedValue.copy(put.value(), 1, 1, 1, put.deadlineMillis(), put.lease()));
    };
  }
}
