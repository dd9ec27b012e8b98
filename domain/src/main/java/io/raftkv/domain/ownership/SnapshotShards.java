package io.raftkv.domain.ownership;

import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The shard map in a snapshot, and the ranges that the snapshot's group owns. A backup holds all
 * keys, whatever shards its shard map names.
 *
 * @param ownedRanges the ranges of which the snapshot has the current keys
 */
public record SnapshotShards(KeyRanges ownedRanges, ShardMap map) {
  /** The epoch in which the shards of a restored store count as filled. */
  private static final long EPOCH = 1;

  /** Returns the layout that these entries of a snapshot describe. */
  public static SnapshotShards of(List<ShardEntry> entries) {
    ShardOwnership ownership = new ShardOwnership(new StateHash());
    entries.forEach(ownership::load);
    return new SnapshotShards(ownership.ownedRanges(), ownership.map());
  }

  /** Returns the entry of a restored group that serves these keys. */
  public static ShardEntry ownedRangesEntry(KeyRanges keys) {
    return new ShardEntry.OwnedRanges(keys, EPOCH);
  }

  /**
   * Returns the shard map without any transfer: all shards with keys serve, and the others are
   * gone.
   *
   * @param replicas returns the nodes of a shard
   */
  public List<ShardEntry> mapWithoutTransfers(Function<Shard, Map<String, String>> replicas) {
    List<ShardEntry> entries = new ArrayList<>();
    if (!map.live().isEmpty()) {
      entries.add(new ShardEntry.LastId(map.all().getLast().id()));
    }
    for (Shard shard : map.all()) {
      if (shard.isLive()) {
        entries.add(
            new Shard(
                shard.id(),
                shard.range(),
                Shard.Stage.SERVING,
                EPOCH,
                shard.sinceMillis(),
                replicas.apply(shard),
                0,
                shard.automatic()));
      }
    }
    entries.addAll(map.noSplitRanges());
    return entries;
  }

  /** Returns the keys that belong to no shard. */
  public KeyRanges outsideShards() {
    KeyRanges rest = KeyRanges.ALL;
    for (Shard shard : map.live()) {
      rest = rest.without(shard.range());
    }
    return rest;
  }
}
