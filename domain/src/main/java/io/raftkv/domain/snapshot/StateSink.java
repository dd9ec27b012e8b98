package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.standby.StandbyState;

/** A receiver of a whole state, which counts and hashes the received data. Not thread-safe. */
public interface StateSink {
  /**
   * Adds a lease. All leases must be added before the first key.
   *
   * @throws IllegalArgumentException if the lease was added before
   */
  void add(Lease lease);

  /**
   * Sets the revision of the latest {@link Command.Compact}.
   *
   * @throws IllegalArgumentException if the revision was set before, or is negative
   */
  void compactedTo(long revision);

  /**
   * Adds a key. Keys must be added in ascending order.
   *
   * @param deadlineMillis the time at which the key expires, or {@link Command#NO_DEADLINE}
   * @param lease the lease to which the key is attached, or {@link Command#NO_LEASE}
   * @throws IllegalArgumentException if the key is out of order, its lease is unknown, or a number
   *     is impossible for a key that exists
   */
  void add(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease);

  /**
   * Works as the method above, for a key whose value lies in a file. A sink may trust the version's
   * digest, and leave the value unread.
   */
  default void add(Key key, VersionedValue.Stored stored) {
    add(
        key,
        stored.value().inMemory(),
        stored.version(),
        stored.createRevision(),
        stored.modRevision(),
        stored.deadlineMillis(),
        stored.lease());
  }

  /**
   * Adds an entry of the {@link AuthState}. Users must be added before their API keys and tokens.
   *
   * @throws IllegalArgumentException if the entry contradicts the entries added before
   */
  void add(AuthEntry entry);

  /**
   * Adds the remembered requests of a client. Clients must be added in the order of their last
   * requests.
   *
   * @throws IllegalArgumentException if the client was added before
   */
  void add(ClientSession client);

  /**
   * Adds an entry about shards.
   *
   * @throws IllegalArgumentException if the entry contradicts the entries added before
   */
  void add(ShardEntry entry);

  /** Adds an entry of the history, after everything else. A sink may ignore the history. */
  default void add(HistoryEntry entry) {}

  /** Works as {@link #add(HistoryEntry)}, for a history with blocks. */
  default void add(HistoryPart part) {}

  /** Sets the role of a group that is no plain primary. A sink may ignore the role. */
  default void setStandby(StandbyState state) {}

  /** Adds a piece that waits in the role of a standby, after that role. */
  default void addStandbyPiece(ChangeRecord piece) {}

  /** Returns the number of keys added so far. */
  long keys();

  /** Returns the hash over everything added so far. */
  StateDigest hash();
}
