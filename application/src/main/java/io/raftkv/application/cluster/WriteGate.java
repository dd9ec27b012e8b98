package io.raftkv.application.cluster;

import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.shard.ShardMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only place that refuses a client's request because of a hold, the cluster's role or an
 * unknown time. Stale reads pass, and so does a retry whose outcome is remembered. Each group
 * checks the role again, since it may change while a request is under way.
 */
public final class WriteGate implements StoreProvider {
  private final ClusterState cluster;
  private final Router router;
  private final UnaryOperator<KeyValueStore> metering;

  /** The stores behind the gate. */
  public interface Router {
    KeyValueStore forCaller(Caller caller);

    /** Returns the outcome that a shard remembers of the write; null if none does. */
    default CompletableFuture<@Nullable Outcome> recall(
        RequestContext sender, KvRequest.Write<?> write, RequestId id) {
      return CompletableFuture.completedFuture(null);
    }
  }

  /**
   * Creates the gate.
   *
   * @param metering wraps each store, and so counts the refusals too
   */
  public WriteGate(ClusterState cluster, Router router, UnaryOperator<KeyValueStore> metering) {
    this.cluster = cluster;
    this.router = router;
    this.metering = metering;
  }

  @Override
  public KeyValueStore forCaller(Caller caller) {
    return metering.apply(new GatedStore(this, caller, router.forCaller(caller)));
  }

  @Override
  public ShardMap shards() {
    return cluster.map();
  }

  private @Nullable Refusal refusal(KvRequest.Write<?> write) {
    Refusal why = cluster.notPrimary();
    if (why == null) {
      return cluster.time().givesDeadlines() || !hasDeadline(write) ? null : Refusal.RECOVERING;
    }
    return switch (write) {
      case KvRequest.Compact _, KvRequest.CompactAll _ ->
          cluster.hold() == null && cluster.role().compacts() ? null : why;
      case KvRequest.OrderedTxn(var txn, _) when txn.onlyReads() && txn.isStale() -> null;
      default -> why;
    };
  }

  /** The changes of one revision never get old, so any site may show them. */
  private @Nullable Refusal refusal(KvRequest.Read<?> read) {
    return read.consistency() == ReadConsistency.STALE || read instanceof KvRequest.ReadRevision
        ? null
        : cluster.notPrimary();
  }

  private static boolean hasDeadline(KvRequest.Write<?> write) {
    return switch (write) {
      case KvRequest.SetTimeToLive _ -> true;
      case KvRequest.Put(var put, _) -> hasDeadline(List.of(put));
      case KvRequest.Batch(var changes, _) -> hasDeadline(changes);
      case KvRequest.Txn(var txn, _) ->
          hasDeadline(txn.command().then()) || hasDeadline(txn.command().otherwise());
      case KvRequest.OrderedTxn(var txn, _) -> hasDeadline(txn);
      case KvRequest.Delete _, KvRequest.DeleteRange _, KvRequest.Maintenance _ -> false;
    };
  }

  private static boolean hasDeadline(List<Command.Change> changes) {
    return changes.stream()
        .anyMatch(
            one -> one instanceof Command.Put put && put.deadlineMillis() != Command.NO_DEADLINE);
  }

  private static boolean hasDeadline(OrderedTransaction txn) {
    return Stream.concat(txn.then().stream(), txn.otherwise().stream())
        .anyMatch(
            operation ->
                switch (operation) {
                  case Operation.Nested(var inner) -> hasDeadline(inner);
                  case Operation.Write(TxnTree.Write.Put(var put)) -> hasDeadline(List.of(put));
                  case Operation.Write(TxnTree.Write.Rewrite(_, _, var lifetime)) ->
                      lifetime != null && lifetime.deadlineMillis() != Command.NO_DEADLINE;
                  case Operation.Write _, Operation.Read _ -> false;
                });
  }

  /** Returns whether the write is a retry that would change nothing. */
  private CompletableFuture<Boolean> isDone(Caller caller, KvRequest.Write<?> write) {
    RequestId id = write.id();
    if (id == null) {
      return CompletableFuture.completedFuture(false);
    }
    RequestContext sender = RequestContext.of(caller);
    Outcome own = cluster.recall(sender.authContext(), id);
    // An id that the first group knows from another request may be new to this write's shard.
    return own instanceof Outcome.Remembered || cluster.map().all().isEmpty()
        ? CompletableFuture.completedFuture(isFinal(own))
        : router.recall(sender, write, id).thenApply(WriteGate::isFinal);
  }

  /**
   * Takes the fingerprint from a write while some node is too old for it. A shard knows only its
   * own replicas, and would write a format that could not move to that node.
   */
  private <R> KvRequest.Write<R> forAllNodes(KvRequest.Write<R> write) {
    RequestId id = write.id();
    return id == null || cluster.knowsFingerprints()
        ? write
        : write.withId(id.withFingerprint(RequestId.NO_FINGERPRINT));
  }

  /** The retry of an unfinished deletion would take its next steps. */
  private static boolean isFinal(@Nullable Outcome outcome) {
    return outcome instanceof Outcome.RangeDeleted deleted
        ? deleted.next() == null
        : outcome != null;
  }

  private record GatedStore(WriteGate gate, Caller caller, KeyValueStore store)
      implements KeyValueStore {
    @Override
    public <R> CompletableFuture<R> execute(KvRequest<R> request) {
      return switch (request) {
        case KvRequest.Read<R> read -> read(read);
        case KvRequest.Write<R> write -> write(write);
      };
    }

    private <R> CompletableFuture<R> read(KvRequest.Read<R> read) {
      Refusal why = gate.refusal(read);
      return why == null
          ? store.execute(read)
          : CompletableFuture.completedFuture(read.refused(why));
    }

    private <R> CompletableFuture<R> write(KvRequest.Write<R> given) {
      KvRequest.Write<R> write = gate.forAllNodes(given);
      Refusal why = gate.refusal(write);
      return why == null
          ? store.execute(write)
          : gate.isDone(caller, write)
              .thenCompose(
                  isDone ->
                      isDone
                          ? store.execute(write)
                          : CompletableFuture.completedFuture(write.refused(why)));
    }

    @Override
    public Leases leases() {
      return new GatedLeases(store.leases(), gate.cluster::notPrimary);
    }

    @Override
    public Deadlines deadlines() {
      return store.deadlines();
    }
  }
}
