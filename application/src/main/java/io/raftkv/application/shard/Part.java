package io.raftkv.application.shard;

import io.raftkv.application.group.Group;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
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
record Part(@Nullable Shard shard, List<KeyRange> ranges) {
  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  /** Splits the ranges by the shards to which their keys belong, in the order of the keys. */
  static List<Part> of(List<KeyRange> ranges, List<Shard> shards) {
    if (shards.isEmpty()) {
      return List.of(new Part(null, ranges));
    }
    List<Part> parts = new ArrayList<>();
    for (KeyRange range : ranges) {
      KeyRanges rest = KeyRanges.of(List.of(range));
      for (Shard shard : shards) {
        KeyRange shared = shard.range().and(range);
        if (!shared.isEmpty()) {
          parts.add(new Part(shard, List.of(shared)));
          rest = rest.without(shard.range());
        }
      }
      rest.parts().forEach(left -> parts.add(new Part(null, List.of(left))));
    }
    if (parts.stream().allMatch(part -> part.shard == null)) {
      return List.of(new Part(null, ranges));
    }
    parts.sort(Comparator.comparing(part -> part.ranges.getFirst().from(), FIRST_TO_LAST));
    return parts;
  }

  /** Works as {@link #of}, with all ranges of one shard, or of none, in one part. */
  static List<Part> byShard(List<KeyRange> ranges, List<Shard> shards) {
    Map<Long, Part> parts = new LinkedHashMap<>();
    for (Part part : of(ranges, shards)) {
      parts.merge(part.shard == null ? 0 : part.shard.id(), part, Part::with);
    }
    return List.copyOf(parts.values());
  }

  private Part with(Part more) {
    return new Part(shard, Stream.concat(ranges.stream(), more.ranges.stream()).toList());
  }

  /** Returns the shards that have keys, or get them. */
  static List<Shard> live(ShardGroups groups) {
    List<Shard> all = groups.first().stateMachine().territory().shards();
    return all.isEmpty() ? all : all.stream().filter(Shard::isLive).toList();
  }

  /** Returns the shard of the key; null if it belongs to none. */
  static @Nullable Shard shardOf(Key key, List<Shard> shards) {
    for (Shard shard : shards) {
      if (shard.range().contains(key)) {
        return shard;
      }
    }
    return null;
  }

  /** Returns the shard with the id; null if there is none. */
  static @Nullable Shard find(long id, ShardGroups groups) {
    for (Shard shard : groups.first().stateMachine().territory().shards()) {
      if (shard.id() == id) {
        return shard;
      }
    }
    return null;
  }

  /** Returns the places that may serve these keys now; null if they belong to several by now. */
  @Nullable List<Place> places(ShardGroups groups) {
    List<Part> now = byShard(ranges, live(groups));
    return now.size() == 1 ? places(now.getFirst().shard, groups) : null;
  }

  /**
   * Returns the places that may serve the keys of the shard, the most likely one first. While the
   * keys move, that can change at any moment.
   */
  static List<Place> places(@Nullable Shard shard, ShardGroups groups) {
    Place first = LocalPlace.first(groups);
    if (shard == null) {
      return List.of(first);
    }
    return switch (shard.stage()) {
      case FILLING -> List.of(first, own(shard, groups));
      case SERVING -> List.of(own(shard, groups));
      case RETURNING -> List.of(own(shard, groups), first);
      case ENDED -> List.of(first);
    };
  }

  /** Returns the shard's own group. Other nodes are asked while that of this one is not ready. */
  static Place own(Shard shard, ShardGroups groups) {
    Group group = groups.of(shard.id());
    return group != null && isReady(group)
        ? new LocalPlace(groups, shard.id(), group)
        : new DistantPlace(groups.distant(), shard);
  }

  /** Returns whether this node knows by now that the group began without keys, and serves it. */
  static boolean isReady(Group group) {
    return group.store().isOpen() && !group.stateMachine().territory().isUndivided();
  }
}
