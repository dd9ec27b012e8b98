package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.simulation.model.Version;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws the requests of one client. Its conditions are mostly true when it draws them. */
final class RequestGenerator {
  /** The length of a phase with only tiny values, mixed ones, or large ones. */
  private static final Duration PHASE = Duration.ofSeconds(12);

  private final Workload workload;
  private final SeededRandom random;
  private final SimulatedUser user;
  private final long number;
  private long sequence;

  // The request that is being drawn.
  private final List<Key> unwritten = new ArrayList<>();
  private long deadlineMillis;

  RequestGenerator(Workload workload, SimulatedUser user) {
    this.workload = workload;
    this.random = workload.random;
    this.user = user;
    this.number = workload.nextNumber();
  }

  /** Draws a request for a node with this clock. */
  KvRequest<?> next(InstantSource clock, Duration timeToLive) {
    unwritten.clear();
    IntStream.range(0, workload.settings.keys()).mapToObj(user::key).forEach(unwritten::add);
    // A deadline is right only for the node whose clock gave it, so such a request is sent once.
    boolean expires = random.chance(0.1);
    deadlineMillis = expires ? clock.millis() + timeToLive.toMillis() : Command.NO_DEADLINE;
    RequestId id = !expires && random.chance(0.6) ? nextId() : null;
    int kind = random.nextInt(user == SimulatedUser.GUEST ? 90 : 100); // a scope cuts ranges
    if (kind < 35) {
      return new KvRequest.Put(put(true, valueBytes()), id);
    } else if (kind < 40) {
      Key key = anyKey();
      return new KvRequest.Delete(key, precondition(key), id);
    } else if (kind < 48) {
      return new KvRequest.Batch(
          Stream.concat(Stream.of(put(true, smallBytes())), some(0, 2, () -> change(true)).stream())
              .toList(),
          id);
    } else if (kind < 56) {
      return new KvRequest.Txn(transaction(), id);
    } else if (kind < 68) {
      OrderedTransaction transaction = orderedTransaction(2);
      return new KvRequest.OrderedTxn(transaction, transaction.onlyReads() ? null : id);
    } else if (kind < 70) {
      return new KvRequest.SetTimeToLive(anyKey(), random.chance(0.7) ? timeToLive : null, id);
    } else if (kind < 90) {
      return get();
    } else if (kind < 97) {
      return new KvRequest.Scan(
          new PageQuery(
              range(),
              random.nextBoolean(),
              random.oneOf(1, 3, 100),
              Long.MAX_VALUE,
              ReadConsistency.LINEARIZABLE));
    }
    return new KvRequest.DeleteRange(
        new RangeDeletion(List.of(range()), random.oneOf(0, 100), random.oneOf(0, 1 << 20)), id);
  }

  /** Returns a new id, of which every third is a UUID. The sequence serves as the fingerprint. */
  private RequestId nextId() {
    RequestId id =
        ++sequence % 3 == 0
            ? RequestId.of(new UUID(number, sequence))
            : new RequestId("c" + number, sequence);
    return id.withFingerprint(sequence);
  }

  /** Draws another write under a used id, as a client does that has lost count. */
  KvRequest<?> reusing(RequestId used, InstantSource clock, Duration timeToLive) {
    while (true) {
      if (next(clock, timeToLive) instanceof KvRequest.Write<?> write && write.id() != null) {
        return write.withId(used.withFingerprint(write.id().fingerprint()));
      }
    }
  }

  private <T> List<T> some(int least, int most, Supplier<T> one) {
    List<T> drawn = new ArrayList<>();
    for (int left = random.between(least, most); left > 0 && !unwritten.isEmpty(); left--) {
      drawn.add(one.get());
    }
    return drawn;
  }

  private Key anyKey() {
    return user.key(random.nextInt(workload.settings.keys()));
  }

  private Key unwrittenKey() {
    return unwritten.remove(random.nextInt(unwritten.size()));
  }

  private KeyRange range() {
    int from = random.nextInt(workload.settings.keys());
    return new KeyRange(user.key(from), true, user.key(from + random.oneOf(1, 2, 4, 40)), false);
  }

  private Version current(Key key) {
    return workload.judge.timeline().current(user.toStore(key));
  }

  private int valueBytes() {
    int most = workload.settings.valueBytes();
    return switch ((int) (workload.simulator.nanos() / PHASE.toNanos() % 3)) {
      case 0 -> 1;
      case 1 -> random.between(most / 2, most);
      default -> random.chance(0.1) ? most : smallBytes();
    };
  }

  private int smallBytes() {
    return random.chance(0.03) ? valueBytes() : random.oneOf(1, 1, 20, 200);
  }

  private Command.Put put(boolean mayHaveCondition, int bytes) {
    Key key = unwrittenKey();
    List<Long> leases = workload.leasesOf(user);
    long lease = !leases.isEmpty() && random.chance(0.25) ? random.pick(leases) : Command.NO_LEASE;
    return new Command.Put(
        key,
        workload.value(bytes),
        deadlineMillis,
        mayHaveCondition ? precondition(key) : Precondition.NONE,
        lease);
  }

  private Command.Change change(boolean mayHaveCondition) {
    if (random.chance(0.75)) {
      return put(mayHaveCondition, smallBytes());
    }
    Key key = unwrittenKey();
    return new Command.Delete(key, mayHaveCondition ? precondition(key) : Precondition.NONE);
  }

  private Precondition precondition(Key key) {
    return switch (random.nextInt(14)) {
      case 0 -> new Precondition.Exists();
      case 1 -> new Precondition.Absent();
      case 2 -> new Precondition.VersionIs(Math.max(1, current(key).version()));
      case 3 -> new Precondition.RevisionIn(List.of(current(key).modRevision()));
      default -> Precondition.NONE;
    };
  }

  private Comparison.Relation relation() {
    return random.chance(0.7)
        ? Comparison.Relation.EQUAL
        : random.pick(List.of(Comparison.Relation.values()));
  }

  private Comparison.Operand operand(Key key) {
    Version now = current(key);
    Value value = now.value();
    return switch (random.nextInt(5)) {
      case 0 -> new Comparison.Operand.CreateRevision(now.createRevision());
      case 1 -> new Comparison.Operand.ModRevision(now.modRevision());
      case 2 -> new Comparison.Operand.Lease(now.lease());
      case 3 ->
          new Comparison.Operand.Content(value == null || value.size() > 200 ? Value.EMPTY : value);
      default -> new Comparison.Operand.Version(now.version());
    };
  }

  private Transaction transaction() {
    Supplier<Comparison> comparison =
        () -> {
          Key key = anyKey();
          return new Comparison(key, relation(), operand(key));
        };
    Supplier<Transaction.Operation> operation =
        () ->
            random.chance(0.6)
                ? new Transaction.Operation.Write(change(false))
                : new Transaction.Operation.Read(anyKey());
    return new Transaction(some(1, 2, comparison), some(1, 3, operation), some(0, 2, operation));
  }

  private OrderedTransaction orderedTransaction(int depth) {
    Supplier<TxnTree.Condition> condition =
        () -> {
          Key key = anyKey();
          return new TxnTree.Condition(
              random.chance(0.8) ? KeyRange.of(key) : range(), relation(), operand(key));
        };
    return new OrderedTransaction(
        some(0, 2, condition),
        some(1, 3, () -> operation(depth)),
        some(0, 2, () -> operation(depth)));
  }

  private OrderedTransaction.Operation operation(int depth) {
    return switch (random.nextInt(depth > 1 ? 11 : 10)) {
      case 0, 1, 2, 3 ->
          new OrderedTransaction.Operation.Write(new TxnTree.Write.Put(put(false, smallBytes())));
      case 4 ->
          new OrderedTransaction.Operation.Write(
              new TxnTree.Write.Rewrite(
                  unwrittenKey(), random.nextBoolean() ? workload.value(1) : null, null));
      case 5 ->
          new OrderedTransaction.Operation.Write(
              new TxnTree.Write.Delete(random.chance(0.7) ? KeyRange.of(unwrittenKey()) : range()));
      case 10 -> new OrderedTransaction.Operation.Nested(orderedTransaction(depth - 1));
      default ->
          new OrderedTransaction.Operation.Read(
              range(), random.nextBoolean(), random.oneOf(1, 3, 100), random.nextBoolean());
    };
  }

  private KvRequest.Get get() {
    Key key = anyKey();
    long past =
        random.chance(0.2)
            ? workload.judge.timeline().recentRevision(user.toStore(key), random)
            : 0;
    return new KvRequest.Get(
        key,
        past == 0 ? KvRequest.Get.NOW : past,
        random.chance(0.4) ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE);
  }
}
