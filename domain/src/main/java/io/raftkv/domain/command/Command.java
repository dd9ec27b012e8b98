package io.raftkv.domain.command;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the store that a client, or the store itself, proposes to the log. The state machine
 * applies commands in log order, and each command completely or not at all.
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

  /** A change to one key. It can be a command by itself or part of a {@link Batch}. */
  sealed interface Change extends Command permits Put, Delete {
    Key key();

    /** Returns the condition that the key must meet for the change to be applied. */
    Precondition precondition();
  }

  /** A command that the store itself creates. No client sends such a command. */
  sealed interface Internal extends Command
      permits Expire, SetStoreId, EndLeases, ShardOp, TwoPhaseOp, StandbyOp {}

  /**
   * Sets a key's value, deadline and lease. A compare-and-set is a put with a precondition.
   *
   * @param lease the lease to attach the key to; {@link #NO_LEASE} detaches it. An unknown lease
   *     makes the whole command fail
   */
  record Put(Key key, Value value, long deadlineMillis, Precondition precondition, long lease)
      implements Change {
    /** Rejects an impossible lease. */
    public Put {
      if (lease < 0) {
        throw new IllegalArgumentException("the id of a lease is positive");
      }
    }

    /** Creates a put without a lease. */
    public Put(Key key, Value value, long deadlineMillis, Precondition precondition) {
      this(key, value, deadlineMillis, precondition, NO_LEASE);
    }
  }

  /** Deletes a key. Deleting an absent key succeeds and changes nothing. */
  record Delete(Key key, Precondition precondition) implements Change {}

  /** Applies several changes, in order and at one revision, or none if a precondition fails. */
  record Batch(List<Change> changes) implements Command {
    public Batch {
      changes = List.copyOf(changes);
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
      implements Command {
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
      implements Command {
    /** Copies the list, and rejects limits that no command could keep. */
    public DeleteRange {
      ranges = List.copyOf(ranges);
      if (keysAtMost < 1 || bytesAtMost < 0 || deletedBefore < 0) {
        throw new IllegalArgumentException("impossible limits of a range's deletion");
      }
    }
  }

  /**
   * Applies the writes that conditions choose, in order and at one revision, or nothing. All
   * conditions see the state before the command. Unlike {@link Txn}, it supports ranges of keys,
   * nested branches, and writes that keep the value.
   *
   * @param keysAtMost the greatest number of keys that conditions over ranges and deletions of
   *     ranges may visit together. Other commands wait for that long
   */
  record OrderedTxn(TxnTree branches, int keysAtMost) implements Command {}

  /**
   * Makes all replicas refuse reads of the revisions before this one. They free the memory later.
   *
   * @param revision the oldest revision that stays readable
   */
  record Compact(long revision) implements Command {
    /** The floor of a store whose history was never compacted by a command. */
    public static final long NEVER = -1;

    /** Rejects negative revisions. */
    public Compact {
      if (revision < 0) {
        throw new IllegalArgumentException("a negative revision");
      }
    }
  }

  /**
   * Bumps the revision far above a number, as after a restore. Clients that remember revisions of
   * another store then never take a new revision for an old one. Earlier revisions become
   * unreadable. The command does nothing if the store is that far already.
   *
   * @param above the highest revision of the other store
   */
  record BumpRevision(long above) implements Command {
    /** The highest number to start from, which leaves room for the revisions to come. */
    public static final long ABOVE_MAX = 1L << 52;

    /** Rejects numbers that no store reaches by writes. */
    public BumpRevision {
      if (above < 0 || above > ABOVE_MAX) {
        throw new IllegalArgumentException("no revision of a store");
      }
    }
  }

  /** Changes the deadline of an existing key. Its value, version and lease stay the same. */
  record SetDeadline(Key key, long deadlineMillis) implements Command {}

  /**
   * Applies a command once, no matter how often the client sends it. If a command with the same id
   * has been applied before, the outcome of that command is returned instead.
   *
   * @param command a command with which a client changes keys
   * @param fence null while the group does not {@linkplain ShardCommand.RequireFences require} one
   */
  record Idempotent(RequestId id, Command command, @Nullable Fence fence) implements Command {
    /** Creates the command without a fence. */
    public Idempotent(RequestId id, Command command) {
      this(id, command, null);
    }

    /** Rejects commands that clients never retry. */
    public Idempotent {
      boolean retried =
          switch (command) {
            case Change _, Batch _, Txn _, SetDeadline _, DeleteRange _, OrderedTxn _ -> true;
            case Idempotent _, Authenticated _, ChangeAccess _, Internal _, LeaseCommand _ -> false;
            case Compact _, BumpRevision _ -> false;
          };
      if (!retried) {
        throw new IllegalArgumentException("clients never retry a command of this kind");
      }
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
  record Authenticated(AuthContext authContext, Command command) implements Command {
    /** Rejects commands that have no sender. */
    public Authenticated {
      if (command instanceof Authenticated || command instanceof Internal) {
        throw new IllegalArgumentException("a command of this kind has no sender");
      }
    }
  }

  /** Changes the users, API keys or revoked tokens. */
  record ChangeAccess(AccessChange change) implements Command {}

  /** Removes expired keys. A key that has been written since its deadline was set is kept. */
  record Expire(List<ExpiredKey> expired) implements Internal {
    public Expire {
      expired = List.copyOf(expired);
    }
  }

  /**
   * A key whose deadline has passed.
   *
   * @param revision the revision of the write that set the deadline
   */
  record ExpiredKey(Key key, long revision) {}

  /** Changes which keys a group serves, or transfers keys between groups. */
  record ShardOp(ShardCommand step) implements Internal {}

  /** Applies a step of two-phase commit for a transaction over several shards. */
  record TwoPhaseOp(TwoPhaseCommand step) implements Internal {}

  /** Changes the role of a cluster with a second site, or the data of a standby. */
  record StandbyOp(StandbyCommand step) implements Internal {}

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
   * @param id a positive number
   * @param timeToLiveMillis the time after which the lease ends if nobody renews it. The leader
   *     measures it, since the state machine has no clock
   * @param owner null while no user has a root, and while a member of the cluster knows no owners
   */
  record GrantLease(long id, long timeToLiveMillis, @Nullable LeaseOwner owner)
      implements LeaseCommand {
    /** Creates the grant of a lease without an owner. */
    public GrantLease(long id, long timeToLiveMillis) {
      this(id, timeToLiveMillis, null);
    }

    /** Rejects impossible numbers. */
    public GrantLease {
      if (id <= NO_LEASE || timeToLiveMillis <= 0) {
        throw new IllegalArgumentException("a lease has a positive id and time to live");
      }
    }
  }

  /** Ends a lease and deletes its keys, all at one revision. */
  record RevokeLease(long id) implements LeaseCommand {}

  /**
   * Ends leases that nobody has renewed in time, and removes their keys, all at one revision.
   *
   * @param term the term of the leader that measured the time. In any other term the command does
   *     nothing, because every new leader gives each lease its full time again
   */
  record EndLeases(long term, List<OverdueLease> leases) implements Internal {
    public EndLeases {
      leases = List.copyOf(leases);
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
   * Returns the largest number of keys that the command can write; an estimate for a command over
   * ranges. A lease counts as one key.
   */
  static int writes(Command command) {
    return CommandSize.writes(command);
  }

  /**
   * Returns the approximate size of the command in memory and in the log, in bytes. The result is
   * never less than the size of the command's keys and values.
   */
  static int approximateBytes(Command command) {
    return CommandSize.approximateBytes(command);
  }
}
