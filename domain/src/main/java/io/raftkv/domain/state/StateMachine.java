package io.raftkv.domain.state;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.HistoryPacker;
import io.raftkv.domain.history.HistoryRepair;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.standby.StandbyCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state, to which log entries are applied deterministically.
 *
 * <p>One thread at a time calls {@link #apply}, in log order. Any thread may call the other
 * methods, unless they say otherwise. The {@link #view()} changes only after an entry has been
 * applied completely, so a reader at a view's revision never sees half a command.
 */
public final class StateMachine {
  /**
   * The furthest that a batch can lie behind the replicated time unless a clock is wrong: the
   * clocks of two leaders may differ, and so may those of a leader and a proposer.
   */
  private static final long BEHIND_MILLIS = 2 * CommandBatch.CLOCKS_APART_MILLIS;

  /** The usual {@link #sliceKeys}, which take about a millisecond. */
  private static final int SLICE_KEYS = 500;

  private static final Outcome WRONG_SHARD = new Outcome.WrongShard();
  private static final Outcome DENIED_ANONYMOUS = new Outcome.Denied(Denial.NO_CREDENTIAL);

  private volatile int sliceKeys = SLICE_KEYS;
  private volatile Retention retention;
  private final RequestLimits limits;
  private final ValueStore values;
  private final @Nullable BlockStore blocks;
  private final ChangeListener listener;
  private final StandbyRole role = new StandbyRole();
  private StateHash hash = new StateHash();
  private volatile ShardOwnership ownership = new ShardOwnership(hash);
  private volatile KeyApplier keys;
  private LeaseApplier leases; // apply thread only
  private volatile AuthState authState = new AuthState(hash);
  private volatile ClientTable clientTable; // others may only recall
  private long storeId = Command.NO_STORE_ID; // apply thread only; others read it from the view
  private volatile long bytes; // not part of the view, because snapshots store views
  private volatile long heapBytes;
  private volatile long requestBytes;
  private @Nullable LogEntry current; // the entry that is being applied, or has failed halfway
  private volatile boolean isLoading; // from a call of loader() until the next change
  private volatile AppliedState view = new AppliedState(0, 0, 0, 0, 0, hash.current());

  /** Creates an empty state that notifies the listener of each change. */
  public StateMachine(Retention retention, ChangeListener listener) {
    this(retention, RequestLimits.STANDARD, ValueStore.HEAP, listener);
  }

  /** Creates an empty state that keeps its large values in the store. */
  public StateMachine(
      Retention retention, RequestLimits limits, ValueStore values, ChangeListener listener) {
    this(
        retention,
        limits,
        values,
        values instanceof BlockStore.Source source ? source.blocks() : null,
        listener);
  }

  private StateMachine(
      Retention retention,
      RequestLimits limits,
      ValueStore values,
      @Nullable BlockStore blocks,
      ChangeListener listener) {
    this.values = values;
    this.blocks = blocks;
    this.retention = retention;
    this.limits = limits;
    this.clientTable = new ClientTable(limits, hash);
    this.keys = new KeyApplier(() -> this.retention, hash, ownership, values, blocks, listener);
    this.leases = new LeaseApplier(keys, hash, listener);
    this.listener = listener;
  }

  /** Sets other limits for history. They may differ between replicas. */
  public void retain(Retention other) {
    retention = other;
  }

  /**
   * Sets the most keys that a range or a lease loses one by one, and the size of a {@link
   * #cleanUp}. The number must be positive, and may differ between replicas.
   */
  public void sliceKeys(int count) {
    sliceKeys = count;
  }

  /** Returns whether {@link #cleanUp} has work. */
  public boolean hasLeftovers() {
    return keys.hasLeftovers();
  }

  /**
   * Frees a slice of the memory that large deletions have left, as each entry does too. No reader
   * notices that. No entry may be applied during this call.
   */
  public void cleanUp() {
    keys.cleanUp();
  }

  /** Returns the view that readers may see now. */
  public AppliedState view() {
    return view;
  }

  /**
   * Returns the size of the keys and leases, in bytes: the {@link MemoryEstimate} if all values
   * were in the heap. It is the same on all replicas.
   */
  public long bytes() {
    return bytes;
  }

  /** Returns whether large values leave the heap. */
  public boolean storesValues() {
    return values.thresholdBytes() < Integer.MAX_VALUE;
  }

  /**
   * Returns the part of {@link #bytes} that lies in this node's heap; all of it without value
   * files.
   */
  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Passes the values outside the heap that the state and its history have to the visitor, some of
   * them several times. Entries may be applied meanwhile. No value is missed that a finished entry
   * had written before the call, and that the state still has afterwards.
   *
   * @return false if nothing was visited, because a loaded state with further values may be
   *     installed
   */
  public boolean forEachStored(Consumer<StoredValue> visitor) {
    KeyApplier walked = keys;
    if (!forEachStoredVersion((_, version) -> visitor.accept(version.value()))) {
      return false;
    }
    walked
        .historyImage()
        .forEachStored(visitor); // last, since values pass from the changes to the blocks
    return walked == keys;
  }

  /**
   * Works as {@link #forEachStored}, and passes the versions in the heap that have these values.
   */
  public boolean forEachStoredVersion(BiConsumer<Key, VersionedValue.Stored> visitor) {
    if (isLoading) {
      return false;
    }
    ValueLookup.forEachStoredVersion(keys, visitor);
    return true;
  }

  /**
   * Returns the value that a revision wrote to the key, or the block that {@link HistoryRepair}
   * names. Returns null if this state does not have it. May wait for the disk.
   */
  public @Nullable Value valueOf(Key key, long modRevision) {
    return ValueLookup.valueOf(keys, key, modRevision);
  }

  /**
   * Returns the values on disk that the batch may read if it is applied next. Apply thread only.
   */
  public List<StoredValue> neededValues(CommandBatch batch) {
    return storesValues() ? ValueLookup.neededValues(keys, batch) : List.of();
  }

  /** Returns the approximate memory of the remembered requests, in bytes. */
  public long requestBytes() {
    return requestBytes;
  }

  /** Returns the versions of all keys. Readers must ignore revisions above the view's. */
  public KeySpace keySpace() {
    return keys.keySpace();
  }

  public KeyCounter counter() {
    return keys.counter();
  }

  /** Returns the users, API keys and revoked tokens. */
  public AuthState authState() {
    return authState;
  }

  /** Returns the history. Readers must ignore revisions above the view's. */
  public ChangeHistory history() {
    return keys.history();
  }

  /** Returns the newest revision whose changes clients can no longer watch. */
  public long watchFloor() {
    return Math.max(history().floor(), compacted() - 1);
  }

  /** Returns a new reader of the history. */
  public PastKeys past() {
    return keys.past();
  }

  public HistoryPacker packer() {
    return keys.packer();
  }

  public HistoryRepair historyRepair() {
    return keys.repair();
  }

  /** Returns the revision of the latest {@link Command.Compact}, or {@code NEVER}. */
  public long compacted() {
    return keys.compacted();
  }

  /**
   * Lets no block keep a value from before the history's floor. The changes of the oldest readable
   * revision go too if they have replaced any, so no watch can begin there then. May wait for the
   * disk.
   */
  public void eraseDropped() {
    KeyApplier own = keys;
    long floor = own.history().readFloor();
    own.packer()
        .erase(floor, own.ownership().journal().ownedAt(floor, own.ownership().ownedRanges()));
  }

  /**
   * Drops all versions from the key space that were replaced up to the latest compaction. Apply
   * thread only.
   *
   * @return false if an image from before the compaction still keeps some versions
   */
  public boolean dropCompacted() {
    keySpace().trim(view.revision());
    keySpace().cleanUp(Long.MAX_VALUE);
    return (ownership.ownedRanges().isAll()
            || keySpace().dropMoved(view.revision(), ownership::owns))
        && !keySpace().hasCompactedVersions();
  }

  /** Returns the keys that have a deadline. */
  public DeadlineIndex deadlines() {
    return keys.deadlines();
  }

  /** Returns which keys the group serves, and the shard map. */
  public ShardOwnership ownership() {
    return ownership;
  }

  /** Returns whether this store has never had a key or a shard. */
  public boolean isNew() {
    return view.revision() == 0 && ownership.isUndivided();
  }

  /** Returns whether the group is a primary or a standby. */
  public StandbyRole role() {
    return role;
  }

  /**
   * Returns this group's part of the change log, as of now. No entry may be applied during this
   * call.
   */
  public GroupChangeLog changeLog() {
    checkWhole();
    return new GroupChangeLog(keys, view, role.endOfChanges());
  }

  /** Returns a place of this group with its time and hash, if this replica has reached it. */
  public ChangeCursor withTimeAndHash(ChangeCursor place) {
    return place.lastEntry() <= view.appliedIndex()
        ? new GroupChangeLog(keys, view, role.endOfChanges()).own(place)
        : place;
  }

  /** Returns the leases and their keys. */
  public LeaseTable leases() {
    return keys.leases();
  }

  /**
   * Applies the entry and publishes the new state.
   *
   * @return the outcome of each command, in order
   * @throws IllegalArgumentException if the entry cannot follow the last applied one; nothing was
   *     changed
   * @throws IllegalStateException if an earlier entry has failed halfway, and no state was
   *     installed since
   */
  public List<Outcome> apply(LogEntry entry) {
    if (entry.index() <= view.appliedIndex() || entry.term() < view.appliedTerm()) {
      throw new IllegalArgumentException(
          "entry "
              + entry.index()
              + " of term "
              + entry.term()
              + " cannot follow entry "
              + view.appliedIndex()
              + " of term "
              + view.appliedTerm());
    }
    checkWhole();
    values.awaitRoom();
    keys.packer().limitBacklog(entry.batch());
    keys.sliceKeys(sliceKeys);
    current = entry;
    if (isLoading) {
      isLoading = false; // the loaded state was not used
    }
    long proposedAtMillis = entry.batch().proposedAtMillis();
    if (view.restored()) {
      beginAfterRestore(proposedAtMillis);
    }
    updateTime(proposedAtMillis);
    leases.beginEntry(entry);
    List<Command> commands = entry.batch().commands();
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    for (Command command : commands) {
      keys.beginCommand(command);
      outcomes.add(SenderCheck.isAnonymous(command, authState) ? DENIED_ANONYMOUS : apply(command));
      keys.endCommand(entry, clientTable.nowMillis());
    }
    keys.journal().endEntry(entry, clientTable.nowMillis());
    publishSizes();
    role.endEntry(entry.index(), keys.revision());
    keys.keySpace().publishCounts(keys.revision());
    AppliedState next =
        new AppliedState(
            entry.term(),
            entry.index(),
            keys.revision(),
            keys.count(),
            clientTable.nowMillis(),
            hash.current(),
            storeId,
            false);
    keys.journal().reached(next);
    view = next;
    role.publish();
    ownership.intents().publish();
    keys.keySpace().compact(keys.revision());
    keys.cleanUp();
    current = null;
    values.writeKept();
    listener.published(view);
    return outcomes;
  }

  private void checkWhole() {
    if (current != null) {
      throw new IllegalStateException(
          "the entry after " + view.appliedIndex() + " was applied only in part");
    }
  }

  private void publishSizes() {
    long all = keys.bytes() + leases.bytes();
    bytes = all;
    heapBytes = storesValues() ? all - keys.savedBytes() : all;
    requestBytes = clientTable.bytes();
  }

  /**
   * Turns a restored state into that of a new store. It reuses no revision and no epoch of a user,
   * so clients' watches, conditions and tokens from before the restore end.
   */
  private void beginAfterRestore(long proposedAtMillis) {
    long from = RevisionBump.after(keys.revision(), proposedAtMillis);
    keys.skipTo(from);
    authState.endTokens(from);
    leases.clearCheckpoints();
    role.restored(keys.revision());
  }

  /**
   * Sets the replicated time to the latest time of any batch. A batch more than {@link
   * #BEHIND_MILLIS} behind proves that a clock was wrong, so it turns the time back. Otherwise the
   * wrong time, and all that was remembered under it, would stay for as long as that clock was
   * ahead.
   */
  private void updateTime(long proposedAtMillis) {
    long before = clientTable.nowMillis();
    long proposed = Math.max(0, proposedAtMillis);
    boolean wasWrong = before - proposed > BEHIND_MILLIS;
    clientTable.setTime(wasWrong ? proposed : Math.max(before, proposed));
    if (wasWrong) {
      long authRevision = authState.revision();
      authState.turnBack(proposed, before - proposed);
      if (authState.revision() != authRevision) {
        keys.journal().add(new ChangeEvent.TokensEnded(0));
      }
    }
    authState.forgetExpired(clientTable.nowMillis());
  }

  /**
   * Returns an image of the current state, which stays readable while writes continue. Apply thread
   * only.
   */
  public StateImage image() {
    checkWhole();
    return new StateImage(
        keySpace(),
        history(),
        keys.historyImage(),
        view,
        leases().all(),
        keys.compacted(),
        authState.entries(),
        clientTable.clients(),
        ownership.entries(),
        role.state());
  }

  /** Returns an empty state to fill from a snapshot and then to {@link #install}. */
  public StateLoader loader() {
    isLoading = true;
    return new StateLoader(() -> retention, limits, values, blocks);
  }

  /**
   * Replaces the state with a loaded one, as if all entries up to its view had been applied. The
   * history is replaced by the loaded one, if any. Readers continue meanwhile, and see either the
   * old state or the new one.
   *
   * @throws IllegalStateException if the loaded state is older than the current one
   * @throws IllegalArgumentException if the view does not belong to the loaded state
   */
  public void install(StateLoader loaded, AppliedState at) {
    if (at.appliedIndex() < view.appliedIndex()) {
      throw new IllegalStateException(
          "the state of entry "
              + at.appliedIndex()
              + " cannot be installed after entry "
              + view.appliedIndex());
    }
    if (loaded.keys() != at.keys() || !loaded.hash().equals(at.hash())) {
      throw new IllegalArgumentException("the loaded state is not that of " + at);
    }
    loaded.clientTable.setTime(at.clockMillis());
    hash = loaded.hash;
    keys = new KeyApplier(loaded, values, listener, at);
    leases = new LeaseApplier(keys, hash, listener);
    authState = loaded.authState;
    clientTable = loaded.clientTable; // first, since a reader of the new epoch relies on them
    ownership = loaded.ownership;
    storeId = at.storeId();
    role.set(at.restored() ? null : loaded.standby());
    current = null;
    isLoading = false;
    publishSizes();
    listener.replaced();
    view = at;
    role.publish();
    listener.published(at);
  }

  private Outcome apply(Command command) {
    boolean isWrapped = command instanceof Command.Wrapper;
    if (!isWrapped && !role.admits(command)) {
      return new Outcome.NotPrimary();
    }
    if (!isWrapped && !ownership.admits(command)) {
      return WRONG_SHARD;
    }
    return switch (command) {
      case Command.Put put -> keys.put(put);
      case Command.Delete delete -> keys.delete(delete);
      case Command.Batch batch -> keys.batch(batch);
      case Command.Txn txn -> keys.txn(txn);
      case Command.SetDeadline set -> keys.setDeadline(set);
      case Command.Idempotent idempotent -> idempotent(idempotent, null);
      case Command.Authenticated authenticated -> applyAuthenticated(authenticated);
      case Command.Labeled labeled -> apply(labeled.command());
      case Command.SparingLocks(Command inner) -> keys.sparingLocks(() -> apply(inner));
      case Command.ChangeAccess(AccessChange change) -> changeAccess(change, false);
      case Command.Expire expire -> keys.expire(expire);
      case Command.SetStoreId(long id) -> {
        storeId = storeId == Command.NO_STORE_ID ? id : storeId;
        yield new Outcome.StoreIdSet(storeId);
      }
      case Command.GrantLease grant -> leases.grant(grant);
      case Command.RevokeLease revoke -> leases.revoke(revoke);
      case Command.EndLeases end -> leases.end(end);
      case Command.CheckpointLeases checkpoint -> leases.checkpoint(checkpoint);
      case Command.ShardOp(ShardCommand step) -> apply(step);
      case Command.TwoPhaseOp(TwoPhaseCommand step) ->
          new IntentApplier(ownership, keys, clientTable).apply(step);
      case Command.DeleteRange delete -> DeleteRangeApplier.apply(keys, delete);
      case Command.OrderedTxn txn -> OrderedTxnApplier.apply(keys, txn);
      case Command.Compact compact -> keys.compact(compact);
      case Command.BumpRevision(long above) -> bumpRevision(above);
      case Command.StandbyOp(StandbyCommand step) -> {
        LogEntry entry = Objects.requireNonNull(current);
        yield new StandbyApplier(role, keys, leases, authState, clientTable, this::amend, entry)
            .apply(step);
      }
    };
  }

  /** Works as {@link ClientTable#recall}, as far as this replica knows. */
  public @Nullable Outcome recall(String client, long sequence, long fingerprint) {
    return clientTable.recall(client, sequence, fingerprint);
  }

  /** Works as the other method, for a request of this sender. */
  public @Nullable Outcome recall(@Nullable AuthContext sender, RequestId id) {
    return recall(DedupRules.clientOf(sender, id), id.sequence(), id.fingerprint());
  }

  /**
   * Works as {@link ClientTable#hasMemoryFor}.
   *
   * @param root the root whose users must leave room for others; null if the sender may take all
   */
  public boolean hasMemoryFor(String client, RequestId id, @Nullable Key root, long bytesMax) {
    return clientTable.hasMemoryFor(client, id, usersOf(root), bytesMax);
  }

  /** Works as {@link #hasMemoryFor}, for a request with a UUID and a fingerprint. */
  public boolean hasMemoryForUuid(@Nullable Key root, long bytesMax) {
    return clientTable.hasMemoryForUuid(usersOf(root), bytesMax);
  }

  private @Nullable Predicate<UUID> usersOf(@Nullable Key root) {
    return root == null ? null : user -> root.equals(authState.rootOf(user));
  }

  /** Works as {@link ClientTable#hasExpired}. */
  public boolean hasExpiredRequests(long millis) {
    return clientTable.hasExpired(millis);
  }

  /** Works as {@link ClientTable#uuidBytes}. */
  public long uuidBytes() {
    return clientTable.uuidBytes();
  }

  /** Returns why a client's command would be denied now, or null if it would not. */
  public @Nullable Denial authorize(Command command) {
    if (command instanceof Command.Authenticated authenticated) {
      return SenderCheck.denial(authenticated, authState, leases(), view.clockMillis());
    }
    return SenderCheck.isAnonymous(command, authState) ? Denial.NO_CREDENTIAL : null;
  }

  private Outcome apply(ShardCommand step) {
    if (step instanceof ShardCommand.InstallAuthState install) {
      authState = AuthStateCopy.newer(authState, install, hash);
    } else if (step instanceof ShardCommand.AmendAuthState amendment) {
      amend(amendment);
    } else {
      return new ShardApplier(ownership, keys, leases, clientTable.nowMillis()).apply(step);
    }
    return new Outcome.ShardCommandApplied(authState.revision(), false);
  }

  private void amend(ShardCommand.AmendAuthState amendment) {
    authState = AuthStateCopy.amended(authState, amendment, hash);
  }

  private Outcome applyAuthenticated(Command.Authenticated authenticated) {
    Denial denial = SenderCheck.denial(authenticated, authState, leases(), clientTable.nowMillis());
    if (denial != null) {
      return new Outcome.Denied(denial);
    }
    return switch (authenticated.command()) {
      case Command.Idempotent idempotent -> idempotent(idempotent, authenticated.authContext());
      case Command.ChangeAccess(AccessChange change) -> changeAccess(change, true);
      case Command other -> apply(other);
    };
  }

  private Outcome bumpRevision(long above) {
    if (!RevisionBump.isFarAbove(keys.revision(), above)) {
      keys.skipTo(RevisionBump.after(Math.max(keys.revision(), above), clientTable.nowMillis()));
    }
    return new Outcome.Compacted(keys.revision());
  }

  /**
   * Changes the auth state.
   *
   * @param keepsAdmin whether an admin must remain, because callers need credentials
   */
  private Outcome changeAccess(AccessChange change, boolean keepsAdmin) {
    if (role.refusesWrites()) {
      return new Outcome.NotPrimary();
    }
    AccessRefusal refusal = authState.apply(change, keepsAdmin);
    if (refusal == null) {
      keys.journal().add(new ChangeEvent.AccessChanged(change));
    }
    return refusal == null
        ? new Outcome.AccessChanged(authState.revision())
        : new Outcome.AccessRefused(refusal);
  }

  private Outcome idempotent(Command.Idempotent idempotent, @Nullable AuthContext sender) {
    Outcome known =
        ownership.isFenceStale(idempotent.fence())
            ? WRONG_SHARD
            : clientTable.knownOutcome(sender, idempotent);
    if (known != null) {
      return known;
    }
    Outcome outcome = apply(idempotent.command());
    if (DedupRules.isFinal(outcome)) {
      RequestId id = idempotent.id();
      clientTable.remember(
          DedupRules.clientOf(sender, id), id.sequence(), id.fingerprint(), outcome);
    }
    return outcome;
  }
}
