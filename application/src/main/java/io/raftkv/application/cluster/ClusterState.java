package io.raftkv.application.cluster;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.store.Labels;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.StandbyRole;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of the whole cluster, as this node knows it: a view of the first group that changes
 * nothing. Thread-safe; no method blocks.
 */
public final class ClusterState {
  private final Group first;
  private final StateMachine machine;
  private final StoreTime time;
  private final Supplier<@Nullable WriteHold> hold;

  public ClusterState(Group first, Supplier<@Nullable WriteHold> hold) {
    this.first = first;
    this.machine = first.stateMachine();
    this.time = StoreTime.of(first.environment().clock());
    this.hold = hold;
  }

  public ShardMap map() {
    return ownership().map();
  }

  public ShardOwnership ownership() {
    return machine.ownership();
  }

  public AuthState auth() {
    return machine.authState();
  }

  /** Works as {@link StateMachine#authorize}. */
  public @Nullable Denial authorize(Command command) {
    return machine.authorize(command);
  }

  public LeaseTable leases() {
    return machine.leases();
  }

  public StandbyRole role() {
    return machine.role();
  }

  /** Returns why this node takes no writes although its cluster's role allows them, or null. */
  public @Nullable WriteHold hold() {
    return hold.get();
  }

  /** Returns why this node may not act as a node of the primary; null if it may. */
  public @Nullable Refusal notPrimary() {
    WriteHold held = hold();
    if (held != null) {
      return held.refusal();
    }
    if (!role().refusesWrites()) {
      return null;
    }
    // While the log is replayed, the role may be one of the past.
    return isOpen() ? Refusal.NOT_PRIMARY : Refusal.RECOVERING;
  }

  public AppliedState view() {
    return machine.view();
  }

  /** Works as {@link StateMachine#compacted}. */
  public long compacted() {
    return machine.compacted();
  }

  /** Works as {@link Group#isDiskFull}. */
  public boolean isDiskFull() {
    return first.isDiskFull();
  }

  /** Returns the members, by what they last reported to this node. */
  public List<Cluster.Member> members() {
    return first.replication().cluster().lastReported();
  }

  public Leadership leadership() {
    return first.replication().cluster().leadership();
  }

  /** Returns the rules for labels that all nodes know. */
  public Labels labels() {
    return first.store().labels();
  }

  /** Returns the time in which a write gets its outcome. */
  public Duration writeTimeout() {
    return first.commit().deadline();
  }

  /** Returns the most keys that the reads of a transaction may return. */
  public int responseKeys() {
    return first.store().responseKeys();
  }

  public StoreTime time() {
    return time;
  }

  /** Returns the store's time; that of the log while the clock of a new process may be ahead. */
  public long reachedMillis() {
    return time.settle() ? first.replication().clock().millis() : view().clockMillis();
  }

  /** Works as {@link ReplicatedStore#isOpen}. */
  public boolean isOpen() {
    return first.store().isOpen();
  }

  /** Returns the gate at which a caller waits until this state is fresh. */
  public ReadGate readGate() {
    return first.readGate();
  }

  /** Completes once this state has everything that was acknowledged before the call. */
  public CompletableFuture<ReadBarrier.Reached> whenCurrent() {
    return readGate().whenReadable(ReadConsistency.LINEARIZABLE);
  }

  /** Returns the outcome of a request that the first group remembers; null if it has none. */
  @Nullable Outcome recall(@Nullable AuthContext sender, RequestId id) {
    return machine.recall(sender, id);
  }

  /** Returns whether all nodes know the fingerprints of requests. */
  boolean knowsFingerprints() {
    return first.commit().commonFormat() >= BatchFormat.THIRTEENTH;
  }
}
