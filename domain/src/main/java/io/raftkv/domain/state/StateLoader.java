package io.raftkv.domain.state;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardEntry;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Builds a state from a snapshot, unseen until {@link StateMachine#install}. Not thread-safe. */
public final class StateLoader implements StateSink {
  final KeySpace keySpace;
  final DeadlineIndex deadlines = new DeadlineIndex();
  private final StateCheck check;
  final StateHash hash;
  final AuthState directory;
  final ClientTable requests;
  final LeaseTable leases;
  final ShardOwnership territory;
  private long bytes;
  private IntConsumer onKey = _ -> {};

  StateLoader(Supplier<Retention> retention, RequestLimits limits) {
    keySpace = new KeySpace(retention);
    check = new StateCheck(limits);
    hash = check.hash;
    directory = check.directory;
    requests = check.requests;
    leases = check.leases;
    territory = check.territory;
  }

  /** Sets who learns the bytes of each key with its value, before the key is added. */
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

  long compacted() {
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
    VersionedValue versioned =
        check.checked(key, value, version, createRevision, modRevision, deadlineMillis, lease);
    keySpace.add(key, versioned);
    deadlines.add(key, versioned);
    leases.attach(key, versioned);
    bytes += MemoryEstimate.of(key, versioned);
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

  /** Returns the {@link MemoryEstimate} of the keys. */
  long bytes() {
    return bytes;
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
