package io.raftkv.application.service;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.Leases;
import io.raftkv.application.api.OrderedTransaction;
import io.raftkv.application.api.OrderedTxnReply;
import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.RangeDeletion;
import io.raftkv.application.api.RangeDeletionReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.ReadFailure;
import io.raftkv.application.api.ReadReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.StoreStatistics;
import io.raftkv.application.api.Transaction;
import io.raftkv.application.api.TxnReply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.LeaseRenewer;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.ReadBarrier;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.visit.RequestContext;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.state.AppliedState;
import io.raftkv.domain.state.MemoryEstimate;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store over the state machine. Writes go through group commit, and reads through the
 * read gate.
 */
public final class ReplicatedStore implements KeyValueStore {
  private static final CompletableFuture<ReadBarrier.Reached> RECOVERING =
      CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.RECOVERING));

  private final GroupCommit groupCommit;
  private final ReadGate readGate;
  private final StateMachine stateMachine;
  private final PointReads points;
  private final InstantSource clock;
  private final Deadlines deadlines;
  private final Quota quota;
  private final HistoryThrottle throttle;
  private final LeaseRenewalBatcher leaseQuestions;
  private final RequestCounts counts;
  private final ReplicatedStore base; // this store, or the one that this store is a view of
  private final @Nullable AuthContext authority;
  private final @Nullable RequestTrace trace;
  private final long nextAttempt; // as in Fence

  private volatile boolean open;

  /**
   * Creates a store whose keys may use any amount of memory, and in which nobody can renew a lease.
   * The store refuses every request until it is opened.
   */
  public ReplicatedStore(
      GroupCommit groupCommit,
      ReadGate readGate,
      StateMachine stateMachine,
      PointReadCache cache,
      InstantSource clock) {
    this(groupCommit, readGate, stateMachine, cache, clock, Long.MAX_VALUE, LeaseRenewer.NONE);
  }

  /**
   * Creates a store that refuses every request until it is opened.
   *
   * @param quotaBytes the memory that keys and remembered requests may use, as {@link
   *     MemoryEstimate} counts it; writes in progress when the limit is reached are still applied.
   *     Requests may take half of it; beyond that, the store takes only writes that it need not
   *     remember
   * @param leaseTimes asks the leader about leases
   */
  public ReplicatedStore(
      GroupCommit groupCommit,
      ReadGate readGate,
      StateMachine stateMachine,
      PointReadCache cache,
      InstantSource clock,
      long quotaBytes,
      LeaseRenewer leaseTimes) {
    this.groupCommit = groupCommit;
    this.readGate = readGate;
    this.stateMachine = stateMachine;
    this.points = new PointReads(stateMachine, cache);
    this.clock = clock;
    this.deadlines = new Deadlines(clock);
    this.quota = new Quota(stateMachine, quotaBytes);
    this.throttle = new HistoryThrottle(stateMachine, quota, readGate, clock);
    this.leaseQuestions =
        new LeaseRenewalBatcher(
            leaseTimes, groupCommit.deadline(), System::nanoTime, LeaseRenewalBatcher::runLater);
    this.counts = new RequestCounts();
    this.base = this;
    this.authority = null;
    this.trace = null;
    this.nextAttempt = Fence.ANY_ATTEMPT;
  }

  private ReplicatedStore(
      ReplicatedStore base,
      @Nullable AuthContext authority,
      @Nullable RequestTrace trace,
      long nextAttempt) {
    this.groupCommit = base.groupCommit;
    this.readGate = base.readGate;
    this.stateMachine = base.stateMachine;
    this.points = base.points;
    this.clock = base.clock;
    this.deadlines = base.deadlines;
    this.quota = base.quota;
    this.throttle = base.throttle;
    this.leaseQuestions = base.leaseQuestions;
    this.counts = base.counts;
    this.base = base;
    this.authority = authority;
    this.trace = trace;
    this.nextAttempt = nextAttempt;
  }

  /** Sets the memory that keys and remembered requests may use from now on. */
  public void limit(long quotaBytes) {
    quota.bytes(quotaBytes);
  }

  /** Sets the memory that the other replicas have for keys and remembered requests. */
  public void limitByPeers(long quotaBytes) {
    quota.ofPeers(quotaBytes);
  }

  /** Starts to serve requests. Call this method once the log has been read to its end. */
  public void open() {
    base.open = true;
  }

  /**
   * Returns whether the store serves requests. After a restore from a backup, the store waits until
   * its revisions have skipped those that clients may know from before.
   */
  public boolean isOpen() {
    return base.open && !stateMachine.view().restored();
  }

  /**
   * Returns a view of the store for one caller. Its writes carry the caller's authority and trace.
   */
  public ReplicatedStore forCaller(Caller caller) {
    return forSender(RequestContext.of(caller));
  }

  /** Works as {@link #forCaller}. */
  public ReplicatedStore forSender(RequestContext sender) {
    return sender.authority() == null && !sender.trace().isFromClient()
        ? base
        : new ReplicatedStore(base, sender.authority(), sender.trace(), Fence.ANY_ATTEMPT);
  }

  /** Works as {@link #forCaller}, for a sender that has chosen this group by a table of shards. */
  public ReplicatedStore forSender(RequestContext sender, long nextAttempt) {
    return new ReplicatedStore(base, sender.authority(), sender.trace(), nextAttempt);
  }

  /** Returns the memory that the keys may still take, in bytes. */
  public long roomBytes() {
    return Math.max(0, quota.room());
  }

  CompletableFuture<WriteReply> submit(Command command, @Nullable RequestId id) {
    boolean isFenced = id != null && stateMachine.territory().requiresFences();
    Fence fence = isFenced ? new Fence(nextAttempt, null) : null;
    return throttle.submit(authority, command, () -> submit(command, id, fence));
  }

  private CompletableFuture<WriteReply> submit(
      Command command, @Nullable RequestId id, @Nullable Fence fence) {
    if (!isOpen()) {
      return CompletableFuture.completedFuture(new WriteReply.Refused(Refusal.RECOVERING));
    }
    Command once = id == null ? command : new Command.Idempotent(id, command, fence);
    Command sent = authority == null ? once : new Command.Authenticated(authority, once);

    if (!quota.hasRoomFor(command)) {
      counts.refusedForRoom.increment();
      return CompletableFuture.completedFuture(new WriteReply.Refused(Refusal.STORE_FULL));
    }
    if (id != null && !quota.hasRoomForRequest(authority, id)) {
      return CompletableFuture.completedFuture(
          new WriteReply.Applied(new Outcome.TooManyClients()));
    }
    return groupCommit.submit(sent, trace);
  }

  CompletableFuture<ReadBarrier.Reached> whenReadable(ReadConsistency consistency) {
    return isOpen() ? readGate.whenReadable(consistency) : RECOVERING;
  }

  /**
   * Waits until this node has applied the writes whose outcomes it knows. That needs no leader if
   * the node has their entries, and knows that they are committed.
   */
  CompletableFuture<ReadBarrier.Reached> whenApplied() {
    CompletableFuture<ReadBarrier.Reached> applied = whenReadable(ReadConsistency.STALE);
    if (!applied.isDone()) {
      var _ = whenReadable(ReadConsistency.LINEARIZABLE); // the leader then tells what is committed
    }
    return applied;
  }

  /** Works as {@link #whenReadable}, and also waits for transactions over several shards. */
  private CompletableFuture<ReadBarrier.Reached> whenSettled(
      ReadConsistency consistency, List<KeyRange> ranges) {
    CompletableFuture<ReadBarrier.Reached> barrier = whenReadable(consistency);
    return consistency == ReadConsistency.STALE
        ? barrier
        : barrier.thenCompose(
            reached ->
                reached.refusal() != null || stateMachine.territory().claims().isQuiet()
                    ? barrier
                    : new IntentWait(stateMachine, ranges, groupCommit.deadline()).begin());
  }

  @Override
  public CompletableFuture<WriteReply> put(Command.Put put, @Nullable RequestId id) {
    counts.puts.increment();
    return submit(put, id);
  }

  @Override
  public CompletableFuture<WriteReply> delete(
      Key key, Precondition precondition, @Nullable RequestId id) {
    counts.deletes.increment();
    return submit(new Command.Delete(key, precondition), id);
  }

  @Override
  public CompletableFuture<WriteReply> batch(List<Command.Change> changes, @Nullable RequestId id) {
    counts.add(changes);
    return submit(new Command.Batch(changes), id);
  }

  @Override
  public CompletableFuture<TxnReply> txn(Transaction transaction, @Nullable RequestId id) {
    return new TxnWrites(this, stateMachine, counts, authority, id).run(transaction);
  }

  @Override
  public CompletableFuture<OrderedTxnReply> txn(
      OrderedTransaction transaction, @Nullable RequestId id) {
    OrderedTxnReply.Fault fault = OrderedTxnValidator.fault(transaction);
    if (fault != null) {
      return CompletableFuture.completedFuture(new OrderedTxnReply.Invalid(fault));
    }
    if (transaction.onlyReads()) {
      return ReadOnlyTxn.reply(this, stateMachine, transaction);
    }
    return new TxnWrites(this, stateMachine, counts, authority, id).run(transaction);
  }

  @Override
  public CompletableFuture<RangeDeletionReply> deleteRange(
      RangeDeletion deletion, @Nullable RequestId id) {
    return new ChunkedDelete(
            deletion, command -> submitStep(command, id, deletion.partOf()), this::scan)
        .begin()
        .thenApply(counts::counted);
  }

  /** Proposes a step of a deletion. That of a part has a fence as soon as all nodes know fences. */
  private CompletableFuture<WriteReply> submitStep(
      Command step, @Nullable RequestId id, @Nullable RequestId partOf) {
    if (partOf == null) {
      return submit(step, id);
    }
    return submit(step, id, new Fence(nextAttempt, partOf))
        .thenCompose(
            reply ->
                reply.equals(new WriteReply.Refused(Refusal.UPGRADING))
                    ? submit(step, id)
                    : CompletableFuture.completedFuture(reply));
  }

  @Override
  public CompletableFuture<WriteReply> compact(long revision) {
    return submit(new Command.Compact(revision), null).thenCompose(this::appliedHere);
  }

  /**
   * Returns the reply to a compaction once this node has applied it, too. Otherwise a watch that
   * the caller opens next at a follower could begin before the compaction, and would never end.
   */
  private CompletableFuture<WriteReply> appliedHere(WriteReply reply) {
    return reply instanceof WriteReply.Applied
        ? whenReadable(ReadConsistency.LINEARIZABLE).handle((_, _) -> reply)
        : CompletableFuture.completedFuture(reply);
  }

  @Override
  public CompletableFuture<WriteReply> leapAhead(long above) {
    return submit(new Command.BumpRevision(above), null);
  }

  @Override
  public CompletableFuture<WriteReply> setTimeToLive(
      Key key, @Nullable Duration timeToLive, @Nullable RequestId id) {
    return submit(new Command.SetDeadline(key, deadlines.after(timeToLive)), id);
  }

  @Override
  public Deadlines deadlines() {
    return deadlines;
  }

  @Override
  public Leases leases() {
    return new ReplicatedLeases(
        this, stateMachine, leaseQuestions, clock, authority, KeyRanges.ALL);
  }

  @Override
  public CompletableFuture<ReadReply> get(Key key, ReadConsistency consistency) {
    counts.gets.increment();
    return whenSettled(consistency, List.of(KeyRange.of(key)))
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? points.newest(key)
                    : new ReadFailure.Refused(reached.refusal()));
  }

  @Override
  public CompletableFuture<ReadReply> getAt(Key key, long revision, ReadConsistency consistency) {
    counts.gets.increment();
    return whenReadable(consistency)
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? points.versionAt(key, revision)
                    : new ReadFailure.Refused(reached.refusal()));
  }

  @Override
  public CompletableFuture<PageReply> scan(PageQuery query) {
    return whenSettled(query.consistency(), query.revision() == 0 ? query.ranges() : List.of())
        .thenApply(
            reached ->
                reached.refusal() == null
                    ? PageScan.run(stateMachine, query)
                    : new ReadFailure.Refused(reached.refusal()));
  }

  /** Returns the number of writes since the start that were refused because the store was full. */
  public long refusedForRoom() {
    return counts.refusedForRoom.sum();
  }

  /** Returns the current revision. */
  public long revision() {
    return stateMachine.view().revision();
  }

  /** Returns the counters since the start, and the current sizes. */
  public StoreStatistics statistics() {
    AppliedState view = stateMachine.view();
    return new StoreStatistics(
        counts.gets.sum(),
        counts.puts.sum(),
        counts.deletes.sum(),
        view.keys(),
        quota.used(),
        quota.bytes(),
        view.revision(),
        view.appliedIndex(),
        view.hash().hex(),
        points.cache().statistics());
  }
}
