package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.gossip.DivergenceDetector;
import io.raftkv.adapters.raft.gossip.LocalStatus;
import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.ElectionHistory;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.lifecycle.EarlyElection;
import io.raftkv.adapters.raft.lifecycle.GroupStartup;
import io.raftkv.adapters.raft.lifecycle.JoinHandler;
import io.raftkv.adapters.raft.lifecycle.PeerProbe;
import io.raftkv.adapters.raft.lifecycle.ReplicaEventHandler;
import io.raftkv.adapters.raft.lifecycle.ReplicaSupervisor;
import io.raftkv.adapters.raft.lifecycle.VoteRecovery;
import io.raftkv.adapters.raft.log.BatchReader;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LostWrites;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.membership.AddressUpdater;
import io.raftkv.adapters.raft.membership.ListCheck;
import io.raftkv.adapters.raft.membership.ListFollower;
import io.raftkv.adapters.raft.membership.ListedAddresses;
import io.raftkv.adapters.raft.membership.MemberListRepair;
import io.raftkv.adapters.raft.membership.MembershipChanger;
import io.raftkv.adapters.raft.membership.MembershipClient;
import io.raftkv.adapters.raft.membership.PreferenceHandover;
import io.raftkv.adapters.raft.membership.RaftClusterAdmin;
import io.raftkv.adapters.raft.membership.RegisteredNodes;
import io.raftkv.adapters.raft.membership.StalledSyncHandover;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.peer.SnapshotTransfers;
import io.raftkv.adapters.raft.read.LeaderConfirmation;
import io.raftkv.adapters.raft.read.LeaseRenewalForwarder;
import io.raftkv.adapters.raft.read.ReadIndexBarrier;
import io.raftkv.adapters.raft.read.ValueExchange;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.replica.ReplicaPorts;
import io.raftkv.adapters.raft.swap.Seed;
import io.raftkv.adapters.raft.swap.SwapCompletion;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in one Raft group. To the use cases it is the replicated log; it also serves
 * linearizable reads and changes of the members. Thread-safe.
 */
public final class RaftGroup implements ReplicatedLog, Replication {
  /** The number of batches under way at once: the next is sent while the quorum writes the last. */
  private static final int PIPELINE_DEPTH = 8;

  /** The period of the exchange of reports and of the other regular tasks. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The time that a stop waits for outcomes. A new leader decides them within milliseconds. */
  private static final Duration OUTCOME_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration EARLY_PERIOD = Duration.ofMillis(100);
  private static final int EARLY_EXCHANGES = 30;

  private final RaftOptions options;
  private final PeerNetwork network;
  private final SnapshotStore snapshots;
  private final SnapshotTransfers transfers;
  private final LaggingFollowers lagging = new LaggingFollowers(System::nanoTime);
  private final BatchCodec codec;
  private final AppliedIndex applied;
  private final RaftThreads threads;
  private final GroupContext context;
  private final PeerStatusTable reports = new PeerStatusTable();
  private final DivergenceDetector divergence = new DivergenceDetector();
  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final StoreClock clock;
  private final ParticipationView participation;
  private final VoteLimit limit = new VoteLimit();
  private final LostWrites lostWrites;
  private final ReplicaSupervisor supervisor;
  private final VoteRecovery voteRecovery;
  private final GroupStartup startup;
  private final StatusGossip gossip;
  private final ProposalRouter router;
  private final ReadIndexBarrier barrier;
  private final LeaseRenewalForwarder leases;
  private final ValueExchange values;
  private final ReplicaEventHandler events;
  private final RaftMetricsPoller metricsPoller;
  private final LogLimiter logLimiter;
  private final MembershipClient changes;
  private final AddressUpdater addressUpdater;
  private final MemberListRepair memberList;
  private final RegisteredNodes registered;
  private final ListCheck list;
  private final ListFollower listFollower;
  private final PreferenceHandover preference;
  private final RaftClusterAdmin cluster;
  private final SwapCompletion swap;
  private final LeaderConfirmation confirmation;
  private final MembershipChanger membership;
  private volatile long releasedIndex = -1;

  /**
   * Creates a group. Nothing is changed on disk before {@link #start}.
   *
   * @param network the connections to the other nodes, which outlive the group
   * @param clock the store's time on this node. The first group compares it with the other nodes'
   *     clocks
   */
  public RaftGroup(
      RaftOptions options,
      PeerNetwork network,
      SnapshotStore snapshots,
      BatchCodec codec,
      RaftObserver observer,
      StoreClock clock) {
    this.options = options;
    this.network = network;
    this.snapshots = snapshots;
    this.codec = codec;
    this.clock = clock;
    identity = network.identityIn(options, codec.newestFormat());
    threads = network.threadsOf(options);
    PeerCalls peers = new PeerCalls(network.connections(), options.group());
    context = new GroupContext(options, identity, peers, threads);
    serving = context.serving();
    current = context.current();
    applied = context.applied();
    transfers = new SnapshotTransfers(snapshots, network.transferMemory(), System::nanoTime);
    lostWrites = network.lostWritesOf(options);
    logLimiter = new LogLimiter(network.shardLimits(), this::snapshotEarly);
    if (options.isFirst()) {
      clock.belongTo(() -> List.copyOf(current.members().voters()));
    }
    LocalStatus status = new LocalStatus(context, network, clock);
    participation = new ParticipationView(context, reports, divergence, clock);
    supervisor = new ReplicaSupervisor(context, network, snapshots, reports, limit);
    voteRecovery = new VoteRecovery(context, reports, limit, supervisor);
    PeerProbe probe = new PeerProbe(status, context.peers());
    startup = new GroupStartup(context, probe, supervisor, voteRecovery);
    gossip = new StatusGossip(context, status, reports, divergence, clock, network.groups());
    router = new ProposalRouter(context, codec, observer, clock, network.shardLimits().proposals());
    Duration heartbeat = options.heartbeatTimeout();
    var voters = LeaderConfirmation.overNetwork(context, heartbeat);
    confirmation = new LeaderConfirmation(identity.nodeId(), voters);
    barrier =
        new ReadIndexBarrier(context, confirmation, observer, options.requestTimeout(), heartbeat);
    leases = new LeaseRenewalForwarder(context, confirmation, heartbeat);
    values = new ValueExchange(context);
    events =
        new ReplicaEventHandler(
            context, snapshots, divergence, supervisor, gossip::leaveAsOldCopy, observer);
    metricsPoller = new RaftMetricsPoller(context, reports, observer);
    list = new ListCheck(context, network, reports);
    membership = new MembershipChanger(context, reports, gossip, list);
    listFollower = new ListFollower(context, network, reports, list, membership);
    ElectionHistory elections = events.elections();
    changes =
        new MembershipClient(context, gossip, membership, elections, options.requestTimeout());
    addressUpdater =
        new AddressUpdater(current, reports, gossip, threads, network.duplicates(), this::move);
    memberList = new MemberListRepair(current, reports, membership);
    ListedAddresses listed = new ListedAddresses(context, network, reports, gossip);
    registered = new RegisteredNodes(current, gossip, membership, threads, listed);
    preference = new PreferenceHandover(context, network, reports, gossip, membership);
    cluster =
        new RaftClusterAdmin(context, network, reports, gossip, changes, elections, snapshots);
    swap = new SwapCompletion(context, seed(), changes);
  }

  private @Nullable Seed seed() {
    return options.isFirst() ? Seed.parse(network.origin()) : null;
  }

  private Cluster.ChangeReply move(String nodeId, String address) throws InterruptedException {
    return changes.changeOnLeader(ChangeKind.JOIN, nodeId, address);
  }

  private PeerRequestHandler newHandler() {
    return new PeerRequestHandler(
        context,
        router,
        confirmation,
        leases,
        values,
        network.debugTransport(),
        network.joinTransport(),
        gossip,
        membership,
        new JoinHandler(context, supervisor),
        transfers,
        limit,
        network.shardTransport(),
        new EarlyElection(
            options.group(), identity.nodeId(), current, threads, options.heartbeatTimeout()),
        swap);
  }

  @Override
  public ReplicatedLog log() {
    return this;
  }

  @Override
  public ReadBarrier barrier() {
    return barrier;
  }

  @Override
  public LeaderTerm leaderTerm() {
    return leases;
  }

  @Override
  public LeaseRenewer leaseRenewer(LeaseRenewer own) {
    return leases.over(own);
  }

  @Override
  public ValueReplicas valueReplicas(StateMachine own) {
    return values.over(own);
  }

  @Override
  public Cluster cluster() {
    return cluster;
  }

  @Override
  public void servesClientsAt(String http, String grpc) {
    network.servesClientsAt(http, grpc);
  }

  @Override
  public void servesClientsAt(Map<String, String> others) {
    network.servesClientsAt(others);
  }

  @Override
  public void yieldLeadership(String why) {
    changes.yieldLeadership(why);
  }

  @Override
  public void handOver() {
    network.beginStop();
    changes.handOver();
  }

  /**
   * Sets whether the disk of the log has stalled. Until it works again, no node transfers the
   * leadership to this one. The replica is not restarted either, since it would wait for the same
   * disk.
   */
  @Override
  public void diskStalled(boolean now) {
    serving.diskStalled(now);
  }

  @Override
  public Participation participation() {
    return participation.now();
  }

  @Override
  public boolean needsRestart() {
    return ParticipationView.needsRestart(serving.unavailableReason());
  }

  @Override
  public @Nullable String withheldVote() {
    return serving.withheldVote();
  }

  @Override
  public @Nullable ListDifference listDifference() {
    return list.difference();
  }

  @Override
  public boolean isRegainingVote() {
    return limit.isSet() && serving.withheldVote() == null;
  }

  @Override
  public InstantSource clock() {
    return clock;
  }

  /** Works as {@link GroupStartup#membershipRejectionReason}. Call this before {@link #start}. */
  public @Nullable String membershipRejectionReason(@Nullable AppliedState snapshot)
      throws IOException {
    return startup.membershipRejectionReason(snapshot);
  }

  @Override
  public LogStart start(ReplicatedState state) throws IOException {
    router.neverHoldBack(state::formatInUse);
    events.onNewLeader(this::abandonForwardsSoon);
    barrier.refuseWhile(list::stopsService);
    serving.onStop(() -> threads.work(gossip::pollAll)); // followers need not wait for a timeout
    current.onDiskUse(
        new StalledSyncHandover(
                current, reports, threads, options.heartbeatTimeout(), changes::yieldLeadership)
            ::writing);
    ReplicaPorts ports =
        new ReplicaPorts(
            state, snapshots, codec, options.cipher(), applied, limit, this::keepLost, events);
    LogStart start =
        startup.open(
            ports,
            () -> network.groups().add(options.group(), newHandler()),
            oldest ->
                events.snapshotTaken(
                    purgeLimit(oldest), logLimiter.isExceeded() ? 1 : RaftOptions.KEPT_ENTRIES));
    if (start instanceof LogStart.Ready) {
      scheduleTasks();
    }
    return start;
  }

  private void keepLost(long first, LogPosition last) throws IOException {
    Path log = options.logFolder(Objects.requireNonNull(identity.clusterId()));
    lostWrites.keep(options.group(), log, first, last);
  }

  @Override
  public void reportLostWrites(Consumer<List<String>> listener) {
    lostWrites.reportTo(listener);
  }

  /**
   * Starts the regular tasks. Reports are exchanged more often at first, until all nodes know where
   * clients reach the others.
   */
  private void scheduleTasks() {
    threads.every(PERIOD, this::runTasks);
    threads.everyAtDisk(PERIOD, this::runDiskTasks);
    threads.everyAtDisk(PERIOD, metricsPoller::readLogSize);
    for (int i = 0; options.isFirst() && i < EARLY_EXCHANGES; i++) {
      threads.after(EARLY_PERIOD.multipliedBy(i), gossip::pollAll);
      threads.after(EARLY_PERIOD.multipliedBy(i), listFollower::tick);
    }
    swap.tick();
    // Ratis sends heartbeats after half of the timeout. Shards send theirs a little earlier, many
    // with one wake-up of each node, and even while no virtual thread gets to run.
    long slots = options.heartbeatTimeout().dividedBy(2).minusMillis(1).dividedBy(RaftThreads.SLOT);
    if (!options.isFirst() && slots > 1) {
      Duration period = RaftThreads.SLOT.multipliedBy(slots);
      threads.every(period, () -> sendHeartbeats(period));
    }
  }

  private void sendHeartbeats(Duration dueWithin) {
    Replica replica = current.get();
    if (replica != null && !current.isLogBusy()) {
      replica.sendHeartbeats(dueWithin);
    }
  }

  /**
   * Returns the last entry that neither a snapshot, nor the receiver of one, nor a lagging follower
   * needs.
   */
  private long purgeLimit(long oldest) {
    Replica replica = current.get();
    Map<String, Long> followers = replica == null ? Map.of() : replica.followerIndexes();
    long replicated = followers.values().stream().reduce(oldest, Math::min);
    long unneeded =
        Math.min(
            transfers.purgeLimit(oldest, replicated, metricsPoller.logBytes()),
            lagging.purgeLimit(oldest, followers, hasRoomForFollowers()));
    return Math.max(unneeded, Math.min(oldest, releasedIndex));
  }

  private boolean hasRoomForFollowers() {
    ReplicaInfo info = current.info();
    return info != null
        && logLimiter.hasRoomFor(info.lastIndex() - info.firstIndex())
        && LaggingFollowers.isWorthKeeping(metricsPoller.logBytes(), snapshots.valueFileBytes());
  }

  private void runDiskTasks() {
    supervisor.tick();
    voteRecovery.tick();
    transfers.tick();
    if (options.isFirst()) {
      lostWrites.refresh();
    }
    Replica replica = current.get();
    ReplicaInfo info = options.isFirst() ? null : current.info();
    if (replica != null && info != null) {
      replica.emptyIdleCache();
      long entries = info.firstIndex() < 0 ? 0 : info.lastIndex() - info.firstIndex() + 1;
      logLimiter.check(Math.max(0, entries), metricsPoller.logBytes());
    }
  }

  private CompletableFuture<SnapshotReply> snapshotEarly() {
    Replica replica = current.get();
    if (replica != null) {
      replica.closeSegment();
    }
    return snapshot();
  }

  private void abandonForwardsSoon() {
    threads.after(EARLY_PERIOD, this::abandonForwards);
    threads.after(OpenForwards.GRACE.dividedBy(2), this::abandonForwards);
  }

  /** The reports of an idle shard are rare, but a shard with writes under way is not idle. */
  private void abandonForwards() {
    router.abandonForwards(reports::isSick);
  }

  private void runTasks() {
    abandonForwards();
    ReplicaInfo info = current.info();
    if (reports.reachability().mustYield(info)) {
      changes.yieldLeadership("the other nodes cannot call this one at " + identity.address());
    }
    preference.tick();
    applied.forgetAbandoned();
    if (!options.isFirst() && !limit.isSet() && gossip.skipsRound(info)) {
      return;
    }
    gossip.pollAll();
    addressUpdater.tick();
    memberList.tick();
    registered.tick();
    listFollower.tick();
    swap.tick();
    metricsPoller.compareFollowers();
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    return append(batch, List.of());
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch, List<RequestTrace> traces) {
    return list.stopsService()
        ? CompletableFuture.completedFuture(new AppendReply.Refused(Refusal.RECOVERING))
        : router.append(batch, traces).thenApply(barrier::acknowledge);
  }

  @Override
  public Tail tail() {
    return new Tail(options.segmentBytes(), RaftOptions.KEPT_ENTRIES);
  }

  @Override
  public void releaseEntries() {
    releasedIndex = applied.get();
  }

  @Override
  public CompletableFuture<Boolean> readUnapplied(Consumer<CommandBatch> reader) {
    UUID clusterId = identity.clusterId();
    BatchReader batches =
        new BatchReader(
            codec, options.cipher(), applied.get(), entry -> reader.accept(entry.batch()));
    return CompletableFuture.supplyAsync(
        () -> clusterId == null || batches.tryRead(options.logFolder(clusterId)),
        task -> threads.afterAtDisk(Duration.ZERO, task));
  }

  @Override
  public boolean mergesBatches() {
    return true;
  }

  @Override
  public int commonFormat() {
    return router.commonFormat();
  }

  @Override
  public int pipelineDepth() {
    return PIPELINE_DEPTH;
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    Refusal refusal = serving.refusal();
    CompletableFuture<SnapshotReply> reply = new CompletableFuture<>();
    if (refusal != null) {
      reply.complete(new SnapshotReply.Refused(refusal));
    } else {
      snapshots.request(reply);
    }
    return reply;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    Refusal refusal = serving.refusal();
    if (refusal != null) {
      return refusal;
    }
    Replica replica = current.get();
    if (replica == null || !replica.hasOpenLog() || (!options.isFirst() && isNewcomer(replica))) {
      return Refusal.RECOVERING;
    }
    return replica.leaderId() == null
        ? Refusal.NO_LEADER
        : list.stopsService() ? Refusal.RECOVERING : null;
  }

  /** Returns whether this replica is still catching up to become a voter. */
  private boolean isNewcomer(Replica replica) {
    return wasAdmitted()
        && (replica.members().index() <= identity.incarnation().admitted()
            || replica.members().address(identity.nodeId()) == null);
  }

  @Override
  public boolean wasAdmitted() {
    return identity.incarnation().wasAdmitted();
  }

  @Override
  public void close() throws IOException {
    if (serving.isClosed()) {
      return;
    }
    router.stopMerging();
    if (!network.isClosed()) {
      changes.handOver(); // again: an election or a transfer under way may have made it the leader
      current.awaitOutcomes(OUTCOME_TIMEOUT);
    }
    serving.close();
    router.refuseWaiting();
    threads.close();
    logLimiter.close();
    try {
      supervisor.closeReplica();
    } finally {
      network.groups().remove(options.group());
      transfers.close();
      snapshots.close();
    }
  }
}
