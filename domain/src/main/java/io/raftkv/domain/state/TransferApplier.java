package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.ChangeHistory;
import io.raftkv.domain.mvcc.KeySpace;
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
  private final LiveKeyIndexes living;
  private final ShardOwnership territory;
  private final ChangeListener listener;

  TransferApplier(
      KeySpace keySpace,
      ChangeHistory history,
      LiveKeyIndexes living,
      ShardOwnership territory,
      ChangeListener listener) {
    this.territory = territory;
    this.keySpace = keySpace;
    this.history = history;
    this.living = living;
    this.listener = listener;
  }

  /** Takes a key as it is in the other group, or deletes it. */
  void adopt(TransferredKey arrival, long revision) {
    Key key = arrival.key();
    TransferredKey.Content content = arrival.content();
    discard(key, revision);
    if (content == null) {
      return;
    }
    VersionedValue next =
        VersionedValue.of(
            content.value(),
            content.version(),
            content.createRevision(),
            content.modRevision(),
            content.deadlineMillis(),
            content.lease(),
            null);
    if (content.lease() == Command.NO_LEASE || living.leases().get(content.lease()) != null) {
      add(key, next);
    } else if (territory.keepsLapsed()) {
      add(key, lapsed(next, revision));
    }
  }

  /** Handles the end of the lease of a key that exists. */
  void endLease(Key key, long revision) {
    if (territory.keepsLapsed()) {
      VersionedValue current = Objects.requireNonNull(keySpace.newest(key));
      living.remove(key, current);
      add(key, lapsed(current, revision));
    } else {
      discard(key, revision);
    }
  }

  /** Returns the version that waits for its removal by the group that serves the key next. */
  private static VersionedValue lapsed(VersionedValue leased, long revision) {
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
    living.add(key, next);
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
      adopt(new TransferredKey(key, current.content().with(Value.wrap(whole.array()))), revision);
    }
  }

  /** Deletes the key if it exists. */
  void discard(Key key, long revision) {
    @Nullable VersionedValue current = keySpace.newest(key);
    if (current != null && !current.isTombstone()) {
      living.remove(key, current);
      history.countMoved(current);
      boolean isSeen = current.modRevision() < revision; // by those who read the past
      replace(key, VersionedValue.tombstone(revision, isSeen ? current : null));
    }
  }

  private void replace(Key key, VersionedValue next) {
    keySpace.spoilImages(key, next); // since no revision tells the two versions apart
    keySpace.add(key, next);
    listener.changed(key, next);
  }
}
