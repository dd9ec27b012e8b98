package io.raftkv.domain.ownership;

import io.raftkv.domain.hash.ShardDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.shard.ShardEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The shards that may have keys of each lease, so that nobody has to query all shards about a
 * lease. The first group notes a shard before it gets its copy. The apply thread writes, any thread
 * reads.
 */
public final class LeaseShardIndex {
  private final StateHash hash;
  private final Map<Long, List<Long>> shards = new ConcurrentSkipListMap<>();

  LeaseShardIndex(StateHash hash) {
    this.hash = hash;
  }

  /** Returns the shards that may have keys of the lease. Some may have ended. */
  public List<Long> of(long lease) {
    return shards.getOrDefault(lease, List.of());
  }

  public void add(ShardEntry.LeaseShard leaseShard) {
    List<Long> before = of(leaseShard.lease());
    if (!before.contains(leaseShard.shard())) {
      shards.put(
          leaseShard.lease(),
          Stream.concat(before.stream(), Stream.of(leaseShard.shard())).toList());
      hash.add(ShardDigest.of(leaseShard));
    }
  }

  public void end(long lease) {
    of(lease)
        .forEach(shard -> hash.remove(ShardDigest.of(new ShardEntry.LeaseShard(lease, shard))));
    shards.remove(lease);
  }

  /** Returns the entries for a snapshot. */
  List<ShardEntry> entries() {
    List<ShardEntry> entries = new ArrayList<>();
    shards.forEach(
        (lease, all) -> all.forEach(shard -> entries.add(new ShardEntry.LeaseShard(lease, shard))));
    return entries;
  }
}
