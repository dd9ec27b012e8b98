package io.raftkv.simulation.log;

import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.simulation.engine.Network;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One node's replica of a {@link SimulatedGroup}, from its start until it is closed or crashes. */
public final class SimulatedReplica implements Replication, ReplicatedLog {
  private static final BatchCodec CODEC = new StorageBatchCodec();
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  final SimulatedGroup group;
  private final SimulatedProcess process;
  private final NodeDisk disk;
  private final StoreClock clock;
  final Supplier<NodeCondition> condition;
  final Runnable beforeSnapshot;
  private final Simulator simulator;
  private final ReplicaReads reads;
  private final ReplicaAdmin admin;
  private final List<Proposal> proposals = new ArrayList<>();
  private @Nullable ReplicaDisk files;
  private @Nullable ReplicaApplier applier;
  private SimulatedGroup.@Nullable Term ledTerm;
  private @Nullable String leaderName;
  private long contactNanos;
  private Duration contactTimeout = Duration.ZERO;
  private boolean isClosed;

  /**
   * Creates a replica over the node's files. Without any, it waits for a leader to admit it.
   *
   * @param beforeSnapshot runs before the image of each snapshot is taken
   */
  public SimulatedReplica(
      SimulatedGroup group,
      SimulatedProcess process,
      NodeDisk disk,
      StoreClock clock,
      Supplier<NodeCondition> condition,
      Runnable beforeSnapshot) {
    this.group = group;
    this.process = process;
    this.disk = disk;
    this.clock = clock;
    this.condition = condition;
    this.beforeSnapshot = beforeSnapshot;
    this.simulator = group.simulator;
    this.files = disk.get(group.id);
    this.reads = new ReplicaReads(this);
    this.admin = new ReplicaAdmin(this);
  }

  @Override
  public LogStart start(ReplicatedState state) {
    if (isRemoved()) {
      return new LogStart.Refused("this node was removed from group " + group.id);
    }
    applier = new ReplicaApplier(this, state);
    applier.recover();
    group.started(this);
    return new LogStart.Ready(appliedIndex(), appliedIndex(), 0, 0);
  }

  String name() {
    return process.name();
  }

  SimulatedProcess process() {
    return process;
  }

  ReplicaAdmin admin() {
    return admin;
  }

  ReplicaReads reads() {
    return reads;
  }

  @Nullable ReplicaDisk files() {
    return files;
  }

  ReplicaDisk requireFiles() {
    return Objects.requireNonNull(files);
  }

  /** Creates the files of a new member, unless the replica has some. */
  void prepareToJoin(long membersIndex) {
    if (files == null) {
      files = new ReplicaDisk(membersIndex);
      disk.put(group.id, files);
    }
  }

  Duration diskDelay() {
    return disk.nextDelay(simulator.random());
  }

  long appliedIndex() {
    return applier == null ? 0 : applier.appliedIndex();
  }

  boolean isRemoved() {
    return files != null && files.isRemoved;
  }

  boolean takesPart() {
    return process.isAlive() && refusal() == null;
  }

  /** Returns why the replica serves nobody; null if it does. */
  @Nullable Refusal refusal() {
    if (isClosed) {
      return Refusal.SHUTTING_DOWN;
    }
    return isRemoved() ? Refusal.REMOVED : null;
  }

  /** Returns the term in which this replica believes it leads; null if it follows. */
  SimulatedGroup.@Nullable Term ledTerm() {
    return ledTerm;
  }

  boolean leads(SimulatedGroup.Term term) {
    return term.equals(ledTerm);
  }

  /** Returns whether this replica believes it leads, and has applied all earlier terms. */
  boolean isReady() {
    return ledTerm != null && ledTerm.first().index > 0 && appliedIndex() >= ledTerm.first().index;
  }

  /** Returns the replica that this one takes for the leader; null if it knows none. */
  @Nullable SimulatedReplica believedLeader() {
    return group.replica(leaderName);
  }

  void lead(SimulatedGroup.Term term) {
    ledTerm = term;
    contactTimeout = simulator.random().millis(1_000, 10_000);
    hearFrom(name(), term.number());
  }

  void follow(SimulatedGroup.Heartbeat heartbeat) {
    if (files == null || !takesPart() || heartbeat.term() < files.term) {
      return;
    }
    ledTerm = null;
    contactTimeout = Duration.ofSeconds(simulator.random().between(1, 2));
    if (files.lastIndex < heartbeat.purgedIndex()) {
      files.adopt(Objects.requireNonNull(heartbeat.snapshot()));
    }
    files.lastIndex = Math.max(files.lastIndex, heartbeat.commitIndex());
    hearFrom(heartbeat.leader(), heartbeat.term());
    learnCommit(heartbeat.commitIndex());
  }

  private void hearFrom(String leader, long term) {
    requireFiles().term = term;
    leaderName = leader;
    contactNanos = simulator.nanos();
    for (Proposal proposal : take(one -> one.isDropped)) {
      process.pool().execute(() -> proposal.reply.complete(Optional.empty()));
    }
  }

  private List<Proposal> take(Predicate<Proposal> isWanted) {
    List<Proposal> taken =
        proposals.isEmpty() ? List.of() : proposals.stream().filter(isWanted).toList();
    proposals.removeAll(taken);
    return taken;
  }

  void learnCommit(long index) {
    Objects.requireNonNull(applier).applyUpTo(index);
  }

  /** Replies to the proposals up to an entry that was applied, or that a snapshot has replaced. */
  void applied(long index, AppendReply reply) {
    take(one -> one.index > 0 && one.index <= index)
        .forEach(proposal -> proposal.reply.complete(Optional.of(reply)));
    reads.applied(index);
  }

  /** Stays out from now on, if the replica was a member and still asks this leader for reports. */
  void learnRemovalFrom(String leader) {
    List<String> known = group.membersKnownTo(files);
    if (files != null
        && known.contains(leader)
        && (!isNewcomer(files) || (group.id == 0 && disk.hasJoined()))) {
      files.isRemoved = true;
      ledTerm = null;
      leaderName = null;
    }
  }

  /** Forgets a silent leader, or gives up leading without a quorum. */
  void tick(Collection<SimulatedReplica> all) {
    if (!process.isRunning() || isClosed) {
      return;
    }
    if (ledTerm != null && group.confirms(ledTerm)) {
      contactNanos = simulator.nanos();
    } else if (simulator.hasPassed(contactTimeout, contactNanos)) {
      ledTerm = null;
      leaderName = null;
    }
    admin.exchangeReports(all);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    ByteBuffer encoded = CODEC.encode(batch);
    if (encoded.remaining() > group.options.entryBytesMax()) {
      return CompletableFuture.completedFuture(new AppendReply.Refused(Refusal.TOO_LARGE));
    }
    try {
      return route(CODEC.decode(encoded), simulator.nanos()).thenApply(reads::acknowledge);
    } catch (MalformedBytesException e) {
      simulator.fail(e);
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Sends the batch to the leader. It is sent again only if it certainly was not taken. */
  private CompletableFuture<AppendReply> route(CommandBatch batch, long sinceNanos) {
    Refusal refusal = refusal();
    if (refusal != null || simulator.hasPassed(group.options.timeout(), sinceNanos)) {
      return CompletableFuture.completedFuture(
          new AppendReply.Refused(Objects.requireNonNullElse(refusal, Refusal.NO_LEADER)));
    }
    return (ledTerm != null ? propose(batch) : forward(batch))
        .thenCompose(
            reply ->
                reply
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(
                        () ->
                            process.after(RETRY_PAUSE).thenCompose(_ -> route(batch, sinceNanos))));
  }

  private CompletableFuture<Optional<AppendReply>> forward(CommandBatch batch) {
    return askLeader(group.options.timeout(), leader -> leader.propose(batch))
        .thenApply(
            response ->
                switch (response) {
                  case Network.Response.Received(var reply) -> reply;
                  case Network.Response.Missing(boolean wasSent) ->
                      wasSent
                          ? Optional.of(new AppendReply.Unknown("the leader gave no answer"))
                          : Optional.empty();
                });
  }

  /** Calls the replica that this one takes for the leader, which may be this one. */
  <R> CompletableFuture<Network.Response<R>> askLeader(
      Duration timeout, Function<SimulatedReplica, CompletableFuture<R>> request) {
    SimulatedReplica leader = believedLeader();
    return leader == null
        ? CompletableFuture.completedFuture(new Network.Response.Missing<>(false))
        : group.network.call(process, leader.process, timeout, () -> request.apply(leader));
  }

  private CompletableFuture<Optional<AppendReply>> propose(CommandBatch batch) {
    CommandBatch admitted = clock.settle() ? clock.stamp(batch).orElse(null) : null;
    return admitted != null
        ? propose(admitted, null)
        : CompletableFuture.completedFuture(Optional.empty());
  }

  /** Appends an entry as the leader. The reply is empty if it will never be committed. */
  CompletableFuture<Optional<AppendReply>> propose(
      @Nullable CommandBatch batch, @Nullable Members members) {
    if (ledTerm == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Proposal proposal = new Proposal(ledTerm.number(), batch, members);
    proposals.add(proposal);
    group.append(ledTerm, proposal);
    return proposal.reply;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    if (refusal() != null) {
      return refusal();
    }
    if (files == null || (group.id != 0 && isNewcomer(files))) {
      return Refusal.RECOVERING;
    }
    return leaderName == null ? Refusal.NO_LEADER : null;
  }

  private boolean isNewcomer(ReplicaDisk own) {
    return own.wasAdmitted()
        && (group.membersIndexKnownTo(own) <= own.admittedAt
            || !group.membersKnownTo(own).contains(name()));
  }

  @Override
  public void close() {
    isClosed = true;
    ledTerm = null;
    take(_ -> true)
        .forEach(
            one -> one.reply.complete(Optional.of(new AppendReply.Unknown("the log is closed"))));
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    Refusal refusal = files == null ? Refusal.RECOVERING : refusal();
    return refusal == null
        ? Objects.requireNonNull(applier).takeSnapshot()
        : CompletableFuture.completedFuture(new SnapshotReply.Refused(refusal));
  }

  @Override
  public InstantSource clock() {
    return clock;
  }

  @Override
  public int pipelineDepth() {
    return 8;
  }

  @Override
  public ReplicatedLog log() {
    return this;
  }

  @Override
  public ReadBarrier barrier() {
    return reads;
  }

  @Override
  public LeaderTerm leaderTerm() {
    return reads;
  }

  @Override
  public LeaseRenewer leaseRenewer(LeaseRenewer own) {
    return reads.leaseRenewer(own);
  }

  @Override
  public Cluster cluster() {
    return admin;
  }

  @Override
  public boolean wasAdmitted() {
    return files != null && files.wasAdmitted();
  }

  @Override
  public Participation participation() {
    boolean isJoining = refusal() == null && (files == null || isNewcomer(files));
    return new Participation(isJoining, null, false, false, 0, 0, 0, false);
  }

  @Override
  public void yieldLeadership(String why) {
    simulator.countIf(admin.yieldToFasterVoter(), RareEvent.SLOW_LEADER_HANDED_OVER);
  }

  @Override
  public void handOver() {
    var _ = admin.stepDown();
  }

  @Override
  public void servesClientsAt(String http, String grpc) {}

  @Override
  public void servesClientsAt(Map<String, String> others) {}

  @Override
  public void diskStalled(boolean now) {}
}
