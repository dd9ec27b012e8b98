package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.SnapshotShards;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import java.util.Collections;
import java.util.List;

/** All parts of a snapshot's state except its keys. {@link StateSource} describes the parts. */
public record StateMetadata(
    AppliedState view,
    long compacted,
    List<ShardEntry> shards,
    List<Lease> leases,
    List<AuthEntry> authEntries,
    List<ClientSession> clients) {
  public StateMetadata {
    shards = List.copyOf(shards);
    leases = List.copyOf(leases);
    authEntries = List.copyOf(authEntries);
    clients = Collections.unmodifiableList(clients); // a copy would unpack them all at once
  }

  /** Returns the metadata for a backup of all groups, given the state of the first one. */
  public static StateMetadata forBackup(StateSource first) {
    return new StateMetadata(
        first.view(),
        first.compacted(),
        SnapshotShards.of(first.shards()).mapWithoutTransfers(Shard::replicas),
        first.leases(),
        first.authEntries(),
        first.clients());
  }

  /** Returns the same metadata with other entries about shards. */
  public StateMetadata with(List<? extends ShardEntry> entries) {
    return new StateMetadata(view, compacted, List.copyOf(entries), leases, authEntries, clients);
  }
}
