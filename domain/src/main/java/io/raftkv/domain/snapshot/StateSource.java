package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The whole state at one log index, as a snapshot stores it. For one thread. */
public interface StateSource {
  AppliedState view();

  /**
   * Returns the revision of the latest {@link Command.Compact}, or {@link Command.Compact#NEVER}.
   */
  long compacted();

  /** Returns a size that no key exceeds, in bytes. */
  int longestKeyBytes();

  /**
   * Returns whether history that the state needs was dropped. Call this after each scan, and
   * discard the result of the scan if this is true. What is void stays void.
   */
  boolean isVoid();

  /** Returns the entries about shards; empty if all keys belong to this state. */
  List<ShardEntry> shards();

  /** Returns the leases, by ascending id. A key's version names the key's lease. */
  List<Lease> leases();

  /**
   * Passes the keys to the visitor, in order, until it returns false. Each key has a {@linkplain
   * VersionedValue#deadlineMillis deadline} or {@link Command#NO_DEADLINE}.
   */
  void scan(Predicate<KeyEntry> visitor);

  /**
   * Returns the entries of the {@link AuthState}, in the order in which a {@link StateSink} takes
   * them.
   */
  List<AuthEntry> authEntries();

  /** Returns the remembered requests, in the order of the clients' last requests. */
  List<ClientSession> clients();

  /** Returns the role of the group; null for a plain primary. */
  default @Nullable StandbyState standby() {
    return null;
  }
}
