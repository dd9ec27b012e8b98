package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.command.Outcome;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

/** A store that counts and times the operations of another store. */
public final class MeteredStore implements KeyValueStore {
  private static final Set<Operation> WRITES =
      EnumSet.complementOf(
          EnumSet.of(
              Operation.GET,
              Operation.SCAN,
              Operation.LEASE_RENEW,
              Operation.LEASE_GET,
              Operation.LEASE_LIST));

  private static final Set<Status> FAILED =
      EnumSet.of(Status.REFUSED, Status.UNKNOWN, Status.ERROR);

  private final KeyValueStore store;
  private final Map<Operation, Meters> meters;

  enum Operation {
    GET,
    PUT,
    DELETE,
    BATCH,
    TXN,
    TTL,
    SCAN,
    DELETE_RANGE,
    COMPACT,
    LEASE_GRANT,
    LEASE_RENEW,
    LEASE_REVOKE,
    LEASE_GET,
    LEASE_LIST
  }

  enum Status {
    SUCCESS,
    NOT_FOUND,
    CONFLICT,
    DENIED,
    REFUSED,
    UNKNOWN,
    ERROR
  }

  private record Meters(Timer duration, Map<Status, Counter> counts, LongAdder pending) {}

  /** Registers the metrics and wraps the store. */
  public MeteredStore(KeyValueStore store, MeterRegistry registry) {
    this(store, meters(registry));
  }

  private MeteredStore(KeyValueStore store, Map<Operation, Meters> meters) {
    this.store = store;
    this.meters = meters;
  }

  /** Returns a wrapper of another store that shares these metrics. */
  public MeteredStore around(KeyValueStore other) {
    return new MeteredStore(other, meters);
  }

  private static Map<Operation, Meters> meters(MeterRegistry registry) {
    Map<Operation, Meters> meters = new EnumMap<>(Operation.class);
    for (Operation operation : Operation.values()) {
      String name = operation.name().toLowerCase(Locale.ROOT);
      Map<Status, Counter> counts = new EnumMap<>(Status.class);
      for (Status status : Status.values()) {
        counts.put(
            status,
            Counter.builder("kvstore_storage_operations")
                .description("what was asked of the store, and how it ended")
                .tags("operation", name, "status", status.name().toLowerCase(Locale.ROOT))
                .register(registry));
      }
      meters.put(
          operation,
          new Meters(
              Buckets.latency(
                  registry,
                  "kvstore_storage_operation_duration",
                  "from the call to its reply",
                  "operation",
                  name),
              counts,
              new LongAdder()));
    }
    return meters;
  }

  /** Counts the operation once it has its reply, which has this status. */
  <T> CompletableFuture<T> metered(
      Operation operation, Function<T, Status> status, CompletableFuture<T> reply, long start) {
    Meters found = meters.get(operation);
    if (found == null) {
      throw new IllegalStateException("no meters of " + operation);
    }
    if (reply.isDone() && !reply.isCompletedExceptionally()) {
      count(found, status.apply(reply.join()), start);
      return reply;
    }
    found.pending().increment();
    return reply.whenComplete(
        (result, error) -> {
          found.pending().decrement();
          count(found, error == null ? status.apply(result) : Status.ERROR, start);
        });
  }

  private Stream<Meters> writes() {
    return WRITES.stream().map(operation -> Objects.requireNonNull(meters.get(operation)));
  }

  /** Returns how many writes and transactions wait for their replies. */
  long pendingWrites() {
    return writes().mapToLong(one -> one.pending().sum()).sum();
  }

  /** Returns how many writes and transactions were refused, or have no known outcome. */
  double failedWrites() {
    return writes()
        .flatMap(one -> one.counts().entrySet().stream())
        .filter(count -> FAILED.contains(count.getKey()))
        .mapToDouble(count -> count.getValue().count())
        .sum();
  }

  private static void count(Meters meters, Status status, long start) {
    meters.duration().record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
    Counter counter = meters.counts().get(status);
    if (counter != null) {
      counter.increment();
    }
  }

  static Status ofWrite(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied(Outcome.PreconditionFailed _),
          WriteReply.Applied(Outcome.LeaseExists _),
          WriteReply.Applied(Outcome.AlreadyCompacted _),
          WriteReply.Applied(Outcome.RevisionNotReached _) ->
          Status.CONFLICT;
      case WriteReply.Applied(Outcome.KeyNotFound _), WriteReply.Applied(Outcome.LeaseNotFound _) ->
          Status.NOT_FOUND;
      case WriteReply.Applied(Outcome.Failure _) -> Status.REFUSED;
      case WriteReply.Applied _ -> Status.SUCCESS;
      case WriteReply.Denied _ -> Status.DENIED;
      case WriteReply.Refused _ -> Status.REFUSED;
      case WriteReply.Unknown _ -> Status.UNKNOWN;
    };
  }

  /** Returns the status of a reply. A transaction succeeds with either of its branches. */
  private static Status status(Object reply) {
    if (reply instanceof WriteReply write) {
      return ofWrite(write);
    }
    return switch ((KvReply) reply) {
      case ReadReply.Found _,
          PageReply.Page _,
          HistoryReply.Events _,
          ChangesReply.Rows _,
          RevisionReply.Part _,
          SizesReply.Current _,
          SizesReply.Past _,
          TxnReply.Done _,
          OrderedTxnReply.Done _,
          RangeDeletionReply.Done _ ->
          Status.SUCCESS;
      case ReadReply.NotFound _,
          ReadFailure.Compacted _,
          ReadFailure.NotYet _,
          ReadFailure.TimeCompacted _,
          ReadFailure.Damaged _,
          ReadFailure.FutureTime _,
          ReadFailure.AmbiguousTime _ ->
          Status.NOT_FOUND;
      case ReadFailure.Denied _ -> Status.DENIED;
      case ReadFailure.Refused _, OrderedTxnReply.Invalid _ -> Status.REFUSED;
      case TxnReply.Unread _, OrderedTxnReply.Unread _ -> Status.UNKNOWN;
      case TxnReply.Failed(WriteReply why) -> ofWrite(why);
      case OrderedTxnReply.Failed(WriteReply why) -> ofWrite(why);
      case RangeDeletionReply.Stopped(long _, WriteReply why) -> ofWrite(why);
    };
  }

  private static Operation operation(KvRequest<?> request) {
    return switch (request) {
      case KvRequest.Get _, KvRequest.History _ -> Operation.GET;
      case KvRequest.Scan _,
          KvRequest.ListChanges _,
          KvRequest.ReadRevision _,
          KvRequest.ListSizes _ ->
          Operation.SCAN;
      case KvRequest.Put _ -> Operation.PUT;
      case KvRequest.Delete _ -> Operation.DELETE;
      case KvRequest.Batch _ -> Operation.BATCH;
      case KvRequest.SetTimeToLive _ -> Operation.TTL;
      case KvRequest.Txn _, KvRequest.OrderedTxn _ -> Operation.TXN;
      case KvRequest.DeleteRange _ -> Operation.DELETE_RANGE;
      case KvRequest.Compact _, KvRequest.CompactAll _, KvRequest.BumpRevision _ ->
          Operation.COMPACT; // all end history
    };
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    long start = System.nanoTime();
    return metered(operation(request), MeteredStore::status, store.execute(request), start);
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }

  @Override
  public Leases leases() {
    return new MeteredLeases(store.leases(), this);
  }
}
