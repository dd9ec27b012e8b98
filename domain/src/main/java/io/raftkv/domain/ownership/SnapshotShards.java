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
 * @param held the ranges of which the snapshot has the current keys
 */
public record SnapshotShards(KeyRanges held, ShardMap map) {
  /** The epoch in which the shards of a restored store count as filled. */
  private static final long ATTEMPT = 1;

  /** Returns the layout that these entries of a snapshot describe. */
  public static SnapshotShards of(List<ShardEntry> entries) {
    ShardOwnership territory = new ShardOwnership(new StateHash());
    entries.forEach(territory::load);
    return new SnapshotShards(territory.held(), territory.map());
  }

  /** Returns the entry of a restored group that serves these keys. */
  public static ShardEntry holding(KeyRanges keys) {
    return new ShardEntry.OwnedRanges(keys, ATTEMPT);
  }

  /**
   * Returns the shard map without any transfer: all shards with keys serve, and the others are
   * gone.
   *
   * @param replicas returns the nodes of a shard
   */
  public List<ShardEntry> tableAtRest(Function<Shard, Map<String, String>> replicas) {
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
                ATTEMPT,
                shard.sinceMillis(),
                replicas.apply(shard),
                0,
                shard.automatic()));
      }
    }
    entries.addAll(map.together());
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
