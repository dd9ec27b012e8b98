package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a request that belong together: those of one shard, or those of none.
 *
 * @param shard null if the first group has the keys
 * @param ranges ascending and disjoint
 */
record ShardSpan(@Nullable Shard shard, List<KeyRange> ranges) {
  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  /** Splits the ranges by the shards to which their keys belong, in the order of the keys. */
  static List<ShardSpan> of(List<KeyRange> ranges, ShardMap map) {
    if (map.live().isEmpty()) {
      return List.of(new ShardSpan(null, ranges));
    }
    List<ShardSpan> parts = new ArrayList<>();
    for (KeyRange range : ranges) {
      Key sole = range.soleKey();
      if (sole != null) {
        parts.add(new ShardSpan(map.shardOf(sole), List.of(range)));
        continue;
      }
      KeyRanges rest = KeyRanges.of(List.of(range));
      for (Shard shard : map.touching(range)) {
        parts.add(new ShardSpan(shard, List.of(shard.range().and(range))));
        rest = rest.without(shard.range());
      }
      rest.parts().forEach(left -> parts.add(new ShardSpan(null, List.of(left))));
    }
    if (parts.stream().allMatch(part -> part.shard == null)) {
      return List.of(new ShardSpan(null, ranges));
    }
    parts.sort(Comparator.comparing(part -> part.ranges.getFirst().from(), FIRST_TO_LAST));
    return parts;
  }

  /** Works as {@link #of}, with all ranges of one shard, or of none, in one part. */
  static List<ShardSpan> byShard(List<KeyRange> ranges, ShardMap map) {
    Map<Long, ShardSpan> parts = new LinkedHashMap<>();
    for (ShardSpan part : of(ranges, map)) {
      parts.merge(part.group(), part, ShardSpan::with);
    }
    return List.copyOf(parts.values());
  }

  /** Returns the id of the shard; 0 for the first group. */
  long group() {
    return shard == null ? 0 : shard.id();
  }

  private ShardSpan with(ShardSpan more) {
    return new ShardSpan(shard, Stream.concat(ranges.stream(), more.ranges.stream()).toList());
  }

  /** Returns the shards that have keys, or get them. */
  static List<Shard> live(LocalReplicas groups) {
    return groups.map().live();
  }

  /**
   * Returns the places that may serve the keys of the shard, the most likely one first. While the
   * keys move, that can change at any moment.
   */
  static List<ShardHandle> places(@Nullable Shard shard, LocalReplicas groups) {
    if (shard == null) {
      return List.of(LocalShard.first(groups));
    }
    Stream<Long> ids =
        shard.isMoving() ? Stream.of(shard.source(), shard.target()) : Stream.of(shard.target());
    return ids.map(id -> place(id, groups)).toList();
  }

  /** Returns the group with the id. No node will answer for a shard that does not exist. */
  static ShardHandle place(long id, LocalReplicas groups) {
    if (id == 0) {
      return LocalShard.first(groups);
    }
    Shard shard = groups.map().find(id);
    return own(
        shard != null ? shard : new Shard(id, KeyRange.ALL, Shard.Stage.ENDED, 0, 0, Map.of()),
        groups);
  }

  /**
   * Returns the shard's own group. Other nodes are asked while the replica of this one is not
   * ready, or is about to leave.
   */
  static ShardHandle own(Shard shard, LocalReplicas groups) {
    Group group = groups.of(shard.id());
    return group != null
            && isReady(group)
            && group.readGate().hasCaughtUp()
            && shard.replicas().containsKey(groups.distant().nodeId())
        ? new LocalShard(groups, shard.id(), group)
        : new RemoteShard(groups.distant(), shard);
  }

  /** Returns whether this node's replica is a working member of the group. */
  static boolean takesPart(Group group) {
    Refusal obstacle = group.replication().log().obstacle();
    return group.store().isOpen()
        && (obstacle == null || obstacle == Refusal.NO_LEADER || obstacle == Refusal.DISK_FULL);
  }

  /** Returns whether the replica also knows by now that the group began without keys. */
  static boolean isReady(Group group) {
    return takesPart(group) && !group.stateMachine().territory().isUndivided();
  }
}
