package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
  public static final int DEADLINE_OVERHEAD_BYTES = 80;

  /** The memory for a lease's objects, with those that the leader needs to measure its time. */
  public static final int LEASE_BYTES = 250;

  /** The memory for the attachment of a key to its lease. */
  private static final int ATTACHMENT_OVERHEAD_BYTES = 80;

  /** The memory for a client's objects and its place in the table of clients. */
  private static final int CLIENT_OVERHEAD_BYTES = 150;

  /** The size of the heap's regions that the server's launcher sets. */
  public static final int REGION_BYTES = 8 << 20;

  /** The size up to which values fill regions well enough to count as they are. */
  private static final int SMALL_VALUE_BYTES = 1 << 20;

  private static final int ARRAY_HEADER_BYTES = 16;

  /** The memory that a value on disk takes for its location and its digest. */
  private static final int STORED_VALUE_BYTES = 72;

  /**
   * The memory for the keys that the largest deletion unpacks. For a quota, packing saves nothing
   * before it has saved this much, which protects small heaps.
   */
  public static final long UNPACKED_BYTES_MAX = 24 << 20;

  /** The size from which a value lies on disk. Below it, that would save too little memory. */
  public static final int DISK_FROM_BYTES = 1 << 10;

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

  public static long ofSession(String client, int packedBytes) {
    return CLIENT_OVERHEAD_BYTES + (long) client.length() + packedBytes;
  }

  public static long of(Key key, VersionedValue versioned) {
    return of(key, versioned.value().size(), versioned.deadlineMillis(), versioned.lease());
  }

  /** Works as {@link #inHistory(Value, long)}, without the memory of the value's change. */
  static long inHistory(Value value) {
    return inHistory(value, KeyChange.OVERHEAD_BYTES) - KeyChange.OVERHEAD_BYTES;
  }

  /**
   * Returns what a value and the objects around it count as in the history. A value on disk counts
   * as their memory or as its part of the disk, whichever is more. So one limit bounds both.
   */
  public static long inHistory(Value value, long overheadBytes) {
    return value instanceof StoredValue stored
        ? Math.max(STORED_VALUE_BYTES + overheadBytes, stored.historyBytes())
        : ofValue(value.size()) + overheadBytes;
  }

  /** Returns by how much less memory than its size a key takes, apart from its shared prefix. */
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

  /** Returns the memory that a key saves if it can be packed, apart from its shared prefix. */
  public static long savedByPacking(Key key, long deadlineMillis, long lease) {
    return SortedKeys.packs(key, deadlineMillis, lease)
        ? KEY_OVERHEAD_BYTES - PACKED_KEY_OVERHEAD_BYTES
        : 0;
  }

  /** Returns the most memory that packing saves for so many keys of the key space. */
  public static long mostSavedByPacking(KeySpace keys, long count) {
    return count * (KEY_OVERHEAD_BYTES - PACKED_KEY_OVERHEAD_BYTES) + keys.sharedKeyBytes();
  }

  /** Returns the memory that a value saves if those from the threshold on lie on disk. */
  public static long savedByDisk(Value value, int threshold) {
    return value.size() < threshold ? 0 : ofValue(value.size()) - STORED_VALUE_BYTES;
  }

  private static long of(Key key, int valueBytes, long deadlineMillis, long lease) {
    return KEY_OVERHEAD_BYTES
        + (deadlineMillis == Command.NO_DEADLINE ? 0 : DEADLINE_OVERHEAD_BYTES)
        + (lease == Command.NO_LEASE ? 0 : ATTACHMENT_OVERHEAD_BYTES)
        + (long) key.size()
        + ofValue(valueBytes);
  }

  /**
   * Returns the memory that the command adds if it replaces nothing: a bound that needs no state.
   */
  public static long mostAdded(Command command) {
    return added(command, null, Integer.MAX_VALUE);
  }

  /**
   * Returns the memory that the command would add to the current keys; for a transaction, the
   * larger result of its branches. The result is at most 0 if the command only frees memory, or
   * replaces values with values of at most the same size.
   *
   * @param keys null if the command is taken to replace nothing
   * @param threshold the size from which values lie on disk, to count only the heap; {@link
   *     Integer#MAX_VALUE} to count all
   */
  public static long added(Command command, @Nullable KeySpace keys, int threshold) {
    return switch (command) {
      case Command.Change change -> added(change, keys, threshold);
      case Command.Batch batch -> added(batch.changes(), keys, threshold);
      case Command.Txn txn ->
          Math.max(added(txn.then(), keys, threshold), added(txn.otherwise(), keys, threshold));
      case Command.OrderedTxn txn -> added(txn.branches(), keys, threshold);
      case Command.Wrapper wrapper -> added(wrapper.command(), keys, threshold);
      case Command.GrantLease _ -> LEASE_BYTES;
      case Command.SetDeadline _, Command.DeleteRange _, Command.RevokeLease _ -> 0;
      case Command.ChangeAccess _, Command.Internal _, Command.Maintenance _ -> 0;
    };
  }

  private static long added(List<Command.Change> changes, @Nullable KeySpace keys, int threshold) {
    Set<Key> later = keys == null ? null : new HashSet<>(); // the last change of a key wins
    long sum = 0;
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (later == null || later.add(changes.get(i).key())) {
        sum += added(changes.get(i), keys, threshold);
      }
    }
    return sum;
  }

  private static long added(Command.Change change, @Nullable KeySpace keys, int threshold) {
    boolean isHeapPart = threshold < Integer.MAX_VALUE;
    long sum = 0;
    if (change instanceof Command.Put put) {
      sum += of(put.key(), put.value().size(), put.deadlineMillis(), put.lease());
      sum -= isHeapPart ? saved(put, threshold) : 0;
    }
    VersionedValue newest = keys == null ? null : keys.newest(change.key());
    if (newest != null && !newest.isTombstone()) {
      sum -= of(change.key(), newest) - (isHeapPart ? saved(change.key(), newest, threshold) : 0);
    }
    return sum;
  }

  private static long added(TxnTree branches, @Nullable KeySpace keys, int threshold) {
    return Math.max(
        sum(branches.then(), keys, threshold), sum(branches.otherwise(), keys, threshold));
  }

  /** Sums up the steps. What a deletion of a range frees is not known before, and counts as 0. */
  private static long sum(List<TxnTree.Step> steps, @Nullable KeySpace keys, int threshold) {
    long sum = 0;
    for (TxnTree.Step step : steps) {
      sum +=
          switch (step) {
            case TxnTree.Step.Nested(TxnTree branches) -> added(branches, keys, threshold);
            case TxnTree.Write.Put(Command.Put put) -> added(put, keys, threshold);
            case TxnTree.Write.Rewrite rewrite -> added(rewrite, keys, threshold);
            case TxnTree.Write.Delete(KeyRange range) -> {
              Key sole = range.soleKey();
              yield sole == null
                  ? 0
                  : added(new Command.Delete(sole, Precondition.NONE), keys, threshold);
            }
          };
    }
    return sum;
  }

  /** Counts a deadline and a lease, because the key may keep them or get them. */
  private static long added(TxnTree.Write.Rewrite rewrite, @Nullable KeySpace keys, int threshold) {
    long sum = DEADLINE_OVERHEAD_BYTES + ATTACHMENT_OVERHEAD_BYTES;
    Value value = rewrite.value();
    if (value != null) {
      Command.Put put =
          new Command.Put(rewrite.key(), value, Command.NO_DEADLINE, Precondition.NONE);
      sum += added(put, keys, threshold);
    }
    return sum;
  }
}
