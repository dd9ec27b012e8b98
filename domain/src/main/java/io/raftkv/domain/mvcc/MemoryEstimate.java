package io.raftkv.domain.mvcc;

import io.raftkv.domain.DomainOnly;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Estimates how much memory keys and remembered requests take, in bytes. The estimate covers the
 * keys, their current values and the objects around them. Older versions are history, which has its
 * own {@linkplain Retention limits}.
 */
public final class MemoryEstimate {
  /** The bytes that each key adds to the size of a store. Quotas are defined by this number. */
  private static final int KEY_OVERHEAD_BYTES = 140;

  /** The memory for a packed key's version and its place in the tree. */
  private static final int PACKED_KEY_OVERHEAD_BYTES = 80;

  /** The memory for an entry of the {@link DeadlineIndex}. */
  private static final int DEADLINE_OVERHEAD_BYTES = 80;

  /** The memory for a lease's objects, with those that the leader needs to measure its time. */
  public static final int LEASE_BYTES = 250;

  /** The memory for the attachment of a key to its lease. */
  private static final int ATTACHMENT_OVERHEAD_BYTES = 80;

  /** The memory for a client's objects and its place in the {@link ClientTable}. */
  private static final int CLIENT_OVERHEAD_BYTES = 150;

  /** The size of the heap's regions that the server's launcher sets. */
  public static final int REGION_BYTES = 8 << 20;

  /** The size up to which values fill regions well enough to count as they are. */
  private static final int SMALL_VALUE_BYTES = 1 << 20;

  private static final int ARRAY_HEADER_BYTES = 16;

  /** The memory that a value on disk takes for its location and its digest. */
  private static final int STORED_VALUE_BYTES = 72;

  private MemoryEstimate() {}

  /**
   * Returns the memory for a value of this size. A large value counts with the part of its region
   * that no other value of its size can use, because an object never crosses into a shared region.
   */
  public static long ofValue(int valueBytes) {
    if (valueBytes <= SMALL_VALUE_BYTES) {
      return valueBytes;
    }
    long array = (long) valueBytes + ARRAY_HEADER_BYTES;
    return array <= REGION_BYTES
        ? REGION_BYTES / (REGION_BYTES / array)
        : Math.ceilDiv(array, REGION_BYTES) * REGION_BYTES;
  }

  @DomainOnly
  public static long ofSession(String client, int packedBytes) {
    return CLIENT_OVERHEAD_BYTES + (long) client.length() + packedBytes;
  }

  @DomainOnly
  public static long of(Key key, VersionedValue versioned) {
    return of(key, versioned.value().size(), versioned.deadlineMillis(), versioned.lease());
  }

  /**
   * Returns what a value counts as in the history. With its change, a value on disk counts as its
   * memory or as its part of the disk, whichever is more. So one limit bounds both.
   */
  static long inHistory(Value value) {
    return value instanceof StoredValue stored
        ? Math.max(STORED_VALUE_BYTES, stored.historyBytes() - KeyChange.OVERHEAD_BYTES)
        : ofValue(value.size());
  }

  /** Returns by how much less memory than its size a key takes, apart from its shared prefix. */
  @DomainOnly
  public static long saved(Key key, VersionedValue versioned) {
    return saved(
        key, versioned, versioned instanceof VersionedValue.Stored ? 0 : Integer.MAX_VALUE);
  }

  private static long saved(Key key, VersionedValue versioned, int threshold) {
    return savedByPacking(key, versioned.deadlineMillis(), versioned.lease())
        + savedByDisk(versioned.value(), threshold);
  }

  private static long saved(Command.Put put, int threshold) {
    return savedByPacking(put.key(), put.deadlineMillis(), put.lease())
        + savedByDisk(put.value(), threshold);
  }

  private static long savedByPacking(Key key, long deadlineMillis, long lease) {
    return SortedKeys.packs(key, deadlineMillis, lease)
        ? KEY_OVERHEAD_BYTES - PACKED_KEY_OVERHEAD_BYTES
        : 0;
  }

  /** Returns the most memory that packing saves for so many keys of the key space. */
  public static long mostSavedByPacking(KeySpace keys, long count) {
    return count * (KEY_OVERHEAD_BYTES - PACKED_KEY_OVERHEAD_BYTES) + keys.sharedKeyBytes();
  }

  private static long savedByDisk(Value value, int threshold) {
    return value.size() < threshold ? 0 : ofValue(value.size()) - STORED_VALUE_BYTES;
  }

  private static long of(Key key, int valueBytes, long deadlineMillis, long lease) {
    return KEY_OVERHEAD_BYTES
        + (deadlineMillis == Command.NO_DEADLINE ? 0 : DEADLINE_OVERHEAD_BYTES)
        + (lease == Command.NO_LEASE ? 0 : ATTACHMENT_OVERHEAD_BYTES)
        + (long) key.size()
        + ofValue(valueBytes);
  }

  private static long of(Command.Change change) {
    return switch (change) {
      case Command.Put put -> of(put.key(), put.value().size(), put.deadlineMillis(), put.lease());
      case Command.Delete _ -> 0;
    };
  }

  /**
   * Returns the memory that the command adds if it replaces nothing: a bound that needs no state.
   */
  public static long mostAdded(Command command) {
    return switch (command) {
      case Command.Change change -> of(change);
      case Command.Batch batch -> mostAdded(batch.changes());
      case Command.Txn txn -> Math.max(mostAdded(txn.then()), mostAdded(txn.otherwise()));
      case Command.Idempotent idempotent -> mostAdded(idempotent.command());
      case Command.Authenticated authenticated -> mostAdded(authenticated.command());
      case Command.SetDeadline _, Command.ChangeAccess _, Command.Internal _ -> 0;
      case Command.GrantLease _ -> LEASE_BYTES;
      case Command.RevokeLease _ -> 0;
      case Command.DeleteRange _, Command.Compact _, Command.BumpRevision _ -> 0;
      case Command.OrderedTxn txn -> mostAdded(txn.branches());
    };
  }

  private static long mostAdded(List<Command.Change> changes) {
    long sum = 0;
    for (Command.Change change : changes) {
      sum += of(change);
    }
    return sum;
  }

  /**
   * Returns the memory that the command would add to the current keys; for a transaction, the
   * larger result of its branches. The result is at most 0 if the command only frees memory, or
   * replaces values with values of at most the same size.
   */
  public static long added(Command command, KeySpace keys) {
    return added(command, keys, Integer.MAX_VALUE);
  }

  /**
   * Works as {@link #added(Command, KeySpace)}, for the heap if values from this size on lie on
   * disk.
   */
  public static long added(Command command, KeySpace keys, int threshold) {
    return switch (command) {
      case Command.Change change -> added(List.of(change), keys, threshold);
      case Command.Batch batch -> added(batch.changes(), keys, threshold);
      case Command.Txn txn ->
          Math.max(added(txn.then(), keys, threshold), added(txn.otherwise(), keys, threshold));
      case Command.Idempotent idempotent -> added(idempotent.command(), keys, threshold);
      case Command.Authenticated authenticated -> added(authenticated.command(), keys, threshold);
      case Command.SetDeadline _, Command.ChangeAccess _, Command.Internal _ -> 0;
      case Command.GrantLease _ -> LEASE_BYTES;
      case Command.RevokeLease _ -> 0;
      case Command.DeleteRange _, Command.Compact _, Command.BumpRevision _ -> 0;
      case Command.OrderedTxn txn -> added(txn.branches(), keys, threshold);
    };
  }

  private static long added(List<Command.Change> changes, KeySpace keys, int threshold) {
    boolean isHeapPart = threshold < Integer.MAX_VALUE;
    Map<Key, Long> after = new HashMap<>(); // the last change of a key wins
    for (Command.Change change : changes) {
      long saved = isHeapPart && change instanceof Command.Put put ? saved(put, threshold) : 0;
      after.put(change.key(), of(change) - saved);
    }
    long sum = 0;
    for (Map.Entry<Key, Long> entry : after.entrySet()) {
      VersionedValue newest = keys.newest(entry.getKey());
      long now =
          newest == null || newest.isTombstone()
              ? 0
              : of(entry.getKey(), newest)
                  - (isHeapPart ? saved(entry.getKey(), newest, threshold) : 0);
      sum += entry.getValue() - now;
    }
    return sum;
  }

  private static long mostAdded(TxnTree branches) {
    return Math.max(
        sum(branches.then(), MemoryEstimate::mostAdded, MemoryEstimate::of),
        sum(branches.otherwise(), MemoryEstimate::mostAdded, MemoryEstimate::of));
  }

  private static long added(TxnTree branches, KeySpace keys, int threshold) {
    ToLongFunction<TxnTree> nested = inner -> added(inner, keys, threshold);
    ToLongFunction<Command.Change> change = one -> added(List.of(one), keys, threshold);
    return Math.max(
        sum(branches.then(), nested, change), sum(branches.otherwise(), nested, change));
  }

  /** Sums up the steps. What a deletion of a range frees is not known before, and counts as 0. */
  private static long sum(
      List<TxnTree.Step> steps,
      ToLongFunction<TxnTree> nested,
      ToLongFunction<Command.Change> change) {
    long sum = 0;
    for (TxnTree.Step step : steps) {
      sum +=
          switch (step) {
            case TxnTree.Step.Nested(TxnTree branches) -> nested.applyAsLong(branches);
            case TxnTree.Write.Put(Command.Put put) -> change.applyAsLong(put);
            case TxnTree.Write.Rewrite rewrite -> of(rewrite, change);
            case TxnTree.Write.Delete(KeyRange range) -> {
              Key sole = range.soleKey();
              yield sole == null
                  ? 0
                  : change.applyAsLong(new Command.Delete(sole, Precondition.NONE));
            }
          };
    }
    return sum;
  }

  /** Counts a deadline and a lease, because the key may keep them or get them. */
  private static long of(TxnTree.Write.Rewrite rewrite, ToLongFunction<Command.Change> change) {
    Value value = rewrite.value();
    return DEADLINE_OVERHEAD_BYTES
        + ATTACHMENT_OVERHEAD_BYTES
        + (value == null
            ? 0
            : change.applyAsLong(
                new Command.Put(rewrite.key(), value, Command.NO_DEADLINE, Precondition.NONE)));
  }
}
