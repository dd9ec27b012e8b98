package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Authors;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.KeyTotals;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the state in a snapshot, but keeps no keys. So a state of any size can be checked in
 * little memory. A subclass may use the checked parts. Not thread-safe.
 */
public class StateCheck implements StateSink {
  public final StateHash hash = new StateHash();
  public final AuthState authState = new AuthState(hash);
  public final ClientTable clientTable;
  public final LeaseTable leases = new LeaseTable();
  public final ShardOwnership ownership = new ShardOwnership(hash);
  private long keys;
  private long compacted = Command.Compact.NEVER;
  private @Nullable Key last;

  public StateCheck() {
    this(RequestLimits.STANDARD);
  }

  StateCheck(RequestLimits limits) {
    clientTable = new ClientTable(limits, hash);
  }

  @Override
  public void add(Lease lease) {
    if (keys > 0 || leases.get(lease.id()) != null) {
      throw new IllegalArgumentException("a lease was added twice, or behind the keys");
    }
    addAtAnyTime(lease);
  }

  /** Adds a new lease, even after keys. The hash does not depend on the order. */
  void addAtAnyTime(Lease lease) {
    hash.add(leases.add(lease));
  }

  @Override
  public void compactedTo(long revision) {
    if (compacted != Command.Compact.NEVER || revision < 0) {
      throw new IllegalArgumentException("an impossible compaction");
    }
    hash.replaceFloor(compacted, revision);
    compacted = revision;
  }

  public long compacted() {
    return compacted;
  }

  @Override
  public void add(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    var _ =
        check(
            key,
            VersionedValue.of(
                value, version, createRevision, modRevision, deadlineMillis, lease, null));
  }

  @Override
  public void add(Key key, VersionedValue.Stored stored) {
    var _ = check(key, stored);
  }

  @Override
  public void add(AuthEntry entry) {
    authState.load(entry);
  }

  @Override
  public void add(ClientSession client) {
    clientTable.load(client);
  }

  @Override
  public void add(ShardEntry entry) {
    ownership.load(entry);
  }

  /** Returns the authors of the history, as far as their users have been added. */
  protected final Authors authors() {
    return new Authors(authState);
  }

  /** Returns the shard map that has been added so far. */
  public ShardMap shardMap() {
    return ownership.map();
  }

  /** Returns the users and API keys that have been added so far. */
  public AuthState authState() {
    return authState;
  }

  /** Sets the version's part of the state hash from its value, and adds nothing to the state. */
  public void setDigest(Key key, VersionedValue.Stored stored) {
    hash.setDigest(key, stored);
  }

  /** Checks, hashes and counts the key. */
  KeyTotals check(Key key, VersionedValue versioned) {
    if (last != null && last.compareTo(key) >= 0) {
      throw new IllegalArgumentException("keys out of order");
    }
    if (versioned.version() < 1
        || versioned.createRevision() < 1
        || versioned.modRevision() < versioned.createRevision()
        || versioned.deadlineMillis() < 0) {
      throw new IllegalArgumentException("impossible version, revision or deadline");
    }
    if (versioned.lease() != Command.NO_LEASE && leases.get(versioned.lease()) == null) {
      throw new IllegalArgumentException("a key with an unknown lease");
    }
    KeyTotals totals = hash.totalsOf(key, versioned);
    hash.add(totals);
    keys++;
    last = key;
    accept(key, versioned);
    return totals;
  }

  /** Receives each key after it was checked and counted. */
  protected void accept(Key key, VersionedValue versioned) {}

  @Override
  public long keys() {
    return keys;
  }

  @Override
  public StateDigest hash() {
    return hash.current();
  }
}
