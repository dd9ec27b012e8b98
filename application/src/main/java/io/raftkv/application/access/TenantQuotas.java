package io.raftkv.application.access;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.StateMachine;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of users with a root prefix, and looks up the owners of leases.
 * Thread-safe.
 *
 * <p>The quota of a root is that of the shard in which it lies. The shard's group counts the keys
 * and the remembered requests. This class counts what lies outside of that group: leases and API
 * keys in the first group, and the watches and waiters for locks at this node.
 */
public final class TenantQuotas {
  /** The memory for the objects of a watch, or of a request that waits for a lock. */
  private static final int WATCH_BYTES = 512;

  /** The memory for the objects of an API key, with its name and its rights. */
  private static final int API_KEY_BYTES = 512;

  /** The memory for the watches of all roots. It leaves some of a node's watches to other users. */
  private static final long ALL_WATCHES_BYTES = 40L << 20;

  private final StateMachine first;
  private final ToLongFunction<Shard> shardBytes;

  // Guarded by this.
  private final NavigableMap<Key, Long> grants = new TreeMap<>(); // those that are under way
  private final NavigableMap<Key, Long> watches = new TreeMap<>();
  private final NavigableMap<Key, Long> apiKeys = new TreeMap<>();
  private long watchBytes;
  private long apiKeysRevision; // the auth revision by which they were counted

  /**
   * Creates the quotas of a node.
   *
   * @param first the state of the first group
   * @param shardBytes returns the memory that the group of a shard uses, wherever it is
   */
  public TenantQuotas(StateMachine first, ToLongFunction<Shard> shardBytes) {
    this.first = first;
    this.shardBytes = shardBytes;
  }

  /** Returns the lease as this node knows it now; null if there is none. */
  @Nullable Lease lease(long id) {
    return first.leases().get(id);
  }

  /** Returns the memory that the roots in the range take outside of the group with their keys. */
  public synchronized long bytesOutside(KeyRange range) {
    return first.leases().bytesOfRoots(range)
        + sum(grants, range)
        + sum(watches, range)
        + sum(apiKeys(), range);
  }

  private static long sum(NavigableMap<Key, Long> bytes, KeyRange range) {
    return range.within(bytes).values().stream().mapToLong(Long::longValue).sum();
  }

  private static void add(NavigableMap<Key, Long> bytes, Key root, long more) {
    bytes.merge(root, more, (before, _) -> before + more == 0 ? null : before + more);
  }

  private NavigableMap<Key, Long> apiKeys() {
    AuthState authState = first.authState();
    long revision = authState.revision();
    if (revision != apiKeysRevision) {
      apiKeysRevision = revision;
      apiKeys.clear();
      for (ApiKey key : authState.keys()) {
        Key root = authState.rootOf(key.userId());
        if (root != null) {
          add(apiKeys, root, bytesOf(key));
        }
      }
    }
    return apiKeys;
  }

  private static long bytesOf(ApiKey key) {
    return API_KEY_BYTES + (long) key.scope().bytes();
  }

  /**
   * Returns whether the root's quota has room.
   *
   * @param kind the memory of the same kind, if that may take a quarter of the quota even when keys
   *     have filled it; otherwise null
   */
  private boolean hasRoom(Key root, long bytes, @Nullable NavigableMap<Key, Long> kind) {
    ShardMap map = first.ownership().map();
    Shard shard = map.shardOf(root);
    long quota = shard == null ? 0 : map.quotaOf(shard);
    return shard == null
        || quota == 0
        || (kind != null && sum(kind, shard.range()) + bytes <= quota / 4)
        || shardBytes.applyAsLong(shard) + bytesOutside(shard.range()) + bytes <= quota;
  }

  /** Counts a lease until {@link #endGrant}. Returns false if the quota has no room for it. */
  synchronized boolean beginGrant(Key root) {
    boolean fits = hasRoom(root, MemoryEstimate.LEASE_BYTES, null);
    if (fits) {
      add(grants, root, MemoryEstimate.LEASE_BYTES);
    }
    return fits;
  }

  synchronized void endGrant(Key root) {
    add(grants, root, -MemoryEstimate.LEASE_BYTES);
  }

  /** Returns whether the API key fits. A root that is full must still be able to replace one. */
  public synchronized boolean hasRoomFor(Key root, ApiKey key) {
    return hasRoom(root, bytesOf(key), apiKeys());
  }

  /**
   * Counts a watch or a waiter until {@link #endWatch}, or returns why it has no room. A root gets
   * no more than it leaves to the other roots.
   *
   * @param heldBytes the size of the keys and the value that it holds
   */
  synchronized @Nullable Refusal beginWatch(Key root, long heldBytes) {
    long bytes = WATCH_BYTES + heldBytes;
    if (!hasRoom(root, bytes, watches)) {
      return Refusal.OVER_QUOTA;
    }
    if (watches.getOrDefault(root, 0L) + bytes > ALL_WATCHES_BYTES - watchBytes) {
      return Refusal.OVERLOADED;
    }
    add(watches, root, bytes);
    watchBytes += bytes;
    return null;
  }

  synchronized void endWatch(Key root, long heldBytes) {
    long bytes = WATCH_BYTES + heldBytes;
    add(watches, root, -bytes);
    watchBytes -= bytes;
  }
}
