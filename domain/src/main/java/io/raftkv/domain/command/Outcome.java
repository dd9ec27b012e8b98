package io.raftkv.domain.command;

import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of applying a command. The result is the same on every node. */
public sealed interface Outcome {
  /** The outcome of a command that did nothing, because of the state that it found. */
  sealed interface Failure extends Outcome {}

  /** An outcome of a {@link Command.KeyCommand} that the state remembers for retries. */
  sealed interface Remembered extends Outcome {}

  /** The outcome of a {@link Command.KeyCommand} that was applied. */
  sealed interface KeysChanged extends Remembered {
    /** Returns the store's revision after the command. */
    long revision();

    /** Returns the number of elements in the lists of this outcome. */
    default int elements() {
      return switch (this) {
        case BatchApplied batch -> batch.versions().size();
        case TxnApplied txn -> txn.effects().size();
        case OrderedTxnApplied txn -> txn.path().size() + txn.effects().size();
        case Written _, Deleted _, DeadlineSet _, RangeDeleted _ -> 0;
      };
    }
  }

  /**
   * A put was applied.
   *
   * @param revision the revision that the put created
   * @param version the number of writes since the key was created
   */
  record Written(long revision, long version) implements KeysChanged {}

  /**
   * A delete was applied.
   *
   * @param revision the store's revision after the delete; unchanged if the key was absent
   * @param existed whether the key existed
   */
  record Deleted(long revision, boolean existed) implements KeysChanged {}

  /**
   * All changes of a batch were applied.
   *
   * @param revision the store's revision after the batch
   * @param versions the version of the key after each change, in order; 0 after a delete
   */
  record BatchApplied(long revision, List<Long> versions) implements KeysChanged {
    public BatchApplied {
      versions = List.copyOf(versions);
    }
  }

  /**
   * A transaction was applied.
   *
   * @param revision the store's revision after the transaction
   * @param succeeded whether all comparisons held
   * @param effects the effects of the applied changes, in order
   */
  record TxnApplied(long revision, boolean succeeded, List<Effect> effects) implements KeysChanged {
    public TxnApplied {
      effects = List.copyOf(effects);
    }
  }

  /**
   * The effect of one change of a transaction.
   *
   * @param version the version of the key after the change; 0 after a delete
   * @param existed whether the key existed before the change
   */
  record Effect(long version, boolean existed) {}

  /** A key's deadline was set or removed, at this revision. */
  record DeadlineSet(long revision) implements KeysChanged {}

  /**
   * Expired keys were removed.
   *
   * @param keys the number of removed keys; keys that have been written again are kept
   */
  record Expired(long revision, int keys) implements Outcome {}

  /** The store has this identity. This command or an earlier one set it. */
  record StoreIdSet(long id) implements Outcome {}

  /**
   * A precondition failed. Nothing was changed.
   *
   * @param change the position of the failed change in its batch; 0 for a single change
   * @param currentVersion the key's version; 0 if the key is absent
   * @param currentRevision the revision of the key's last write; 0 if the key is absent
   */
  record PreconditionFailed(int change, long currentVersion, long currentRevision)
      implements Failure, Remembered {}

  /** The command needs an existing key, but the key is absent. Nothing was changed. */
  record KeyNotFound() implements Failure, Remembered {}

  /**
   * The request is older than the remembered requests of its client, so it is unknown whether it
   * was applied before. Nothing was changed this time.
   *
   * @param upTo the highest sequence number that was forgotten
   */
  record RequestForgotten(long upTo) implements Failure {}

  /** The request's id belongs to an earlier request of another kind. Nothing was changed. */
  record RequestIdReused() implements Failure {}

  /**
   * The limit of remembered clients is reached, so retries of this request could not be recognized.
   * Nothing was changed.
   */
  record TooManyClients() implements Failure {}

  /**
   * The auth state was changed.
   *
   * @param authRevision the auth revision after the change
   */
  record AccessChanged(long authRevision) implements Outcome {}

  /** The auth state refused the change. Nothing was changed. */
  record AccessRefused(AccessRefusal why) implements Failure {}

  /** The sender may not have the command applied. Nothing was changed. */
  record Denied(Denial why) implements Failure {}

  /** The lease was granted. */
  record LeaseGranted() implements Outcome {}

  /** A lease with this id exists already. Nothing was changed. */
  record LeaseExists() implements Failure {}

  /** The command names a lease that does not exist. Nothing was changed. */
  record LeaseNotFound() implements Failure {}

  /** The command is a {@link Command.SparingLocks}, and would have changed a lock's queue. */
  record KeyOfLock() implements Failure {}

  /**
   * Leases ended, by a revocation or because their time had run out.
   *
   * @param revision the store's revision afterwards; unchanged if the leases had no keys
   * @param leases the number of leases that ended
   * @param keys the number of keys that left with them
   */
  record LeasesEnded(long revision, int leases, int keys) implements Outcome {}

  /**
   * Keys of ranges were deleted.
   *
   * @param revision the store's revision after the deletion; unchanged if there was no key
   * @param keys the number of keys that this request has deleted, with its earlier commands
   * @param next the first key that is left in the ranges; null if none is left
   */
  record RangeDeleted(long revision, long keys, @Nullable Key next) implements KeysChanged {}

  /**
   * An {@link Command.OrderedTxn} was applied.
   *
   * @param revision the store's revision after the command; unchanged if it changed nothing
   * @param path whether the conditions held, for each pair of lists that was reached, in order
   * @param effects for each chosen write, the new version of the written key, or the number of
   *     deleted keys
   */
  record OrderedTxnApplied(long revision, List<Boolean> path, List<Long> effects)
      implements KeysChanged {
    public OrderedTxnApplied {
      path = List.copyOf(path);
      effects = List.copyOf(effects);
    }

    /** Returns the revision of the state that the command found. */
    public long before() {
      return effects.stream().anyMatch(effect -> effect > 0) ? revision - 1 : revision;
    }
  }

  /** The history before this revision can no longer be read. */
  record Compacted(long revision) implements Outcome {}

  /**
   * The history was compacted at this revision or a later one before. Nothing was changed.
   *
   * @param floor the revision of the latest compaction by a command
   */
  record AlreadyCompacted(long floor) implements Failure {}

  /**
   * The store has not reached the revision yet. Nothing was changed.
   *
   * @param storeRevision the store's revision
   */
  record RevisionNotReached(long storeRevision) implements Failure {}

  /**
   * Another group serves some of the command's keys, or a transaction over several shards has an
   * intent on them. Nothing was changed.
   */
  record WrongShard() implements Failure {}

  /** The store is a standby, or demoted. Nothing was changed. */
  record NotPrimary() implements Failure {}

  /**
   * A step of shards, of a transaction over shards, or of a standby was applied, or had been
   * before.
   *
   * @param number the id of an added shard, the shard's epoch after a change of stage, the number
   *     of discarded keys, or otherwise the group's revision
   * @param hasMore whether the same step must follow, because it did only a part
   */
  record ShardCommandApplied(long number, boolean hasMore) implements Outcome {}

  /** A {@link Command.ShardOp} does not fit the present state. Nothing was changed. */
  record ShardCommandRejected() implements Failure {}

  /** The command concerns more keys or bytes than it may at once. Nothing was changed. */
  record TooManyKeys() implements Failure, Remembered {}

  /** Returns the outcome of a change of several keys with another revision. */
  default Outcome at(long revision) {
    if (!(this instanceof KeysChanged changed)) {
      return this;
    }
    return switch (changed) {
      case BatchApplied batch -> new BatchApplied(revision, batch.versions());
      case TxnApplied txn -> new TxnApplied(revision, txn.succeeded(), txn.effects());
      case OrderedTxnApplied txn -> new OrderedTxnApplied(revision, txn.path(), txn.effects());
      case RangeDeleted deleted -> new RangeDeleted(revision, deleted.keys(), deleted.next());
      case Written _, Deleted _, DeadlineSet _ -> this;
    };
  }
}
