package io.raftkv.domain.command;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change to the store that a client, or the store itself, proposes to the log. The state machine
 * applies commands in log order, and each command completely or not at all.
 *
 * <p>Each command states its own size. Its family decides who may send it: a {@link KeyCommand}
 * states its keys, and a {@link Maintenance} the right that it needs.
 *
 * <p>The state machine has no clock, so the proposer puts times into commands. A deadline is an
 * absolute time in milliseconds since the epoch, or {@link #NO_DEADLINE}.
 */
public sealed interface Command {
  /** The deadline of a key that never expires. */
  long NO_DEADLINE = 0;

  /** The identity of a store that has not been given one yet. */
  long NO_STORE_ID = 0;

  /** The lease of a key that is attached to none. */
  long NO_LEASE = 0;

  /**
   * Returns the approximate size in memory and in the log, in bytes. The result is never less than
   * the size of the command's keys and values.
   */
  int sizeBytes();

  /** Returns the {@link BatchFormat} that a node must know to apply the command. */
  default int format() {
    return OldestRelease.FORMAT;
  }

  /** Returns the most keys that the command can write; an estimate for ranges and leases. */
  default int keysWritten() {
    return 1;
  }

  /** Returns the command without its sender and its request id. */
  default Command unwrapped() {
    return this instanceof Wrapper wrapper ? wrapper.command().unwrapped() : this;
  }

  /** A command with which a client changes keys. Only such a command can have a request id. */
  sealed interface KeyCommand extends Command {
    /** Returns all keys that the command can read or change, for authorization and routing. */
    Stream<KeyAccess> accesses();

    @Override
    int keysWritten();
  }

  /** A command that writes one key, and so never spans shards. */
  sealed interface SingleKey extends KeyCommand {
    Key key();

    @Override
    default Stream<KeyAccess> accesses() {
      return Stream.of(KeyAccess.toWrite(KeyRange.of(key())));
    }

    @Override
    default int keysWritten() {
      return 1;
    }

    @Override
    default int sizeBytes() {
      return 32 + key().size();
    }
  }

  /** A change to one key. It can be a command by itself or part of a {@link Batch}. */
  sealed interface Change extends SingleKey permits Put, Delete {
    /** Returns the condition that the key must meet for the change to be applied. */
    Precondition precondition();

    /** Returns the write, and a read for a precondition, which reveals whether the key exists. */
    @Override
    default Stream<KeyAccess> accesses() {
      KeyRange range = KeyRange.of(key());
      return precondition().equals(Precondition.NONE)
          ? Stream.of(KeyAccess.toWrite(range))
          : Stream.of(KeyAccess.toWrite(range), KeyAccess.toRead(range));
    }
  }

  /** A command that the store itself creates. No client sends such a command. */
  sealed interface Internal extends Command {}

  /** A command with which a client acts on the whole store. It names no key. */
  sealed interface Maintenance extends Command {
    /** Returns the right that the sender needs. */
    Action right();
  }

  /** Another command, together with its request id or its sender. */
  sealed interface Wrapper extends Command {
    Command command();

    @Override
    default int keysWritten() {
      return command().keysWritten();
    }

    @Override
    default int format() {
      return command().format();
    }
  }

  /**
   * Sets a key's value, deadline and lease. A compare-and-set is a put with a precondition.
   *
   * @param lease the lease to attach the key to; {@link #NO_LEASE} detaches it. An unknown lease
   *     makes the whole command fail
   */
  record Put(Key key, Value value, long deadlineMillis, Precondition precondition, long lease)
      implements Change {
    /** Creates a put without a lease. */
    public Put(Key key, Value value, long deadlineMillis, Precondition precondition) {
      this(key, value, deadlineMillis, precondition, NO_LEASE);
    }

    @Override
    public int sizeBytes() {
      return 48 + key.size() + value.size();
    }
  }

  /** Deletes a key. Deleting an absent key succeeds and changes nothing. */
  record Delete(Key key, Precondition precondition) implements Change {}

  /** Applies several changes, in order and at one revision, or none if a precondition fails. */
  record Batch(List<Change> changes) implements KeyCommand {
    public Batch {
      changes = List.copyOf(changes);
    }

    @Override
    public Stream<KeyAccess> accesses() {
      return changes.stream().flatMap(Change::accesses);
    }

    @Override
    public int keysWritten() {
      return changes.size();
    }

    @Override
    public int sizeBytes() {
      return 16 + sizeOf(changes);
    }
  }

  /**
   * Applies one of two lists of changes, in order and at one revision. The comparisons decide which
   * list; they see the state before the transaction.
   *
   * @param then the changes to apply if all comparisons hold; without preconditions
   * @param otherwise the changes to apply if a comparison fails; without preconditions
   */
  record Txn(List<Comparison> comparisons, List<Change> then, List<Change> otherwise)
      implements KeyCommand {
    /** Copies the lists. Rejects changes with preconditions: transactions have comparisons. */
    public Txn {
      comparisons = List.copyOf(comparisons);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
      if (!areUnconditional(then) || !areUnconditional(otherwise)) {
        throw new IllegalArgumentException("a transaction's changes have no preconditions");
      }
    }

    private static boolean areUnconditional(List<Change> changes) {
      return changes.stream().allMatch(change -> change.precondition().equals(Precondition.NONE));
    }

    @Override
    public Stream<KeyAccess> accesses() {
      return Stream.concat(
          comparisons.stream().map(one -> KeyAccess.toRead(KeyRange.of(one.key()))),
          Stream.concat(then.stream(), otherwise.stream()).flatMap(Change::accesses));
    }

    @Override
    public int keysWritten() {
      return Math.max(then.size(), otherwise.size());
    }

    @Override
    public int sizeBytes() {
      int sum = 24 + sizeOf(then) + sizeOf(otherwise);
      for (Comparison comparison : comparisons) {
        sum += 32 + comparison.key().size();
        if (comparison.operand() instanceof Comparison.Operand.Content(Value value)) {
          sum += value.size();
        }
      }
      return sum;
    }
  }

  /**
   * Deletes the keys that the ranges contain when the command is applied, at one revision and in
   * the order of the keys.
   *
   * @param ranges ascending and disjoint ranges
   * @param keysAtMost the greatest number of keys to delete, at least 1
   * @param bytesAtMost the greatest total size of the deleted values, in bytes. The first key is
   *     deleted whatever its size
   * @param whole whether to delete nothing if the ranges contain more than these limits allow
   * @param deletedBefore the number of keys that earlier commands of the same request have deleted.
   *     The outcome counts them too, so a retry gets the count of the whole request
   */
  record DeleteRange(
      List<KeyRange> ranges, int keysAtMost, long bytesAtMost, boolean whole, long deletedBefore)
      implements KeyCommand {
    /** Copies the list, and rejects limits that no command could keep. */
    public DeleteRange {
      ranges = List.copyOf(ranges);
      if (keysAtMost < 1 || bytesAtMost < 0 || deletedBefore < 0) {
        throw new IllegalArgumentException("impossible limits of a range's deletion");
      }
    }

    @Override
    public Stream<KeyAccess> accesses() {
      return ranges.stream().map(KeyAccess::toWrite);
    }

    @Override
    public int keysWritten() {
      boolean areKeys = ranges.stream().allMatch(range -> range.soleKey() != null);
      return Math.min(keysAtMost, areKeys ? ranges.size() : KeyRange.ESTIMATED_KEYS);
    }

    @Override
    public int sizeBytes() {
      int sum = 48;
      for (KeyRange range : ranges) {
        sum += 32 + range.boundBytes();
      }
      return sum;
    }
  }

  /**
   * Applies the writes that conditions choose, in order and at one revision, or nothing. All
   * conditions see the state before the command. Unlike {@link Txn}, it supports ranges of keys,
   * nested branches, and writes that keep the value.
   *
   * @param keysAtMost the greatest number of keys that conditions over ranges and deletions of
   *     ranges may have together
   */
  record OrderedTxn(TxnTree branches, int keysAtMost) implements KeyCommand {
    @Override
    public Stream<KeyAccess> accesses() {
      return branches.accesses();
    }

    @Override
    public int keysWritten() {
      return branches.writes();
    }

    @Override
    public int sizeBytes() {
      return 16 + branches.approximateBytes();
    }
  }

  /**
   * Makes all replicas refuse reads of the revisions before this one. They free the memory later.
   *
   * @param revision the oldest revision that stays readable
   */
  record Compact(long revision) implements Maintenance {
    /** The floor of a store whose history was never compacted by a command. */
    public static final long NEVER = -1;

    /** Rejects negative revisions. */
    public Compact {
      if (revision < 0) {
        throw new IllegalArgumentException("a negative revision");
      }
    }

    @Override
    public Action right() {
      return Action.COMPACT;
    }

    @Override
    public int sizeBytes() {
      return 16;
    }
  }

  /**
   * Bumps the revision far above a number, as after a restore. Clients that remember revisions of
   * another store then never take a new revision for an old one. Earlier revisions become
   * unreadable. The command does nothing if the store is that far already.
   *
   * @param above the highest revision of the other store
   */
  record BumpRevision(long above) implements Maintenance {
    /** The highest number to start from, which leaves room for the revisions to come. */
    public static final long ABOVE_MAX = 1L << 52;

    /** Rejects numbers that no store reaches by writes. */
    public BumpRevision {
      if (above < 0 || above > ABOVE_MAX) {
        throw new IllegalArgumentException("no revision of a store");
      }
    }

    @Override
    public Action right() {
      return Action.COMPACT;
    }

    @Override
    public int sizeBytes() {
      return 16;
    }
  }

  /** Changes the deadline of an existing key. Its value, version and lease stay the same. */
  record SetDeadline(Key key, long deadlineMillis) implements SingleKey {}

  /**
   * Applies a command once, no matter how often the client sends it. If a command with the same id
   * has been applied before, the outcome of that command is returned instead. If the fingerprints
   * show that it was another request, this command is refused.
   *
   * @param command a {@link KeyCommand}
   * @param fence null while the group does not {@linkplain ShardCommand.RequireFences require} one.
   *     Its {@code partOf} has the fingerprint of {@code id}
   */
  record Idempotent(RequestId id, Command command, @Nullable Fence fence) implements Wrapper {

    /** Rejects commands that clients never retry. */
    public Idempotent {
      if (!(command instanceof KeyCommand)) {
        throw new IllegalArgumentException("clients never retry a command of this kind");
      }
      if (fence != null && fence.partOf() != null) {
        fence = new Fence(fence.nextEpoch(), fence.partOf().withFingerprint(id.fingerprint()));
      }
    }

    @Override
    public int sizeBytes() {
      return (fence == null ? 24 : 104) + id.client().length() + command.sizeBytes();
    }

    @Override
    public int format() {
      return BatchFormat.thirteenthIf(id.fingerprint() != RequestId.NO_FINGERPRINT);
    }
  }

  /**
   * A command together with its sender. If the auth state has changed since the command was
   * accepted, the sender's rights are checked again when the command is applied. Without them the
   * command does nothing.
   *
   * @param command neither another {@code Authenticated} nor an {@linkplain Internal internal}
   *     command
   */
  record Authenticated(AuthContext authContext, Command command) implements Wrapper {
    /** Rejects commands that have no sender. */
    public Authenticated {
      if (command instanceof Authenticated
          || command instanceof Labeled
          || command instanceof Internal) {
        throw new IllegalArgumentException("a command of this kind has no sender");
      }
    }

    @Override
    public int sizeBytes() {
      return 64 + command.sizeBytes();
    }
  }

  /**
   * A command together with what the history is to say about it. The label is no part of the state,
   * and changes no outcome.
   *
   * @param author the author of an {@linkplain Internal internal} command that writes for a user;
   *     otherwise null
   * @param command any but another {@code Labeled}
   */
  record Labeled(ChangeLabel label, @Nullable UUID author, Command command) implements Wrapper {
    /** Rejects a second label. */
    public Labeled {
      if (command instanceof Labeled) {
        throw new IllegalArgumentException("a command has one label");
      }
    }

    @Override
    public int sizeBytes() {
      return label.approximateBytes() + command.sizeBytes();
    }
  }

  /**
   * A command that fails if it would take a {@linkplain LockKeys contender} off its lease, or make
   * an existing key a contender. Either would keep the key's creation revision, which is a fencing
   * token, and change who holds the lock. Two tokens would then pass.
   */
  record SparingLocks(KeyCommand command) implements KeyCommand, Wrapper {
    /** Rejects a second wrapper. */
    public SparingLocks {
      if (command instanceof SparingLocks) {
        throw new IllegalArgumentException("a command spares locks only once");
      }
    }

    /** Returns whether the command writes a key that has the name of a contender. */
    public static boolean isNeededBy(Command command) {
      return switch (command) {
        case Put put -> LockKeys.leaseNamedBy(put.key()) != NO_LEASE;
        case Batch _, Txn _, OrderedTxn _ ->
            KeyAccess.of(command)
                .filter(access -> access.action() == Action.WRITE_KEYS)
                .map(access -> access.range().soleKey())
                .anyMatch(key -> key != null && LockKeys.leaseNamedBy(key) != NO_LEASE);
        default -> false;
      };
    }

    @Override
    public Stream<KeyAccess> accesses() {
      return command.accesses();
    }

    @Override
    public int keysWritten() {
      return command.keysWritten();
    }

    @Override
    public int sizeBytes() {
      return 16 + command.sizeBytes();
    }

    @Override
    public int format() {
      return BatchFormat.FOURTEENTH;
    }
  }

  /** Returns the same command without the protections that the {@link OldestRelease} lacks. */
  default Command forOldestRelease() {
    return switch (this) {
      case Labeled(var label, var author, Command inner) ->
          new Labeled(label, author, inner.forOldestRelease());
      case Authenticated(var sender, Command inner) ->
          new Authenticated(sender, inner.forOldestRelease());
      case Idempotent(RequestId id, Command inner, Fence fence) ->
          new Idempotent(id.withFingerprint(RequestId.NO_FINGERPRINT), inner, fence);
      case SparingLocks(KeyCommand inner) -> inner;
      case TwoPhaseOp(TwoPhaseCommand step) -> new TwoPhaseOp(step.withoutFingerprint());
      default -> this;
    };
  }

  /** Changes the users, API keys or revoked tokens. */
  record ChangeAccess(AccessChange change) implements Command {
    @Override
    public int sizeBytes() {
      return change.approximateBytes();
    }

    @Override
    public int format() {
      return change.format();
    }
  }

  /** Removes expired keys. A key that has been written since its deadline was set is kept. */
  record Expire(List<ExpiredKey> expired) implements Internal {
    private static final byte[] DROP_HISTORY = Key.of("drop-history:").toByteArray();

    public Expire {
      expired = List.copyOf(expired);
    }

    /**
     * Returns the command that drops the compacted history before a revision. It names a key at the
     * revision 0, so it changes no state.
     */
    public static Expire droppingHistory(long revision) {
      ByteBuffer name =
          ByteBuffer.allocate(DROP_HISTORY.length + Long.BYTES).put(DROP_HISTORY).putLong(revision);
      return new Expire(List.of(new ExpiredKey(Key.wrap(name.array()), 0)));
    }

    /** Returns the revision of {@link #droppingHistory}; 0 for any other command. */
    public long dropsHistoryBefore() {
      Key name =
          expired.size() == 1 && expired.getFirst().revision() == 0
              ? expired.getFirst().key()
              : null;
      return name != null
              && name.size() == DROP_HISTORY.length + Long.BYTES
              && name.startsWith(DROP_HISTORY)
          ? name.asReadOnlyBuffer().getLong(DROP_HISTORY.length)
          : 0;
    }

    @Override
    public int keysWritten() {
      return expired.size();
    }

    @Override
    public int sizeBytes() {
      return 16 + expired.stream().mapToInt(one -> 16 + one.key().size()).sum();
    }
  }

  /**
   * A key whose deadline has passed.
   *
   * @param revision the revision of the write that set the deadline
   */
  record ExpiredKey(Key key, long revision) {}

  /** Changes which keys a group serves, or transfers keys between groups. */
  record ShardOp(ShardCommand step) implements Internal {
    @Override
    public int keysWritten() {
      return step.writes();
    }

    @Override
    public int sizeBytes() {
      return step.approximateBytes();
    }

    @Override
    public int format() {
      return step.format();
    }
  }

  /** Applies a step of two-phase commit for a transaction over several shards. */
  record TwoPhaseOp(TwoPhaseCommand step) implements Internal {
    @Override
    public int keysWritten() {
      return step.writes();
    }

    @Override
    public int sizeBytes() {
      return step.approximateBytes();
    }

    @Override
    public int format() {
      return step.format();
    }
  }

  /** Changes the role of a cluster with a second site, or the data of a standby. */
  record StandbyOp(StandbyCommand step) implements Internal {
    @Override
    public int keysWritten() {
      return step.writes();
    }

    @Override
    public int sizeBytes() {
      return step.approximateBytes();
    }

    @Override
    public int format() {
      return step.format();
    }
  }

  /**
   * Gives the store its identity. A store that has an identity keeps it.
   *
   * @param id a random number other than {@link #NO_STORE_ID}
   */
  record SetStoreId(long id) implements Internal {
    /** Rejects {@link #NO_STORE_ID}. */
    public SetStoreId {
      if (id == NO_STORE_ID) {
        throw new IllegalArgumentException("no identity");
      }
    }

    @Override
    public int sizeBytes() {
      return 16;
    }
  }

  /**
   * A command with which a client creates or ends a lease. A lease is a time to live that several
   * keys share. The client renews it; if it does not, the store deletes the keys.
   */
  sealed interface LeaseCommand extends Command permits GrantLease, RevokeLease {
    long id();
  }

  /**
   * Creates a lease. It is refused if a lease with this id exists.
   *
   * @param id any number but {@link #NO_LEASE}
   * @param timeToLiveMillis the time after which the lease ends if nobody renews it. The leader
   *     measures it, since the state machine has no clock
   * @param owner null if the grant needed no credentials, and no user has a root
   */
  record GrantLease(long id, long timeToLiveMillis, @Nullable LeaseOwner owner)
      implements LeaseCommand {
    /** Creates the grant of a lease without an owner. */
    public GrantLease(long id, long timeToLiveMillis) {
      this(id, timeToLiveMillis, null);
    }

    /** Rejects impossible numbers. */
    public GrantLease {
      if (id == NO_LEASE || timeToLiveMillis <= 0) {
        throw new IllegalArgumentException("a lease has an id and a positive time to live");
      }
    }

    @Override
    public int sizeBytes() {
      return owner instanceof LeaseOwner(Key root, _) && root != null ? 48 + root.size() : 48;
    }

    @Override
    public int format() {
      return owner == null ? OldestRelease.FORMAT : owner.format();
    }
  }

  /** Ends a lease and deletes its keys, all at one revision. */
  record RevokeLease(long id) implements LeaseCommand {
    @Override
    public int sizeBytes() {
      return 32;
    }
  }

  /**
   * Ends leases that nobody has renewed in time, and removes their keys, all at one revision.
   *
   * @param term the term of the leader that measured the time. In any other term the command does
   *     nothing, because every new leader measures the time anew
   */
  record EndLeases(long term, List<OverdueLease> leases) implements Internal {
    public EndLeases {
      leases = List.copyOf(leases);
    }

    @Override
    public int keysWritten() {
      return leases.size();
    }

    @Override
    public int sizeBytes() {
      return 32 + 16 * leases.size();
    }
  }

  /**
   * A lease whose time has run out.
   *
   * @param grantIndex the index of the log entry that granted the lease. A lease that was granted
   *     later under the same id is kept
   */
  record OverdueLease(long id, long grantIndex) {}

  /**
   * Sets the times that a new leader gives to leases.
   *
   * @param term the term of the leader that measured the times. In any other term the command does
   *     nothing
   * @param number the order among checkpoints, which the log may change. A lease that has this
   *     number or a higher one stays as it is
   */
  record CheckpointLeases(long term, long number, List<LeaseTime> leases) implements Internal {
    public CheckpointLeases {
      leases = List.copyOf(leases);
    }

    @Override
    public int sizeBytes() {
      return 32 + 24 * leases.size();
    }
  }

  /**
   * The remaining time of a lease. The full time to live clears the lease's checkpoint.
   *
   * @param grantIndex as in {@link OverdueLease}
   */
  record LeaseTime(long id, long grantIndex, long remainingMillis) {
    /** Rejects a time that has run out. */
    public LeaseTime {
      if (remainingMillis <= 0) {
        throw new IllegalArgumentException("the remaining time of a lease is positive");
      }
    }
  }

  /** Returns the {@link #keysWritten} of the command. */
  static int writes(Command command) {
    return command.keysWritten();
  }

  /** Returns the {@link #sizeBytes} of the command. */
  static int approximateBytes(Command command) {
    return command.sizeBytes();
  }

  /** Returns the newest {@link #format} of the commands. */
  static int formatOf(List<? extends Command> commands) {
    int format = OldestRelease.FORMAT;
    for (Command command : commands) {
      format = Math.max(format, command.format());
    }
    return format;
  }

  private static int sizeOf(List<Change> changes) {
    int sum = 0;
    for (Change change : changes) {
      sum += change.sizeBytes();
    }
    return sum;
  }
}
