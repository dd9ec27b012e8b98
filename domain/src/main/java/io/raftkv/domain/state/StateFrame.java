package io.raftkv.domain.state;

import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import java.util.List;

/** Everything of a state but its keys. {@link StateSource} describes the parts. */
public record StateFrame(
    View view,
    long compacted,
    List<ShardEntry> shards,
    List<Lease> leases,
    List<DirectoryEntry> directory,
    List<ClientRequests> clients) {
  /** Copies the lists. */
  public StateFrame {
    shards = List.copyOf(shards);
    leases = List.copyOf(leases);
    directory = List.copyOf(directory);
    clients = List.copyOf(clients);
  }

  /** Returns the frame for a backup of all groups, given the state of the first one. */
  public static StateFrame forBackup(StateSource first) {
    return new StateFrame(
        first.view(),
        first.compacted(),
        ShardLayout.of(first.shards()).tableAtRest(Shard::replicas),
        first.leases(),
        first.directory(),
        first.clients());
  }

  /** Returns the same frame with other entries about shards. */
  public StateFrame with(List<? extends ShardEntry> entries) {
    return new StateFrame(view, compacted, List.copyOf(entries), leases, directory, clients);
  }
}
