package io.raftkv.simulation.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.simulation.engine.Network;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The parts of a replica that ask a confirmed leader: read barriers and renewals of leases. */
final class ReplicaReads implements ReadBarrier, LeaderTerm {
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final SimulatedReplica replica;
  private final SimulatedGroup group;
  private final NavigableMap<Long, CompletableFuture<Void>> awaited = new TreeMap<>();
  private LeaseRenewer ownLeases = LeaseRenewer.NONE;
  private long acknowledged;
  private boolean hasCaughtUp;

  ReplicaReads(SimulatedReplica replica) {
    this.replica = replica;
    this.group = replica.group;
  }

  @Override
  public CompletableFuture<Reached> reach() {
    return reach(group.simulator.nanos());
  }

  private CompletableFuture<Reached> reach(long sinceNanos) {
    Refusal refusal = replica.refusal();
    if (refusal != null || group.simulator.hasPassed(group.options.timeout(), sinceNanos)) {
      return reached(Objects.requireNonNullElse(refusal, Refusal.NO_LEADER));
    }
    return replica
        .askLeader(LEADER_TIMEOUT, leader -> leader.reads().readIndex())
        .thenCompose(
            response ->
                response instanceof Network.Response.Received(OptionalLong index)
                        && index.isPresent()
                    ? awaitApplied(index.getAsLong())
                    : replica.process().after(RETRY_PAUSE).thenCompose(_ -> reach(sinceNanos)));
  }

  private static CompletableFuture<Reached> reached(@Nullable Refusal refusal) {
    return CompletableFuture.completedFuture(new Reached(refusal));
  }

  /**
   * Returns the commit index as of now, if a quorum confirms afterwards that this replica leads.
   */
  private CompletableFuture<OptionalLong> readIndex() {
    SimulatedGroup.Term term = replica.ledTerm();
    if (term == null || !replica.isReady()) {
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
    long index = group.commitIndex();
    return replica
        .process()
        .after(Duration.ofNanos(group.simulator.random().nextLong(100_000, 2_000_000)))
        .thenApply(_ -> group.confirms(term) ? OptionalLong.of(index) : OptionalLong.empty());
  }

  private CompletableFuture<Reached> awaitApplied(long index) {
    if (replica.appliedIndex() >= index) {
      hasCaughtUp = true;
      return reached(null);
    }
    return replica
        .process()
        .completeOnTimeout(
            awaited
                .computeIfAbsent(index, _ -> new CompletableFuture<>())
                .thenCompose(_ -> awaitApplied(index)),
            new Reached(Refusal.TIMED_OUT),
            group.options.timeout());
  }

  void applied(long index) {
    while (!awaited.isEmpty() && awaited.firstKey() <= index) {
      awaited.pollFirstEntry().getValue().complete(null);
    }
  }

  /** Notes the reply to a write before a client gets it, and returns the reply. */
  AppendReply acknowledge(AppendReply reply) {
    if (reply instanceof AppendReply.Applied(long index, _)) {
      acknowledged = Math.max(acknowledged, index);
    }
    return reply;
  }

  @Override
  public CompletableFuture<Reached> reachShown() {
    return hasCaughtUp ? awaitApplied(acknowledged) : reach();
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    return replica.isRemoved() ? Refusal.REMOVED : null;
  }

  @Override
  public long current() {
    SimulatedGroup.Term term = replica.ledTerm();
    return term != null && replica.isReady() ? term.number() : NONE;
  }

  @Override
  public CompletableFuture<Long> confirmed() {
    return readIndex().thenApply(index -> index.isPresent() ? current() : NONE);
  }

  LeaseRenewer leaseRenewer(LeaseRenewer own) {
    ownLeases = own;
    return request ->
        replica
            .askLeader(LEADER_TIMEOUT, leader -> leader.reads().ownLeases.send(request))
            .thenApply(
                response ->
                    response instanceof Network.Response.Received(LeaseRenewer.Response received)
                        ? received
                        : new LeaseRenewer.Response.Refused(Refusal.NO_LEADER));
  }
}
