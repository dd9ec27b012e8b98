package io.raftkv.application.group;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.LogSnapshots;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.log.RecentBarrier;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.store.StoreOptions;
import io.raftkv.application.store.TtlSweeper;
import io.raftkv.application.watch.ChangePublisher;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.GroupChangeLog;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that belongs to one replicated log on this node: the state, and the use cases that
 * read and change it. A process may have several groups, which share nothing but its threads and
 * its connections.
 */
public final class Group {
  /** The number of snapshots that a node keeps. */
  static final int SNAPSHOTS = 2;

  private final Environment environment;
  private final StateMachine stateMachine;
  private final Replication replication;
  private final GroupCommit commit;
  private final ReadGate readGate;
  private final RecentBarrier recentBarrier;
  private final ReplicatedStore store;
  private final LeaseExpirer leaseExpirer;
  private final TtlSweeper ttlSweeper;
  private final HistoryCompactor historyCompactor;
  private final Snapshots snapshots;
  private final WatchHub watches;
  private final ValueEraser eraser;
  private final CleanupTask cleanup;
  private final ReplicatedState state;
  private final StoreTime time;
  private final boolean isShard;
  private volatile boolean isStarted;
  private volatile HistoryReach historyReach = HistoryReach.UNKNOWN;

  /** Creates a group that knows no other group, and no other site. */
  public Group(
      GroupOptions options,
      GroupPorts ports,
      Environment environment,
      ScheduledExecutorService watching) {
    this(
        options,
        ports,
        environment,
        watching,
        new WatchReads(environment.scheduler().disk()),
        () -> false);
  }

  /**
   * Creates a group. Nothing is read from disk before {@link #start}.
   *
   * @param environment this node's own time and random numbers
   * @param watching an executor with one thread, for watches only; not shut down by the group
   * @param isHeld whether the other site may be the primary
   */
  public Group(
      GroupOptions options,
      GroupPorts ports,
      Environment environment,
      ScheduledExecutorService watching,
      WatchReads reads,
      BooleanSupplier isHeld) {
    this.environment = environment;
    time = StoreTime.of(environment.clock());
    isShard = options.isShard();
    LongSupplier nanoTime = environment.scheduler()::nanoTime;
    ChangePublisher publisher = new ChangePublisher(ports.cache());
    ValueLog values = ports.values();
    stateMachine = new StateMachine(options.retention(), RequestLimits.STANDARD, values, publisher);
    state = ReplicatedState.of(stateMachine, ports.growth());
    replication = ports.replication().apply(state);
    commit = new GroupCommit(replication.log(), options.commit(), environment.clock(), nanoTime);
    readGate = new ReadGate(replication.barrier(), this::readUnapplied);
    recentBarrier = new RecentBarrier(readGate, nanoTime);
    ttlSweeper = new TtlSweeper(stateMachine, commit, replication.clock(), this::expiresKeys);
    leaseExpirer =
        new LeaseExpirer(
            stateMachine,
            replication.leaderTerm(),
            commit::submit,
            nanoTime,
            options.leaseCheckpointInterval(),
            options.followsClock() ? new LeaseExpirer.TestClock(time, ttlSweeper::propose) : null);
    publisher.onLeases(leaseExpirer);
    store = createStore(options, ports, isHeld);
    historyCompactor =
        new HistoryCompactor(
            stateMachine, commit, replication.clock(), () -> replication.cluster().leads());
    snapshots = new LogSnapshots(replication.log(), replication.barrier());
    watches =
        new WatchHub(
            stateMachine, readGate, store::isReadable, watching, reads, ports.watches(), nanoTime);
    watches.reportProgressWhile(() -> replication.log().unavailableReason() != Refusal.NO_LEADER);
    PackingTask packing = new PackingTask(stateMachine, environment.scheduler());
    cleanup = new CleanupTask(stateMachine, state, environment.scheduler());
    publisher.onPublished(
        () -> {
          noteTime();
          watches.published();
          packing.startIfDue();
          cleanup.startIfDue();
        });
    values.repairFrom(
        replication.valueReplicas(stateMachine), stateMachine, this::replaceSnapshots);
    eraser = new ValueEraser(this, values);
  }

  private ReplicatedStore createStore(
      GroupOptions options, GroupPorts ports, BooleanSupplier isHeld) {
    LeaseRenewer leader = replication.leaseRenewer(leaseExpirer);
    StoreOptions rules =
        new StoreOptions(
            options.quotaBytes(),
            options.heapQuotaBytes(),
            options.responseKeys(),
            ports.values(),
            isHeld,
            options.followsClock() ? new ClockJumps(time, leader) : null);
    return new ReplicatedStore(
        commit, readGate, stateMachine, ports.cache(), environment, leader, rules);
  }

  private boolean expiresKeys() {
    return !stateMachine.role().refusesWrites() && replication.cluster().leads() && time.settle();
  }

  /** Returns false until the start has loaded the snapshot and found the log. */
  private CompletableFuture<Boolean> readUnapplied(Consumer<CommandBatch> reader) {
    return isStarted ? replication.readUnapplied(reader) : CompletableFuture.completedFuture(false);
  }

  /** Replaces all snapshots of this node by new ones, and returns whether that worked. Blocks. */
  boolean replaceSnapshots() {
    for (int i = 0; i < SNAPSHOTS; i++) {
      if (!takeNewSnapshot().join()) {
        return false;
      }
    }
    return true;
  }

  /** A snapshot of the same entry would be reused, so an entry that changes nothing comes first. */
  CompletableFuture<Boolean> takeNewSnapshot() {
    return takeSnapshotAfter(new Command.Expire(List.of()));
  }

  CompletableFuture<Boolean> takeSnapshotAfter(Command.Expire entry) {
    return commit
        .submit(entry)
        .thenCompose(
            written ->
                written instanceof WriteReply.Applied
                    ? readGate
                        .whenReadable(ReadConsistency.LINEARIZABLE)
                        .thenApply(reached -> reached.refusal() == null)
                    : CompletableFuture.completedFuture(false))
        .thenCompose(
            isAppliedHere ->
                isAppliedHere
                    ? snapshots.take().thenApply(SnapshotReply.Taken.class::isInstance)
                    : CompletableFuture.completedFuture(false));
  }

  private void noteTime() {
    if (isShard) {
      time.noteLog(stateMachine.view().clockMillis());
    }
  }

  /** Returns the replicated time, once the state has all that was committed before the start. */
  public long logMillis() {
    return isStarted
            && (readGate.hasCaughtUp() || replication.leaderTerm().current() != LeaderTerm.NONE)
        ? stateMachine.view().clockMillis()
        : StoreClock.UNKNOWN;
  }

  /**
   * Recovers the state. If no other node can have written since, the expired keys are removed too,
   * so that no client ever sees them. Blocks.
   *
   * @throws IOException if the disk fails; acknowledged entries are not lost
   */
  public LogStart start() throws IOException {
    LogStart start = replication.start(state);
    if (start instanceof LogStart.Ready) {
      isStarted = true;
      noteTime(); // that of the snapshot
      var _ = readGate.whenCaughtUp(); // completes at once if there are no peers
      if (readGate.hasCaughtUp() && time.settle()) {
        removeExpiredKeys();
      }
    }
    return start;
  }

  /** Begins to serve requests and watches. Call this once the log has been read. */
  public void open() {
    isStarted = true;
    store.open();
    watches.start();
  }

  private void removeExpiredKeys() {
    long before;
    do {
      before = stateMachine.view().appliedIndex();
      ttlSweeper.sweep().join();
    } while (stateMachine.view().appliedIndex() != before);
  }

  /** Returns the result of the last {@link #measureHistory}. */
  public HistoryReach historyReach() {
    return historyReach;
  }

  /** Finds out how far back the history reaches. May wait for the disk. */
  public void measureHistory() {
    PastKeys past = stateMachine.past();
    long floor = past.floor(List.of());
    if (floor != historyReach.floor() || !historyReach.isKnown()) {
      try {
        historyReach = new HistoryReach(past.reachedMillis(Math.max(1, floor)), floor);
      } catch (DamagedHistoryException _) {
        historyReach = HistoryReach.UNKNOWN; // until the block is repaired or dropped
      }
    }
  }

  /** Sets how much memory the group may use from now on. */
  public void limit(Retention retention, long quotaBytes) {
    stateMachine.retain(retention);
    stateMachine.history().trim(); // a group without writes would otherwise keep its earlier share
    if (stateMachine.keySpace().historyBytes() > retention.bytes()) {
      trimHistory();
    }
    store.limit(quotaBytes);
  }

  /**
   * Drops the old versions that readers have kept beyond the limits. Waits for the current entry.
   */
  public void trimHistory() {
    state.trimHistory();
    cleanup.startIfDue();
  }

  boolean dropCompacted() {
    return state.dropCompacted();
  }

  public ValueEraser eraser() {
    return eraser;
  }

  /** Returns an image of the state as of now, which the caller closes. */
  public StateImage image() {
    return state.image();
  }

  /** Works as {@link GroupChangeLog#after}, and loads the values. Blocks. */
  public @Nullable GroupChanges changesAfter(
      long id, ChangeCursor place, long bytesMax, long wholeBytesMax) {
    GroupChanges changes =
        state.betweenEntries(stateMachine::changeLog).after(id, place, bytesMax, wholeBytesMax);
    return changes == null ? null : changes.inMemory();
  }

  public Environment environment() {
    return environment;
  }

  public StateMachine stateMachine() {
    return stateMachine;
  }

  public Replication replication() {
    return replication;
  }

  public GroupCommit commit() {
    return commit;
  }

  public ReadGate readGate() {
    return readGate;
  }

  public RecentBarrier recentBarrier() {
    return recentBarrier;
  }

  public ReplicatedStore store() {
    return store;
  }

  public LeaseExpirer leaseExpirer() {
    return leaseExpirer;
  }

  public TtlSweeper ttlSweeper() {
    return ttlSweeper;
  }

  public HistoryCompactor historyCompactor() {
    return historyCompactor;
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  public WatchHub watches() {
    return watches;
  }

  /**
   * Returns whether the group refuses writes because the disk has no room for its log or values.
   */
  public boolean isDiskFull() {
    return store.isDiskFull() || replication.log().unavailableReason() == Refusal.DISK_FULL;
  }
}
