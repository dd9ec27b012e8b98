package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ingests and discards keys during a transfer, while another group serves them. Nobody reads or
 * watches them here, so this makes no revision. Apply thread only.
 */
final class TransferApplier {

  private final KeySpace keySpace;
  private final ChangeHistory history;
  private final LiveKeyIndexes indexes;
  private final ShardOwnership ownership;
  private final ValueStore values;
  private final ChangeListener listener;

  TransferApplier(
      KeySpace keySpace,
      ChangeHistory history,
      LiveKeyIndexes indexes,
      ShardOwnership ownership,
      ValueStore values,
      ChangeListener listener) {
    this.values = values;
    this.ownership = ownership;
    this.keySpace = keySpace;
    this.history = history;
    this.indexes = indexes;
    this.listener = listener;
  }

  /** Takes a key as it is in the other group, or deletes it. */
  void ingest(TransferredKey transferredKey, long revision) {
    Key key = transferredKey.key();
    TransferredKey.Content content = transferredKey.content();
    discard(key, revision);
    if (content == null) {
      return;
    }
    VersionedValue next =
        VersionedValue.of(
            values.keep(content.value()),
            content.version(),
            content.createRevision(),
            content.modRevision(),
            content.deadlineMillis(),
            content.lease(),
            null);
    if (content.lease() == Command.NO_LEASE || indexes.leases().get(content.lease()) != null) {
      add(key, next);
    } else if (ownership.keepsExpired()) {
      add(key, expiredVersion(next, revision));
    }
  }

  /** Handles the end of the lease of a key that exists. */
  void endLease(Key key, long revision) {
    if (ownership.keepsExpired()) {
      VersionedValue current = Objects.requireNonNull(keySpace.newest(key));
      indexes.remove(key, current);
      add(key, expiredVersion(current, revision));
    } else {
      discard(key, revision);
    }
  }

  /** Returns the version that waits for its removal by the group that serves the key next. */
  private static VersionedValue expiredVersion(VersionedValue leased, long revision) {
    return VersionedValue.of(
        leased.value(),
        leased.version(),
        leased.createRevision(),
        Math.max(revision, leased.modRevision()),
        VersionedValue.LEASE_ENDED_MILLIS,
        Command.NO_LEASE,
        // A revision that this group has not reached would keep all later history from being
        // dropped.
        leased.modRevision() > revision ? null : leased);
  }

  private void add(Key key, VersionedValue next) {
    indexes.add(key, next);
    replace(key, next);
  }

  /**
   * Appends to the value of a key if the value has this size. Otherwise the part is a repetition,
   * or the key has left with its lease.
   */
  void append(Key key, int size, Value part, long revision) {
    @Nullable VersionedValue current = keySpace.newest(key);
    if (current != null && !current.isTombstone() && current.value().size() == size) {
      ByteBuffer whole = ByteBuffer.allocate(size + part.size());
      current.value().writeTo(whole);
      part.writeTo(whole);
      ingest(new TransferredKey(key, current.content().with(Value.wrap(whole.array()))), revision);
    }
  }

  /** Deletes the key if it exists. */
  void discard(Key key, long revision) {
    @Nullable VersionedValue current = keySpace.newest(key);
    if (current != null && !current.isTombstone()) {
      indexes.remove(key, current);
      boolean isSeen = current.modRevision() < revision; // by those who read the past
      replace(key, VersionedValue.tombstone(revision, isSeen ? current : null));
    }
  }

  private void replace(Key key, VersionedValue next) {
    VersionedValue current = keySpace.newest(key);
    history.addMoved(key, current == null || current.isTombstone() ? null : current);
    keySpace.spoilImages(key, next); // since no revision tells the two versions apart
    keySpace.add(key, next, current);
    listener.changed(key, next);
  }
}
