package io.raftkv.simulation.model;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The effect of a write on one state of the model, by the rules of the manual. It shares no code
 * with the state machine.
 */
final class Evaluation {
  /** Stands for the deadline that the request's time to live gives. */
  static final long NEW_DEADLINE = -1;

  static final String KEY_NOT_FOUND = "key not found";

  /** The versions to write, which have no revisions. */
  final SortedMap<Key, Version> writes = new TreeMap<>();

  /** The leases to which the writes newly attach keys. */
  final List<Long> leases = new ArrayList<>();

  /** The results, in the form of {@link Observation}, with a version for each key that is read. */
  final List<Object> results = new ArrayList<>();

  private final Timeline timeline;
  private final SimulatedUser user;
  private final boolean keepsDeadlines;
  private final int before;
  private final int after;
  private boolean lacksKey;

  /**
   * Evaluates a request.
   *
   * @param after the state from which the request reads its own writes
   */
  Evaluation(Timeline timeline, Operation operation, int before, int after) {
    this.timeline = timeline;
    this.user = operation.user;
    this.keepsDeadlines = operation.timeToLive.isZero();
    this.before = before;
    this.after = after;
    switch (operation.request) {
      case KvRequest.Put put -> batch(List.of(put.put()));
      case KvRequest.Batch batch -> batch(batch.changes());
      case KvRequest.Delete(Key key, Precondition precondition, _) -> {
        if (hold(List.of(new Command.Delete(key, precondition)))) {
          results.add(delete(KeyRange.of(key)));
        }
      }
      case KvRequest.SetTimeToLive set -> setTimeToLive(found(set.key()), set.timeToLive() != null);
      case KvRequest.Txn txn -> run(txn.transaction());
      case KvRequest.OrderedTxn txn -> run(txn.transaction());
      case KvRequest.DeleteRange delete ->
          results.add(delete(delete.deletion().ranges().getFirst()));
      default -> throw new IllegalArgumentException("the model does not know " + operation);
    }
    if (lacksKey) {
      writes.clear();
      results.clear();
      results.add(KEY_NOT_FOUND);
    }
  }

  /** Returns a key as the request finds it. */
  private Version found(Key key) {
    return timeline.of(user.toStore(key)).at(before);
  }

  /** Returns a key as the writes so far have left it. */
  private Version read(KeyHistory history) {
    return history.at(writes.containsKey(history.key) ? after : before);
  }

  private List<Version> read(KeyRange range) {
    return timeline.of(user.toStore(range)).stream()
        .map(this::read)
        .filter(Version::exists)
        .toList();
  }

  private long put(Command.Put put) {
    Version old = found(put.key());
    long deadline =
        put.deadlineMillis() == 0 || keepsDeadlines ? put.deadlineMillis() : NEW_DEADLINE;
    writes.put(
        old.key, new Version(old.key, after, put.value(), old.version + 1, deadline, put.lease()));
    if (put.lease() != 0) {
      leases.add(put.lease());
    }
    return old.version + 1;
  }

  private long delete(KeyRange range) {
    List<Version> deleted = read(range);
    deleted.forEach(old -> writes.put(old.key, Version.absent(old.key, after)));
    return deleted.size();
  }

  private void setTimeToLive(Version old, boolean expires) {
    lacksKey = !old.exists();
    writes.put(
        old.key,
        new Version(old.key, after, old.value, old.version, expires ? NEW_DEADLINE : 0, old.lease));
  }

  private void batch(List<Command.Change> changes) {
    if (hold(changes)) {
      for (Command.Change change : changes) {
        if (change instanceof Command.Put put) {
          results.add(put(put));
        } else {
          var _ = delete(KeyRange.of(change.key()));
          results.add(0L);
        }
      }
    }
  }

  private boolean hold(List<Command.Change> changes) {
    for (int i = 0; i < changes.size(); i++) {
      Version key = found(changes.get(i).key());
      boolean holds =
          switch (changes.get(i).precondition()) {
            case Precondition.None _ -> true;
            case Precondition.Exists _ -> key.exists();
            case Precondition.Absent _ -> !key.exists();
            case Precondition.VersionIs(long version) -> key.exists() && key.version == version;
            case Precondition.RevisionIn(List<Long> revisions) ->
                key.exists() && revisions.contains(key.modRevision);
          };
      if (!holds) {
        results.add(
            new Outcome.PreconditionFailed(i, key.version, key.exists() ? key.modRevision : 0));
        return false;
      }
    }
    return true;
  }

  private static boolean holds(
      Version key, Comparison.Relation relation, Comparison.Operand operand) {
    if (operand instanceof Comparison.Operand.Content && !key.exists()) {
      return false;
    }
    int order =
        switch (operand) {
          case Comparison.Operand.Version(long version) -> Long.compare(key.version, version);
          case Comparison.Operand.CreateRevision(long at) -> Long.compare(key.createRevision, at);
          case Comparison.Operand.ModRevision(long at) ->
              Long.compare(key.exists() ? key.modRevision : 0, at);
          case Comparison.Operand.Lease(long id) -> Long.compare(key.lease, id);
          case Comparison.Operand.Content(Value value) ->
              Objects.requireNonNull(key.value).compareTo(value);
        };
    return switch (relation) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case GREATER -> order > 0;
    };
  }

  /** Runs a transaction whose reads see all its writes. */
  private void run(Transaction transaction) {
    boolean succeeded =
        transaction.comparisons().stream()
            .allMatch(one -> holds(found(one.key()), one.relation(), one.operand()));
    results.add(succeeded);
    List<Supplier<Object>> later = new ArrayList<>();
    for (Transaction.Operation operation :
        succeeded ? transaction.then() : transaction.otherwise()) {
      if (operation instanceof Transaction.Operation.Write(Command.Change change)) {
        long result =
            change instanceof Command.Put put ? put(put) : delete(KeyRange.of(change.key()));
        later.add(() -> result);
      } else {
        later.add(() -> read(timeline.of(user.toStore(operation.key()))));
      }
    }
    later.forEach(result -> results.add(result.get()));
  }

  /** Runs a transaction whose reads see the writes before them. */
  private void run(OrderedTransaction transaction) {
    boolean succeeded = transaction.conditions().stream().allMatch(this::holds);
    results.add(succeeded);
    for (OrderedTransaction.Operation operation :
        succeeded ? transaction.then() : transaction.otherwise()) {
      switch (operation) {
        case OrderedTransaction.Operation.Nested(OrderedTransaction inner) -> run(inner);
        case OrderedTransaction.Operation.Write(TxnTree.Write write) -> results.add(write(write));
        case OrderedTransaction.Operation.Read(
                KeyRange range,
                boolean reverse,
                int limit,
                boolean counts) -> {
          List<Version> all = reverse ? read(range).reversed() : read(range);
          all.stream()
              .limit(limit)
              .forEach(version -> results.addAll(List.of(version.key, version)));
          results.add(all.size() > limit);
          results.add(counts ? (long) all.size() : 0L);
        }
      }
    }
  }

  private boolean holds(TxnTree.Condition condition) {
    List<Version> keys = timeline.existing(user.toStore(condition.range()), before);
    return (keys.isEmpty() ? List.of(Version.absent(user.key(0), 0)) : keys)
        .stream().allMatch(key -> holds(key, condition.relation(), condition.operand()));
  }

  private long write(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) -> put(put);
      case TxnTree.Write.Delete(KeyRange range) -> delete(range);
      case TxnTree.Write.Rewrite rewrite -> { // clients send no new lifetime
        Version old = found(rewrite.key());
        lacksKey |= !old.exists();
        Value value = rewrite.value() == null ? old.value : rewrite.value();
        writes.put(
            old.key,
            new Version(old.key, after, value, old.version + 1, old.deadlineMillis, old.lease));
        yield old.version + 1;
      }
    };
  }
}
