package io.raftkv.application.shard.routing;

import io.raftkv.application.api.kv.PageQuery;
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
 * The keys of a request that lie in one shard, or in the first group.
 *
 * @param shard null if the first group has the keys
 * @param ranges ascending and disjoint
 */
public record ShardSpan(@Nullable Shard shard, List<KeyRange> ranges) {
  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  /** Splits the ranges by the shards to which their keys belong, in the order of the keys. */
  public static List<ShardSpan> of(List<KeyRange> ranges, ShardMap map) {
    if (map.live().isEmpty()) {
      return List.of(new ShardSpan(null, ranges));
    }
    List<ShardSpan> spans = new ArrayList<>();
    for (KeyRange range : ranges) {
      Key sole = range.soleKey();
      if (sole != null) {
        spans.add(new ShardSpan(map.shardOf(sole), List.of(range)));
        continue;
      }
      KeyRanges rest = KeyRanges.of(List.of(range));
      for (Shard shard : map.touching(range)) {
        spans.add(new ShardSpan(shard, List.of(shard.range().and(range))));
        rest = rest.without(shard.range());
      }
      rest.parts().forEach(left -> spans.add(new ShardSpan(null, List.of(left))));
    }
    if (spans.stream().allMatch(span -> span.shard == null)) {
      return List.of(new ShardSpan(null, ranges));
    }
    spans.sort(Comparator.comparing(span -> span.ranges.getFirst().from(), FIRST_TO_LAST));
    return joined(spans);
  }

  /** Joins the neighbours of one group, so that a thousand keys of a shard cost one read. */
  private static List<ShardSpan> joined(List<ShardSpan> spans) {
    List<ShardSpan> joined = new ArrayList<>();
    for (ShardSpan span : spans) {
      if (joined.isEmpty() || joined.getLast().group() != span.group()) {
        joined.add(new ShardSpan(span.shard, new ArrayList<>()));
      }
      joined.getLast().ranges.addAll(span.ranges);
    }
    return joined;
  }

  /** Works as {@link #of}, with all ranges of one shard, or of none, in one span. */
  public static List<ShardSpan> byShard(List<KeyRange> ranges, ShardMap map) {
    Map<Long, ShardSpan> spans = new LinkedHashMap<>();
    for (ShardSpan span : of(ranges, map)) {
      spans.merge(span.group(), span, ShardSpan::with);
    }
    return List.copyOf(spans.values());
  }

  /** Returns the id of the shard; 0 for the first group. */
  public long group() {
    return shard == null ? 0 : shard.id();
  }

  private ShardSpan with(ShardSpan more) {
    return new ShardSpan(shard, Stream.concat(ranges.stream(), more.ranges.stream()).toList());
  }

  /** Estimates the keys in a range. A shard without a replica here counts as having many. */
  public static long estimateKeys(KeyRange range, LocalReplicas groups) {
    long keys = 0;
    for (ShardSpan span : of(List.of(range), groups.map())) {
      Group group = groups.of(span.group());
      keys +=
          group == null
              ? PageQuery.FEW_KEYS + 1
              : group.stateMachine().counter().estimate(span.ranges.getFirst());
    }
    return keys;
  }
}
