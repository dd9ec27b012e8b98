package io.raftkv.domain.state;

import io.raftkv.domain.access.Authors;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.HistoryImage;
import io.raftkv.domain.history.HistoryPacker;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.HistoryRepair;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.BulkRemoval;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.Conditions;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.JoinedChanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyCounter;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.snapshot.StateLoader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that change keys, and keeps counts, indexes, hash and history up to date.
 * Apply thread only, except for the objects that it returns.
 */
final class KeyApplier {
  private final KeySpace keySpace;
  private final LiveKeyIndexes indexes;
  private final TransferApplier transfer;
  private final StateHash hash;
  private final ChangeListener listener;
  private final ShardOwnership ownership;
  private final ChangeHistory history;
  private final HistoryPacker packer;
  private final KeyCounter counter;
  private final ChangeJournal journal;
  private final ValueStore values;
  private Map<Key, KeyChange> changed = new LinkedHashMap<>(); // by the current command
  private @Nullable UUID author; // of the current command
  private @Nullable ChangeLabel label; // of the current command
  private final List<BulkChanges> removedInBulk = new ArrayList<>(); // by the current command
  private boolean sparesLocks; // the current command
  private int sliceKeys = Integer.MAX_VALUE;
  private long writtenKeys; // since the last cleanup
  private long revision;
  private volatile long compacted = Command.Compact.NEVER;

  /** The changes of a bulk removal, and the number of the command's other changes before them. */
  private record BulkChanges(int position, List<KeyChange> changes) {}

  /** Creates an applier for an empty key space. */
  KeyApplier(
      Supplier<Retention> retention,
      StateHash hash,
      ShardOwnership ownership,
      ValueStore values,
      @Nullable BlockStore blocks,
      ChangeListener listener) {
    this.values = values;
    this.ownership = ownership;
    this.keySpace = new KeySpace(retention, hash);
    this.indexes = new LiveKeyIndexes(keySpace);
    this.hash = hash;
    this.listener = listener;
    this.history = new ChangeHistory(retention, blocks, Mark.beginning(0, 0, 0));
    this.packer = packerOf(history, keySpace);
    this.journal = new ChangeJournal(history);
    this.transfer = new TransferApplier(keySpace, history, indexes, ownership, values, listener);
    this.counter = new KeyCounter(keySpace, history::at);
  }

  /** Creates an applier for a loaded state with this view. */
  KeyApplier(StateLoader loaded, ValueStore values, ChangeListener listener, AppliedState at) {
    this.values = values;
    this.ownership = loaded.ownership;
    this.keySpace = loaded.keySpace;
    this.indexes = new LiveKeyIndexes(loaded);
    this.hash = loaded.hash;
    this.listener = listener;
    this.history = loaded.finish(at);
    this.packer = packerOf(history, keySpace);
    this.journal = new ChangeJournal(history);
    journal.reached(at);
    this.transfer = new TransferApplier(keySpace, history, indexes, ownership, values, listener);
    this.counter = new KeyCounter(keySpace, history::at);
    keySpace.publishCounts(at.revision());
    this.revision = at.revision();
    this.compacted = loaded.compacted();
  }

  private static HistoryPacker packerOf(ChangeHistory history, KeySpace keySpace) {
    if (history.hasBlocks()) {
      keySpace.cacheWithin(history::versionLimits);
    }
    return new HistoryPacker(history, keySpace);
  }

  HistoryPacker packer() {
    return packer;
  }

  PastKeys past() {
    return new PastKeys(history, keySpace, ownership.journal());
  }

  HistoryRepair repair() {
    return new HistoryRepair(history, packer, keySpace);
  }

  HistoryImage historyImage() {
    return history.image(ownership.journal());
  }

  KeySpace keySpace() {
    return keySpace;
  }

  DeadlineIndex deadlines() {
    return indexes.deadlines();
  }

  LeaseTable leases() {
    return indexes.leases();
  }

  ChangeHistory history() {
    return history;
  }

  ShardOwnership ownership() {
    return ownership;
  }

  ChangeJournal journal() {
    return journal;
  }

  KeyCounter counter() {
    return counter;
  }

  /** Notes who has sent the command that is applied next. */
  void beginCommand(Command command) {
    if (command instanceof Command.Labeled(ChangeLabel given, UUID writtenFor, Command inner)) {
      beginCommand(writtenFor == null ? authorOf(inner) : writtenFor, given);
    } else {
      beginCommand(authorOf(command), null);
    }
  }

  private static @Nullable UUID authorOf(Command command) {
    return command instanceof Command.Authenticated sent
        ? Authors.of(sent.authContext().actor())
        : null;
  }

  void beginCommand(@Nullable UUID sender, @Nullable ChangeLabel given) {
    author = sender;
    label = given;
  }

  /** Ends a command by adding its effects to the history. */
  void endCommand(LogEntry entry, long atMillis) {
    List<KeyChange> changes = List.copyOf(changed.values());
    journal.endCommand(
        new Changes(
            revision,
            entry.index(),
            entry.term(),
            atMillis,
            removedInBulk.isEmpty() ? changes : withBulkChanges(changes),
            author,
            changes.isEmpty() && removedInBulk.isEmpty() ? null : label));
    if (changes.size() > HistoryRecord.PIECE_CHANGES) {
      changed = new LinkedHashMap<>(); // clearing its large table would slow each later command
    }
    changed.clear();
    removedInBulk.clear();
  }

  private List<KeyChange> withBulkChanges(List<KeyChange> others) {
    List<List<KeyChange>> parts = new ArrayList<>();
    int from = 0;
    for (BulkChanges bulk : removedInBulk) {
      parts.add(others.subList(from, bulk.position()));
      parts.add(bulk.changes());
      from = bulk.position();
    }
    parts.add(others.subList(from, others.size()));
    parts.removeIf(List::isEmpty);
    return new JoinedChanges(parts);
  }

  /** Works as {@link StateMachine#sliceKeys}. */
  void sliceKeys(int keys) {
    sliceKeys = keys;
  }

  /** Returns whether so many keys are to be removed in bulk. */
  boolean isBulk(long keys) {
    return keys > sliceKeys;
  }

  /**
   * Deletes the keys of a range at the current revision, and returns their number. The command must
   * write none of them.
   */
  int deleteInBulk(KeyRange range) {
    return account(keySpace.removeRange(range, revision));
  }

  private int account(BulkRemoval removal) {
    List<KeyChange> changes = new JoinedChanges(removal.parts());
    if (!changes.isEmpty()) {
      indexes.remove(removal);
      removedInBulk.add(new BulkChanges(changed.size(), changes));
      listener.removed(changes);
    }
    return changes.size();
  }

  /** Returns whether {@link #cleanUp} has work. Thread-safe. */
  boolean hasLeftovers() {
    return keySpace.hasLeftovers() || indexes.hasLeftovers();
  }

  /**
   * Frees a slice of what bulk removals have left, and more than was written since the last one.
   */
  void cleanUp() {
    long keys = sliceKeys + 2 * writtenKeys;
    writtenKeys = 0;
    keySpace.cleanUp(keys);
    indexes.cleanUp(keys);
  }

  /** Skips all revisions up to this one. Earlier revisions cannot be read afterwards. */
  void skipTo(long later) {
    revision = later;
    history.skipTo(revision);
    keySpace.beginHistoryAt(revision);
  }

  /** Returns the revision of the latest compaction by a command, or {@code NEVER}. Thread-safe. */
  long compacted() {
    return compacted;
  }

  Outcome compact(Command.Compact compact) {
    if (compact.revision() > revision) {
      return new Outcome.RevisionNotReached(revision);
    }
    if (compact.revision() <= compacted) {
      return new Outcome.AlreadyCompacted(compacted);
    }
    hash.replaceFloor(compacted, compact.revision());
    compacted = compact.revision();
    journal.add(new ChangeEvent.Compacted(compacted));
    keySpace.compactTo(compacted);

    return new Outcome.Compacted(compacted);
  }

  long revision() {
    return revision;
  }

  /** Begins a revision for changes that the caller makes next. */
  void beginRevision() {
    revision++;
  }

  /** Writes a key at the current revision, and returns the key's new version. */
  long write(Command.Put put) {
    return write(put, keySpace.newest(put.key()));
  }

  /** Deletes a key that exists, at the current revision. */
  void delete(KeyEntry existing) {
    remove(KeyChange.Kind.DELETE, existing.key(), existing.versioned());
  }

  /** Repeats a change of the primary at the current revision. */
  void replay(KeyWrite write, boolean keepsCreateRevision) {
    VersionedValue newest = keySpace.newest(write.key());
    VersionedValue current = live(newest);
    TransferredKey.Content content = write.content();
    if (content == null) {
      remove(
          write.kind() == KeyWrite.Kind.EXPIRE ? KeyChange.Kind.EXPIRE : KeyChange.Kind.DELETE,
          write.key(),
          newest);
      return;
    }
    long created =
        current == null || content.createRevision() == content.modRevision()
            ? revision
            : current.createRevision();
    boolean isTtl = write.kind() == KeyWrite.Kind.TTL;
    VersionedValue next =
        VersionedValue.of(
            isTtl && current != null && current.value().isReadable()
                ? current.value()
                : values.keep(content.value()),
            content.version(),
            keepsCreateRevision ? content.createRevision() : created,
            revision,
            content.deadlineMillis(),
            content.lease(),
            predecessor(newest));
    replace(
        current,
        new KeyChange(
            isTtl ? KeyChange.Kind.TTL : KeyChange.Kind.PUT,
            write.key(),
            next,
            write.kind() == KeyWrite.Kind.CONDITIONAL_PUT));
  }

  /** Returns the number of keys that exist. */
  long count() {
    return indexes.count();
  }

  /** Returns the {@link MemoryEstimate} of the existing keys. */
  long bytes() {
    return indexes.bytes();
  }

  long savedBytes() {
    return indexes.savedBytes() + keySpace.sharedKeyBytes();
  }

  Outcome put(Command.Put put) {
    VersionedValue newest = keySpace.newest(put.key());
    VersionedValue current = live(newest);
    if (!Conditions.hold(put.precondition(), current)) {
      return preconditionFailed(0, current);
    }
    Outcome failure = leaseFailure(put.key(), put.lease());
    if (failure != null) {
      return failure;
    }
    revision++;
    return new Outcome.Written(revision, write(put, newest));
  }

  Outcome delete(Command.Delete delete) {
    VersionedValue current = live(keySpace.newest(delete.key()));
    if (!Conditions.hold(delete.precondition(), current)) {
      return preconditionFailed(0, current);
    }
    if (current != null) {
      revision++;
      remove(KeyChange.Kind.DELETE, delete.key(), current);
    }
    return new Outcome.Deleted(revision, current != null);
  }

  /** Applies a batch. All preconditions see the state before the batch, and are checked first. */
  Outcome batch(Command.Batch batch) {
    boolean writes = false;
    int position = 0;
    for (Command.Change change : batch.changes()) {
      if (!(change.precondition() instanceof Precondition.None)) { // spares a search of the tree
        VersionedValue current = live(keySpace.newest(change.key()));
        if (!Conditions.hold(change.precondition(), current)) {
          return preconditionFailed(position, current);
        }
      }
      writes = writes || writes(change);
      position++;
    }
    Outcome failure = leaseFailure(batch.changes());
    if (failure != null) {
      return failure;
    }
    if (writes) {
      revision++;
    }
    List<Outcome.Effect> effects = applyAll(batch.changes());
    return new Outcome.BatchApplied(
        revision, effects.stream().map(Outcome.Effect::version).toList());
  }

  Outcome txn(Command.Txn txn) {
    boolean succeeded = txn.comparisons().stream().allMatch(this::holds);
    List<Command.Change> changes = succeeded ? txn.then() : txn.otherwise();
    Outcome failure = leaseFailure(changes);
    if (failure != null) {
      return failure;
    }
    if (changes.stream().anyMatch(this::writes)) {
      revision++;
    }
    return new Outcome.TxnApplied(revision, succeeded, applyAll(changes));
  }

  /** Returns why one of the puts cannot give its key its lease; null if all can. */
  private @Nullable Outcome leaseFailure(List<Command.Change> changes) {
    Outcome failure = null;
    for (int i = 0; failure == null && i < changes.size(); i++) {
      failure =
          changes.get(i) instanceof Command.Put put ? leaseFailure(put.key(), put.lease()) : null;
    }
    return failure;
  }

  /** Returns whether this is the id of a lease that does not exist. */
  boolean lacksLease(long lease) {
    return lease != Command.NO_LEASE && leases().get(lease) == null;
  }

  /** Returns why the key cannot get this lease, which may be none; null if it can. */
  @Nullable Outcome leaseFailure(Key key, long lease) {
    if (lacksLease(lease)) {
      return new Outcome.LeaseNotFound();
    }
    VersionedValue current = sparesLocks ? live(keySpace.newest(key)) : null;
    return current != null
            && LockKeys.isContender(key, current.lease()) != LockKeys.isContender(key, lease)
        ? new Outcome.KeyOfLock()
        : null;
  }

  /** Applies the command within a {@link Command.SparingLocks}. */
  Outcome sparingLocks(Supplier<Outcome> command) {
    sparesLocks = true;
    Outcome outcome = command.get();
    sparesLocks = false;
    return outcome;
  }

  /** Returns whether the change by itself would create a new version. */
  private boolean writes(Command.Change change) {
    return change instanceof Command.Put || live(keySpace.newest(change.key())) != null;
  }

  /** Applies the changes at the current revision, which the caller has already raised. */
  private List<Outcome.Effect> applyAll(List<Command.Change> changes) {
    List<Outcome.Effect> effects = new ArrayList<>(changes.size());
    for (Command.Change change : changes) {
      VersionedValue newest = keySpace.newest(change.key());
      VersionedValue current = live(newest);
      long version = 0;
      switch (change) {
        case Command.Put put -> version = write(put, newest);
        case Command.Delete delete -> {
          if (current != null) {
            remove(KeyChange.Kind.DELETE, delete.key(), current);
          }
        }
      }
      effects.add(new Outcome.Effect(version, current != null));
    }
    return effects;
  }

  Outcome setDeadline(Command.SetDeadline set) {
    VersionedValue current = live(keySpace.newest(set.key()));
    if (current == null) {
      return new Outcome.KeyNotFound();
    }
    revision++;
    VersionedValue next =
        VersionedValue.of(
            current.value(),
            current.version(),
            current.createRevision(),
            revision,
            set.deadlineMillis(),
            current.lease(),
            predecessor(current));
    replace(current, new KeyChange(KeyChange.Kind.TTL, set.key(), next, false));
    return new Outcome.DeadlineSet(revision);
  }

  Outcome expire(Command.Expire expire) {
    journal.dropBefore(Math.min(compacted, expire.dropsHistoryBefore()));
    int expired = 0;
    for (Command.ExpiredKey expiredKey : expire.expired()) {
      VersionedValue current = live(keySpace.newest(expiredKey.key()));
      if (current != null
          && current.modRevision() == expiredKey.revision()
          && ownership.owns(expiredKey.key())
          && !ownership.intents().blocks(KeyRange.of(expiredKey.key()))) {
        if (expired == 0) {
          revision++;
        }
        expired++;
        remove(KeyChange.Kind.EXPIRE, expiredKey.key(), current);
      }
    }
    return new Outcome.Expired(revision, expired);
  }

  /** Removes the keys of the leases, all at one revision, and returns their number. */
  int removeKeysOf(Collection<Lease> ended, KeyChange.Kind kind) {
    int removed = 0;
    for (Lease lease : ended) {
      long id = lease.id();
      if (isBulk(leases().estimateKeys(id, sliceKeys + 1L))
          && leases().firstKeyOutside(id, ownership.ownedRanges()) == null) {
        long at = removed == 0 ? revision + 1 : revision;
        removed +=
            account(keySpace.removeLeased(id, key -> leases().candidateAfter(id, key), kind, at));
        revision = removed == 0 ? revision : at;
        continue;
      }
      for (Key key : leases().keys(id)) {
        if (!ownership.owns(key)) { // another group serves it, or soon will
          transfer.endLease(key, revision);
          continue;
        }
        if (removed == 0) {
          revision++;
        }
        removed++;
        remove(kind, key, Objects.requireNonNull(keySpace.newest(key)));
      }
    }
    return removed;
  }

  /** Returns the part that takes and drops keys of other groups. */
  TransferApplier transfer() {
    return transfer;
  }

  /**
   * Raises the revision to this one, if it is lower. Only the history has the earlier ones
   * afterwards.
   */
  void reach(long least) {
    if (least > revision) {
      revision = least;
      keySpace.beginHistoryAt(least);
    }
  }

  /** Leaves out one revision, at which nothing changes. */
  void leaveOut() {
    revision++;
  }

  private long write(Command.Put put, @Nullable VersionedValue newest) {
    VersionedValue current = live(newest);
    long version = current == null ? 1 : current.version() + 1;
    long created = current == null ? revision : current.createRevision();
    VersionedValue next =
        VersionedValue.of(
            kept(put.value(), current),
            version,
            created,
            revision,
            put.deadlineMillis(),
            put.lease(),
            predecessor(newest));
    boolean conditional = !(put.precondition() instanceof Precondition.None);
    replace(current, new KeyChange(KeyChange.Kind.PUT, put.key(), next, conditional));
    return version;
  }

  /** Returns the value for a new version. One that a write keeps stays where it is. */
  @SuppressWarnings("ReferenceEquality") // comparing the bytes could need the disk
  private Value kept(Value value, @Nullable VersionedValue current) {
    return current != null && current.value() == value ? value : values.keep(value);
  }

  private void replace(@Nullable VersionedValue current, KeyChange change) {
    Key key = change.key();
    VersionedValue next = change.now();
    if (current != null) {
      indexes.remove(key, current);
    }
    writtenKeys++;
    indexes.add(key, next);
    keySpace.add(key, next, current);
    changed.put(key, change);
    listener.changed(key, next);
  }

  /**
   * Removes a key. A standby may lack it, if one command of the primary has created and deleted it.
   */
  private void remove(KeyChange.Kind kind, Key key, @Nullable VersionedValue newest) {
    if (newest != null && !newest.isTombstone()) {
      indexes.remove(key, newest);
    }
    VersionedValue tombstone = VersionedValue.tombstone(revision, predecessor(newest));
    keySpace.add(key, tombstone, newest);
    changed.put(key, new KeyChange(kind, key, tombstone, false));
    listener.changed(key, tombstone);
  }

  /**
   * Returns the version that the next one links to: no version of the current revision, because
   * readers never see those.
   */
  private @Nullable VersionedValue predecessor(@Nullable VersionedValue newest) {
    return newest != null && newest.modRevision() == revision ? newest.previous() : newest;
  }

  /** Returns the version, or null if it is a tombstone. */
  private static @Nullable VersionedValue live(@Nullable VersionedValue newest) {
    return newest == null || newest.isTombstone() ? null : newest;
  }

  private boolean holds(Comparison comparison) {
    return Conditions.hold(
        comparison.relation(), comparison.operand(), live(keySpace.newest(comparison.key())));
  }

  private static Outcome preconditionFailed(int change, @Nullable VersionedValue current) {
    return current == null
        ? new Outcome.PreconditionFailed(change, 0, 0)
        : new Outcome.PreconditionFailed(change, current.version(), current.modRevision());
  }
}
