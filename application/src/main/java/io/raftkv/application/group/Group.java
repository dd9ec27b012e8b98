package io.raftkv.application.group;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.HistoryReach;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.LogSnapshots;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.log.RecentBarrier;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.GrowthObserver;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.store.HistoryCompactor;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.store.TtlSweeper;
import io.raftkv.application.watch.ChangePublisher;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.GroupChanges;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.DamagedHistoryException;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.GroupChangeLog;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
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
  private final LeaseRenewer leaseRenewer;
  private final TtlSweeper ttlSweeper;
  private final HistoryCompactor historyCompactor;
  private final Snapshots snapshots;
  private final WatchHub watches;
  private final ValueEraser eraser;
  private volatile boolean isStarted;
  private volatile @Nullable StoreClock storeClock; // null if the environment's clock is trusted
  private volatile boolean isShard;
  private final CleanupTask cleanup;
  private volatile ReplicatedState state;
  private volatile HistoryReach historyReach = HistoryReach.UNKNOWN;

  /** Creates a group whose watches share their reads with no other group. */
  public Group(
      GroupOptions options,
      Function<Supplier<AppliedState>, Replication> replication,
      PointReadCache cache,
      Environment environment,
      ScheduledExecutorService watching,
      WatchObserver observer) {
    this(
        options,
        replication,
        cache,
        environment,
        watching,
        new WatchReads(environment.scheduler().disk()),
        observer);
  }

  /**
   * Creates a group. Nothing is read from disk before {@link #start}.
   *
   * @param replication creates the replication of the state that is given to it
   * @param cache the cache in front of the state
   * @param environment this node's own time and random numbers
   * @param watching an executor with one thread, for watches only; not shut down by the group
   */
  public Group(
      GroupOptions options,
      Function<Supplier<AppliedState>, Replication> replication,
      PointReadCache cache,
      Environment environment,
      ScheduledExecutorService watching,
      WatchReads reads,
      WatchObserver observer) {
    this.environment = environment;
    ValueLog values = options.values();
    LongSupplier nanoTime = environment.scheduler()::nanoTime;
    ChangePublisher publisher = new ChangePublisher(cache);
    stateMachine =
        new StateMachine(options.retention(), RequestLimits.STANDARD, options.values(), publisher);
    state = ReplicatedState.of(stateMachine);
    this.replication = replication.apply(stateMachine::view);
    commit =
        new GroupCommit(this.replication.log(), options.commit(), environment.clock(), nanoTime);
    readGate = new ReadGate(this.replication.barrier(), this::readUnapplied);
    recentBarrier = new RecentBarrier(readGate, nanoTime);
    leaseExpirer =
        new LeaseExpirer(stateMachine, this.replication.leaderTerm(), commit::submit, nanoTime);
    publisher.onLeases(leaseExpirer);
    leaseRenewer = this.replication.leaseRenewer(leaseExpirer);
    store =
        new ReplicatedStore(
            commit,
            readGate,
            stateMachine,
            cache,
            environment,
            options.quotaBytes(),
            leaseRenewer,
            options.values());
    store.limitHeap(options.heapQuotaBytes());
    BooleanSupplier leads =
        () ->
            !stateMachine.role().refusesWrites()
                && this.replication.cluster().leads()
                && knowsTime();
    ttlSweeper = new TtlSweeper(stateMachine, commit, this.replication.clock(), leads);
    historyCompactor =
        new HistoryCompactor(
            stateMachine,
            commit,
            this.replication.clock(),
            () -> this.replication.cluster().leads());
    snapshots = new LogSnapshots(this.replication.log(), this.replication.barrier());
    watches =
        new WatchHub(
            stateMachine, readGate, store::isReadable, watching, reads, observer, nanoTime);
    PackingTask packing = new PackingTask(stateMachine, environment.scheduler());
    cleanup = new CleanupTask(stateMachine, () -> state, environment.scheduler());
    publisher.onPublished(
        () -> {
          noteTime();
          watches.published();
          packing.startIfDue();
          cleanup.startIfDue();
        });
    values.repairFrom(
        this.replication.valueReplicas(stateMachine), stateMachine, this::replaceSnapshots);
    eraser = new ValueEraser(this, values);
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

  /**
   * Names the clock of the environment, so that the group deletes nothing by a time in doubt. Call
   * this before {@link #start}.
   *
   * @param isFirst whether this is the group whose log the clock must not fall behind
   */
  public void useClock(StoreClock clock, boolean isFirst) {
    isShard = !isFirst;
    storeClock = clock;
    ttlSweeper.use(clock::expiry);
    historyCompactor.useHorizon(clock::horizon);
    store.interpretTimes(clock::otherMeanings);
    store.checkTime(clock::settle);
    if (isFirst) {
      clock.startAfter(this::logMillis);
    }
  }

  /**
   * Lets keys and leases end at once when a test's clock jumps. Call this before {@link #start}.
   */
  public void follow(InstantSource clock) {
    leaseExpirer.follow(clock, ttlSweeper::propose);
    store.beforeRequests(new ClockJumps(clock, leaseRenewer));
  }

  private void noteTime() {
    StoreClock clock = storeClock;
    if (clock != null && isShard) {
      clock.noteLog(stateMachine.view().clockMillis());
    }
  }

  /** Works as {@link StoreClock#settle}. */
  public boolean knowsTime() {
    StoreClock clock = storeClock;
    return clock == null || clock.settle();
  }

  /** Returns the store's time; that of the log while the clock of a new process may be ahead. */
  public long reachedMillis() {
    return knowsTime() ? replication.clock().millis() : stateMachine.view().clockMillis();
  }

  /** Works as {@link StoreClock#givesDeadlines}. */
  public boolean givesDeadlines() {
    StoreClock clock = storeClock;
    return clock == null || clock.givesDeadlines();
  }

  /** Works as {@link StoreClock#givesCredentials}. */
  public boolean givesCredentials() {
    StoreClock clock = storeClock;
    return clock == null || clock.givesCredentials();
  }

  /** Returns the replicated time, once the state has all that was committed before the start. */
  private long logMillis() {
    return isStarted
            && (readGate.hasCaughtUp() || replication.leaderTerm().current() != LeaderTerm.NONE)
        ? stateMachine.view().clockMillis()
        : StoreClock.UNKNOWN;
  }

  /** Sets the observer of the state's growth. Call this before {@link #start}. */
  public void observe(GrowthObserver growth) {
    state = ReplicatedState.of(stateMachine, growth);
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
      if (readGate.hasCaughtUp() && knowsTime()) {
        removeExpiredKeys();
      }
    }
    return start;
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
    // Without blocks, the past of keys ends at their last transfer.
    long floor =
        past.floor(
            stateMachine.history().hasBlocks()
                ? List.of()
                : stateMachine.ownership().ownedRanges().parts());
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
