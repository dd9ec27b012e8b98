package io.raftkv.application.store;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.Arrival;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.lease.LeaseRenewalBatcher;
import io.raftkv.application.load.RequestTimer;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.txn.OrderedTxnValidator;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Resolution;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.NeededValues;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store over the state machine. Writes go through group commit, and reads through the
 * read gate.
 */
public final class ReplicatedStore implements KeyValueStore {
  private static final CompletableFuture<ReadBarrier.Reached> RECOVERING =
      CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.RECOVERING));
  private static final ReadFailure MOVED = new ReadFailure.Refused(Refusal.MOVED);

  private final GroupCommit groupCommit;
  private final ReadGate readGate;
  private final StateMachine stateMachine;
  private final PointReadCache cache;
  private final StoreOptions options;
  private final Environment environment;
  private final Deadlines deadlines;
  private final Quota quota;
  private final HistoryThrottle throttle;
  private final LeaseRenewalBatcher leaseBatcher;
  private final RequestCounts counts;
  private final PageTotals totals;
  private final ReplicatedStore base; // this store, or the one that this store is a view of
  private final @Nullable AuthContext authContext;
  private final @Nullable RequestTrace trace;
  private final @Nullable ChangeLabel label;
  private final long nextEpoch; // as in Fence

  private volatile boolean open;

  /**
   * Creates a store that refuses every request until it is opened.
   *
   * @param leaseRenewer asks the leader about leases
   */
  public ReplicatedStore(
      GroupCommit groupCommit,
      ReadGate readGate,
      StateMachine stateMachine,
      PointReadCache cache,
      Environment environment,
      LeaseRenewer leaseRenewer,
      StoreOptions options) {
    this.groupCommit = groupCommit;
    this.readGate = readGate;
    this.stateMachine = stateMachine;
    this.cache = cache;
    this.options = options;
    StoreTime clock = StoreTime.of(environment.clock());
    this.environment = environment;
    this.deadlines = new Deadlines(clock, clock, clock::settle);
    this.quota = new Quota(stateMachine, options);
    Scheduler scheduler = environment.scheduler();
    this.throttle = new HistoryThrottle(stateMachine, quota, readGate, clock, scheduler);
    this.leaseBatcher =
        new LeaseRenewalBatcher(
            leaseRenewer, groupCommit.deadline(), scheduler::nanoTime, scheduler::runAfter);
    this.counts = new RequestCounts();
    this.totals = new PageTotals(stateMachine);
    this.base = this;
    this.authContext = null;
    this.trace = null;
    this.label = null;
    this.nextEpoch = Fence.ANY_EPOCH;
  }

  private ReplicatedStore(
      ReplicatedStore base,
      @Nullable AuthContext authContext,
      @Nullable RequestTrace trace,
      @Nullable ChangeLabel label,
      long nextEpoch) {
    this.groupCommit = base.groupCommit;
    this.readGate = base.readGate;
    this.stateMachine = base.stateMachine;
    this.cache = base.cache;
    this.options = base.options;
    this.environment = base.environment;
    this.deadlines = base.deadlines;
    this.quota = base.quota;
    this.throttle = base.throttle;
    this.leaseBatcher = base.leaseBatcher;
    this.counts = base.counts;
    this.totals = base.totals;
    this.base = base;
    this.authContext = authContext;
    this.trace = trace;
    this.label = label;
    this.nextEpoch = nextEpoch;
  }

  /** Sets the memory that keys and remembered requests may use from now on. */
  public void limit(long quotaBytes) {
    quota.bytes(quotaBytes);
  }

  /** Sets the part of the limit that may lie in the heap, if large values lie on disk. */
  public void limitHeap(long heapBytes) {
    quota.heapBytes(heapBytes);
  }

  /** Sets the memory for requests with UUIDs that the node's other groups leave. */
  public void limitUuids(long nodeQuotaBytes, long bytesOfOthers) {
    quota.ofUuids(nodeQuotaBytes, bytesOfOthers);
  }

  /** Returns whether the memory allows another request with a UUID. */
  public boolean hasRoomForUuid() {
    return quota.hasRoomForUuid(null);
  }

  public int responseKeys() {
    return options.responseKeys();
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
   * Returns whether the store serves reads and watches. A standby does not while it copies its
   * primary. Neither does a new store beside a primary, which would report all keys as missing.
   */
  public boolean isReadable() {
    return isOpen()
        && stateMachine.role().servesReads(stateMachine.isNew())
        && !(stateMachine.isNew() && options.isHeld().getAsBoolean());
  }

  /**
   * Returns whether a standby can take more from its primary. It may exceed its quotas by a
   * quarter, so that it can follow a full primary with the same settings until that deletes keys.
   */
  public boolean hasRoomToFollow() {
    return quota.isBelowHardLimit();
  }

  /**
   * Returns a view of the store for one caller. Its writes carry the caller's auth context and
   * trace.
   */
  public ReplicatedStore forCaller(Caller caller) {
    return forSender(RequestContext.of(caller));
  }

  /** Works as {@link #forCaller}. */
  public ReplicatedStore forSender(RequestContext sender) {
    return sender.authContext() == null && !sender.trace().isFromClient() && sender.label() == null
        ? base
        : forSender(sender, Fence.ANY_EPOCH);
  }

  /** Works as {@link #forCaller}, for a sender that has chosen this group by a shard map. */
  public ReplicatedStore forSender(RequestContext sender, long nextEpoch) {
    ChangeLabel given = sender.label() == null ? null : labels().accepted(sender.label());
    return new ReplicatedStore(base, sender.authContext(), sender.trace(), given, nextEpoch);
  }

  public Labels labels() {
    return new Labels(environment);
  }

  /** Returns whether the disk has no room for more values. */
  public boolean isDiskFull() {
    return quota.isDiskFull();
  }

  /** Returns the memory that the keys may still take, in bytes. */
  public long roomBytes() {
    return quota.heapRoom() <= 0 || quota.isDiskLow() ? 0 : Math.max(0, quota.room());
  }

  /**
   * Runs a request once the values that its command needs have been read from disk. The apply
   * thread then finds them in a cache, and a damaged one fails this request instead of the log.
   */
  private <R> CompletableFuture<R> withValues(
      KvRequest<R> request,
      @Nullable RequestId id,
      Supplier<Command> command,
      Supplier<CompletableFuture<R>> run) {
    if (!stateMachine.storesValues()) {
      return run.get();
    }
    List<StoredValue> needed = NeededValues.of(command.get(), stateMachine.keySpace());
    if (needed == null) {
      return isRemembered(id)
          ? run.get()
          : CompletableFuture.completedFuture(request.refused(Refusal.TOO_LARGE));
    }
    if (needed.stream().allMatch(value -> value.peek() != null)) {
      return run.get();
    }
    // A retry reads them too: its own entry may expire its client, and is then applied anew.
    return CompletableFuture.runAsync(
            () -> needed.forEach(value -> value.cache(value.unsafeArray())),
            environment.scheduler().disk())
        .thenCompose(_ -> run.get());
  }

  /** Returns whether this is a retry, which gets its earlier outcome and needs no value. */
  private boolean isRemembered(@Nullable RequestId id) {
    return id != null && stateMachine.recall(authContext, id) != null;
  }

  CompletableFuture<WriteReply> submit(Command command, @Nullable RequestId id) {
    boolean isFenced = id != null && stateMachine.ownership().requiresFences();
    Fence fence = isFenced ? new Fence(nextEpoch, null) : null;
    return throttle.submit(authContext, command, () -> submit(command, id, fence));
  }

  private CompletableFuture<WriteReply> submit(
      Command command, @Nullable RequestId id, @Nullable Fence fence) {
    if (!isOpen()) {
      return CompletableFuture.completedFuture(new WriteReply.Refused(Refusal.RECOVERING));
    }
    Command sparing =
        Command.SparingLocks.isNeededBy(command) && commonFormat() >= BatchFormat.FOURTEENTH
            ? new Command.SparingLocks((Command.KeyCommand) command)
            : command;
    Command idempotent = id == null ? sparing : new Command.Idempotent(id, sparing, fence);
    Command sent =
        authContext == null ? idempotent : new Command.Authenticated(authContext, idempotent);

    if (!quota.hasRoomFor(command)) {
      counts.refusedForRoom.increment();
      return CompletableFuture.completedFuture(new WriteReply.Refused(Refusal.STORE_FULL));
    }
    Refusal ofDisk = quota.diskRefusal(command);
    if (ofDisk != null) {
      return CompletableFuture.completedFuture(new WriteReply.Refused(ofDisk));
    }
    if (id != null && !quota.hasRoomForRequest(authContext, id)) {
      return CompletableFuture.completedFuture(
          new WriteReply.Applied(new Outcome.TooManyClients()));
    }
    return groupCommit.submit(
        label != null && command instanceof Command.KeyCommand
            ? new Command.Labeled(label, null, sent)
            : sent,
        trace);
  }

  CompletableFuture<ReadBarrier.Reached> whenReadable(ReadConsistency consistency) {
    CompletableFuture<ReadBarrier.Reached> barrier =
        isReadable()
            ? RequestTimer.afterBarrier(() -> readGate.whenReadable(consistency))
            : RECOVERING;
    // A standby may begin a copy while the read waits.
    return stateMachine.role().state() == null
        ? barrier
        : barrier.thenCompose(_ -> isReadable() ? barrier : RECOVERING);
  }

  /**
   * Waits until this node has applied the writes whose outcomes it knows. That needs no leader if
   * the node has their entries, and knows that they are committed.
   */
  CompletableFuture<ReadBarrier.Reached> whenApplied() {
    CompletableFuture<ReadBarrier.Reached> applied = whenReadable(ReadConsistency.STALE);
    if (!applied.isDone()) {
      var _ =
          whenReadable(ReadConsistency.LINEARIZABLE); // the leader then reports what is committed
    }
    return applied;
  }

  /**
   * Returns the result of a barrier, or a refusal if the state is not that of the primary. A
   * follower may learn of its cluster's demotion only at the barrier.
   */
  ReadBarrier.Reached atPrimary(ReadBarrier.Reached reached) {
    return reached.refusal() == null && stateMachine.role().refusesWrites()
        ? new ReadBarrier.Reached(Refusal.NOT_PRIMARY)
        : reached;
  }

  /**
   * Works as {@link #whenReadable} for the present keys of the ranges, and also waits for
   * transactions over several shards. A read without ranges only asks for the revision, as the
   * change log of a demoted cluster does.
   */
  private CompletableFuture<ReadBarrier.Reached> whenIntentsResolved(
      ReadConsistency consistency, List<KeyRange> ranges) {
    CompletableFuture<ReadBarrier.Reached> barrier = whenReadable(consistency);
    if (consistency == ReadConsistency.STALE) {
      return barrier;
    }
    return barrier.thenCompose(
        passed -> {
          ReadBarrier.Reached reached = ranges.isEmpty() ? passed : atPrimary(passed);
          return reached.refusal() != null || stateMachine.ownership().intents().isQuiet()
              ? CompletableFuture.completedFuture(reached)
              : new IntentWait(
                      stateMachine, ranges, groupCommit.deadline(), environment.scheduler())
                  .begin();
        });
  }

  @Override
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    Supplier<CompletableFuture<?>> step = options.beforeRequests();
    return step == null
            || !base.open
            || (request instanceof KvRequest.Read<R> read
                && read.consistency() == ReadConsistency.STALE)
        ? executeNow(request)
        : step.get().thenCompose(_ -> executeNow(request));
  }

  private <R> CompletableFuture<R> executeNow(KvRequest<R> request) {
    return switch (request) {
      case KvRequest.Get get -> request.futureOf(get, readKey(get));
      case KvRequest.Scan scan -> request.futureOf(scan, readPage(scan.query()));
      case KvRequest.History history -> request.futureOf(history, readHistory(history));
      case KvRequest.ListChanges list -> request.futureOf(list, listChanges(list));
      case KvRequest.ReadRevision read -> request.futureOf(read, readRevision(read));
      case KvRequest.ListSizes list -> request.futureOf(list, listSizes(list));
      case KvRequest.Put put -> {
        counts.puts.increment();
        yield request.futureOf(put, submit(put.put(), put.id()));
      }
      case KvRequest.Delete delete -> {
        counts.deletes.increment();
        Command command = new Command.Delete(delete.key(), delete.precondition());
        yield request.futureOf(delete, submit(command, delete.id()));
      }
      case KvRequest.Batch batch -> {
        counts.add(batch.changes());
        yield request.futureOf(batch, submit(new Command.Batch(batch.changes()), batch.id()));
      }
      case KvRequest.SetTimeToLive set -> {
        Command command = new Command.SetDeadline(set.key(), deadlines.after(set.timeToLive()));
        yield request.futureOf(
            set, withValues(set, set.id(), () -> command, () -> submit(command, set.id())));
      }
      case KvRequest.Txn txn ->
          request.futureOf(
              txn,
              withValues(
                  txn,
                  txn.id(),
                  txn.transaction()::command,
                  () -> txnWrites(txn.id()).run(txn.transaction())));
      case KvRequest.OrderedTxn txn -> request.futureOf(txn, runOrdered(txn));
      case KvRequest.DeleteRange delete ->
          request.futureOf(delete, runDeletion(delete.deletion(), delete.id()));
      case KvRequest.Compact compact ->
          request.futureOf(
              compact, submitCompaction(compact.revision()).thenCompose(this::appliedHere));
      case KvRequest.CompactAll all ->
          request.futureOf(all, GroupCompaction.run(all, this::execute, groupCommit::submit));
      case KvRequest.BumpRevision bump ->
          request.futureOf(bump, submit(new Command.BumpRevision(bump.above()), null));
    };
  }

  private CompletableFuture<WriteReply> submitCompaction(long revision) {
    Command own = stateMachine.role().ownCompaction(revision);
    return own != null && revision >= stateMachine.history().floor()
        ? groupCommit.submit(own, trace)
        : submit(new Command.Compact(revision), null);
  }

  private TxnWrites txnWrites(@Nullable RequestId id) {
    return new TxnWrites(this, stateMachine, counts, authContext, id);
  }

  private CompletableFuture<OrderedTxnReply> runOrdered(KvRequest.OrderedTxn request) {
    OrderedTransaction transaction = request.transaction();
    OrderedTxnReply.InvalidReason invalid = OrderedTxnValidator.validate(transaction);
    if (invalid != null) {
      return CompletableFuture.completedFuture(new OrderedTxnReply.Invalid(invalid));
    }
    return withValues(
        request,
        transaction.onlyReads() ? null : request.id(), // reads are never remembered
        () ->
            new Command.OrderedTxn(
                OrderedTxnValidator.tree(transaction), OrderedTransaction.KEYS_MAX),
        () ->
            transaction.onlyReads()
                ? ReadOnlyTxn.reply(this, stateMachine, transaction)
                : txnWrites(request.id()).run(transaction));
  }

  private CompletableFuture<RangeDeletionReply> runDeletion(
      RangeDeletion deletion, @Nullable RequestId id) {
    ReplicatedStore writer =
        deletion.atOnceKeys() > 0
            ? this
            : new ReplicatedStore(base, authContext, trace, labels().forSteps(label), nextEpoch);
    return new GroupDeletion(deletion, this::readPage)
        .run(command -> writer.submitPart(command, id, deletion.partOf()))
        .thenApply(counts::counted);
  }

  /** Proposes a deletion. One that is a part of a deletion over shards has a fence. */
  private CompletableFuture<WriteReply> submitPart(
      Command deletion, @Nullable RequestId id, @Nullable RequestId partOf) {
    return partOf == null
        ? submit(deletion, id)
        : submit(deletion, id, new Fence(nextEpoch, partOf));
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
  public Deadlines deadlines() {
    return deadlines;
  }

  @Override
  public Leases leases() {
    return new ReplicatedLeases(
        this, stateMachine, leaseBatcher, environment, authContext, KeyRanges.ALL);
  }

  /** Works as {@link GroupCommit#commonFormat}. */
  int commonFormat() {
    return groupCommit.commonFormat();
  }

  /** Returns the threads for reads that are too long for the thread of a request. */
  Executor pool() {
    return environment.scheduler().scans();
  }

  private CompletableFuture<ReadReply> readKey(KvRequest.Get get) {
    counts.gets.increment();
    if (get.atMillis() != 0) {
      return timedReads().read(get, pastReads(true), past -> pastReads(true).get(get, past));
    }
    if (get.revision() != KvRequest.Get.NOW) {
      return after(
          whenReadable(get.consistency()),
          get,
          () -> pastReads(get.retained()).get(get, get.revision()));
    }
    return whenIntentsResolved(get.consistency(), List.of(KeyRange.of(get.key())))
        .thenApply(
            reached ->
                reached.refusal() == null ? newest(get.key()) : get.refused(reached.refusal()));
  }

  private static <R> CompletableFuture<R> after(
      CompletableFuture<ReadBarrier.Reached> barrier,
      KvRequest<R> request,
      Supplier<CompletableFuture<R>> read) {
    return barrier.thenCompose(
        reached ->
            reached.refusal() == null
                ? read.get()
                : CompletableFuture.completedFuture(request.refused(reached.refusal())));
  }

  /** Reads the current value. Needs no lock, and no write waits for it. */
  private ReadReply newest(Key key) {
    while (true) {
      AppliedState view = stateMachine.view();
      KeySpace keySpace = stateMachine.keySpace(); // read after the view: an install may replace it
      VersionedValue newest = cache.get(key, keySpace::newest);
      VersionedValue versioned = newest == null ? null : newest.at(view.revision());
      if (!stateMachine.ownership().owns(key)) {
        return MOVED;
      }
      if (keySpace.floor() <= view.revision()) {
        return replyOf(versioned, view.revision());
      }
      // Compaction has passed this view, so a newer view exists already.
    }
  }

  static ReadReply replyOf(@Nullable VersionedValue versioned, long published) {
    return versioned == null || versioned.isTombstone()
        ? new ReadReply.NotFound(published)
        : new ReadReply.Found(versioned, published);
  }

  /**
   * Reads the past of keys that this group has released. Their present group has checked the
   * caller.
   */
  public <R> CompletableFuture<R> readBefore(Arrival arrival, KvRequest.Read<R> request) {
    Supplier<@Nullable PastReads> released =
        () -> PastReads.before(arrival, stateMachine, environment.scheduler().disk());
    return after(
        whenReadable(released.get() == null ? ReadConsistency.LINEARIZABLE : request.consistency()),
        request,
        () -> {
          PastReads reads = released.get();
          return reads == null
              ? CompletableFuture.completedFuture(request.failed(MOVED))
              : reads.readReleased(request);
        });
  }

  private PastReads pastReads(boolean wantsRetained) {
    return new PastReads(stateMachine, environment.scheduler().disk(), wantsRetained && isAdmin());
  }

  private boolean isAdmin() {
    return authContext == null
        || (stateMachine.authState().resolve(authContext.actor(), stateMachine.view().clockMillis())
                instanceof Resolution.Known(Principal caller)
            && caller.rights().role() == Role.ADMIN);
  }

  private TimedReads timedReads() {
    return new TimedReads(
        this,
        stateMachine,
        groupCommit,
        environment,
        StoreTime.of(environment.clock())::otherMeanings);
  }

  private CompletableFuture<HistoryReply> readHistory(KvRequest.History request) {
    return after(
        whenIntentsResolved(request.consistency(), List.of(KeyRange.of(request.key()))),
        request,
        () -> {
          PastReads reads = pastReads(true);
          return reads.fromHistory(() -> HistoryScan.run(reads, request), request::failed);
        });
  }

  private CompletableFuture<PageReply> readPastPage(PageQuery query) {
    return onFitThread(query, () -> pastReads(query.retained()).scan(query, query.revision()));
  }

  private CompletableFuture<PageReply> readPage(PageQuery query) {
    KvRequest.Scan scan = new KvRequest.Scan(query);
    if (query.atMillis() != 0) {
      return timedReads().read(scan, pastReads(true), past -> pastReads(true).scan(query, past));
    }
    if (query.revision() != 0) {
      return after(
          whenReadable(query.consistency()), scan, () -> totals.read(query, this::readPastPage));
    }
    return after(
        whenIntentsResolved(query.consistency(), query.ranges()),
        scan,
        () ->
            onFitThread(
                query,
                () -> CompletableFuture.completedFuture(PageScan.newest(stateMachine, query))));
  }

  /** Keeps a long scan off the threads that end barriers, which apply commands or serve sockets. */
  private CompletableFuture<PageReply> onFitThread(
      PageQuery query, Supplier<CompletableFuture<PageReply>> scan) {
    return PageScan.isLong(stateMachine, query)
        ? CompletableFuture.completedFuture(query).thenComposeAsync(_ -> scan.get(), pool())
        : scan.get();
  }

  private CompletableFuture<SizesReply> listSizes(KvRequest.ListSizes request) {
    SizesReply.Place from = request.history();
    if (from == null) {
      return readPage(request.query(Long.MAX_VALUE)).thenApply(SizesReply::of);
    }
    return after(
        whenReadable(request.consistency()),
        request,
        () -> {
          PastReads reads = pastReads(true);
          return reads.fromHistory(
              () -> PastSizes.page(reads, request, from),
              _ -> SizesReply.Past.none(SizesReply.Gap.UNREADABLE));
        });
  }

  private CompletableFuture<ChangesReply> listChanges(KvRequest.ListChanges request) {
    return after(
        whenIntentsResolved(request.consistency(), request.ranges()),
        request,
        () -> {
          PastReads reads = pastReads(true);
          return reads.fromHistory(() -> new ChangesScan(request).run(reads), request::failed);
        });
  }

  private CompletableFuture<RevisionReply> readRevision(KvRequest.ReadRevision request) {
    return after(
        whenReadable(request.consistency()),
        request,
        () -> {
          PastReads reads = pastReads(true);
          return reads.fromHistory(() -> new RevisionScan(request).run(reads), request::failed);
        });
  }

  /** Returns the number of writes since the start that were refused because the store was full. */
  public long refusedForRoom() {
    return counts.refusedForRoom.sum();
  }

  public long revision() {
    return stateMachine.view().revision();
  }

  /** Returns the counters since the start, and the current sizes. */
  public StoreStatistics statistics() {
    AppliedState view = stateMachine.view();
    long used = quota.used();
    return new StoreStatistics(
        counts.gets.sum(),
        counts.puts.sum(),
        counts.deletes.sum(),
        view.keys(),
        used,
        quota.bytes(),
        view.revision(),
        view.appliedIndex(),
        view.hash().hex(),
        cache.statistics(),
        quota.heap(used));
  }
}
