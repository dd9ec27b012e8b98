package io.raftkv.domain.snapshot;

import io.raftkv.domain.DomainOnly;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.ChangeHistory;
import io.raftkv.domain.mvcc.DeadlineIndex;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.HistoryLoader;
import io.raftkv.domain.mvcc.KeyLoader;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.StateMachine;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a state from a snapshot, unseen until {@link StateMachine#install}. Not thread-safe. */
public final class StateLoader implements StateSink {
  @DomainOnly public final KeySpace keySpace;
  @DomainOnly public final DeadlineIndex deadlines = new DeadlineIndex();
  private final StateCheck check;
  @DomainOnly public final StateHash hash;
  @DomainOnly public final AuthState authState;
  @DomainOnly public final ClientTable clientTable;
  @DomainOnly public final LeaseTable leases;
  @DomainOnly public final ShardOwnership ownership;
  private final KeyLoader keys;
  private final HistoryLoader history;
  private final ValueStore values;
  private long bytes;
  private long savedBytes;
  private @Nullable StandbyState standby;
  private IntConsumer onKey = _ -> {};

  @DomainOnly
  public StateLoader(Supplier<Retention> retention, RequestLimits limits, ValueStore values) {
    this.values = values;
    keySpace = new KeySpace(retention);
    keys = new KeyLoader(keySpace);
    history = new HistoryLoader(keySpace, retention, values);
    check = new StateCheck(limits);
    hash = check.hash;
    authState = check.authState;
    clientTable = check.clientTable;
    leases = check.leases;
    ownership = check.ownership;
  }

  /** Sets the listener that gets the size of each key with its value, before the key is added. */
  public void onKey(IntConsumer listener) {
    onKey = listener;
  }

  @Override
  public void add(Lease lease) {
    check.add(lease);
  }

  @Override
  public void compactedTo(long revision) {
    check.compactedTo(revision);
  }

  @DomainOnly
  public long compacted() {
    return check.compacted();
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
    onKey.accept(key.size() + value.size());
    values.awaitRoom();
    load(
        key,
        VersionedValue.of(
            values.keep(value), version, createRevision, modRevision, deadlineMillis, lease, null));
    values.writeKept();
  }

  @Override
  public void add(Key key, VersionedValue.Stored stored) {
    if (stored.value().size() < values.thresholdBytes()) {
      StateSink.super.add(key, stored);
    } else {
      onKey.accept(key.size());
      load(key, stored);
    }
  }

  private void load(Key key, VersionedValue versioned) {
    check.check(key, versioned);
    keys.add(key, versioned);
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
    bytes += MemoryEstimate.of(key, versioned);
    savedBytes += MemoryEstimate.saved(key, versioned);
  }

  @Override
  public void add(AuthEntry entry) {
    check.add(entry);
  }

  @Override
  public void add(ClientSession client) {
    check.add(client);
  }

  @Override
  public void add(ShardEntry entry) {
    check.add(entry);
  }

  @Override
  public void add(HistoryEntry entry) {
    if (values.keepsHistory()) {
      keys.flush();
      history.add(entry);
    }
  }

  @Override
  public void setStandby(StandbyState state) {
    standby = state;
  }

  @DomainOnly
  public @Nullable StandbyState standby() {
    return standby;
  }

  /** Completes the key space at this revision, and returns its history. */
  @DomainOnly
  public ChangeHistory finish(long revision) {
    keys.flush();
    return history.finish(revision, compacted());
  }

  /** Returns the {@link MemoryEstimate} of the keys. */
  @DomainOnly
  public long bytes() {
    return bytes;
  }

  /**
   * Returns the part of {@link #bytes} that the heap is spared by packed keys and values on disk.
   */
  @DomainOnly
  public long savedBytes() {
    return savedBytes;
  }

  @Override
  public long keys() {
    return check.keys();
  }

  @Override
  public StateDigest hash() {
    return check.hash();
  }
}
