package io.raftkv.application.standby;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSink;

/** A reader of the primary's backup, which checks the state and passes on its keys. */
abstract class CheckingSink implements StateSink {
  final StateCheck check = new StateCheck();

  /** Takes the backup's next key. */
  abstract void accept(Key key, TransferredKey.Content content);

  @Override
  public void add(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    check.add(key, value, version, createRevision, modRevision, deadlineMillis, lease);
    accept(
        key,
        new TransferredKey.Content(
            value, version, createRevision, modRevision, deadlineMillis, lease));
  }

  @Override
  public void add(Lease lease) {
    check.add(lease);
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
  public void compactedTo(long revision) {
    check.compactedTo(revision);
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
