package io.raftkv.application.admission;

import io.raftkv.application.api.Caller;
import io.raftkv.application.namespace.Namespace;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shards of a caller's keys, and so whose revisions it sees: each shard counts its own.
 * Immutable.
 */
public record CallerShards(Caller caller, ShardMap map) {
  /** Stands for the first group. */
  public static final long FIRST = 0;

  /** Stands for keys that are in several groups. */
  public static final long SEVERAL = -1;

  /** Returns whether an operator has set the shard apart from the rest of the store. */
  public static boolean isSetApart(Shard shard, ShardMap map) {
    return !shard.automatic()
        || map.noSplitRanges().stream()
            .anyMatch(noSplit -> !noSplit.range().and(shard.range()).isEmpty());
  }

  /** Returns whether the caller has a root, and is no admin. */
  public boolean isTenant() {
    return caller.root() != null && caller.rights().role() != Role.ADMIN;
  }

  /** Returns the shard that consists of the caller's root, if the caller may read all of it. */
  public @Nullable Shard ownShard() {
    Key root = caller.root();
    if (root == null) {
      return null;
    }
    Shard shard = map.shardOf(root);
    return shard != null
            && shard.stage() == Shard.Stage.SERVING
            && isSetApart(shard, map)
            && KeyRanges.of(List.of(KeyRange.prefix(root.toByteArray())))
                .parts()
                .contains(shard.range())
            && caller.rights().readable().covers(shard.range())
        ? shard
        : null;
  }

  /** Returns whether the caller has a shard of its own, and may change all of it. */
  public boolean mayCompact() {
    Shard shard = ownShard();
    return shard != null && caller.rights().writable().covers(shard.range());
  }

  /** Returns the group that has all keys which the caller may read; otherwise {@link #FIRST}. */
  public long owningGroup() {
    List<KeyRange> readable = caller.rights().readable().parts();
    Shard shard = readable.isEmpty() ? null : shardAtStart(readable.getFirst());
    return shard != null && KeyRanges.of(List.of(shard.range())).covers(readable.getLast())
        ? shard.id()
        : FIRST;
  }

  /** Returns the group of a range of the caller's keys, or {@link #SEVERAL}. */
  public long groupOf(KeyRange seen) {
    if (map.live().isEmpty() || seen.isEmpty()) {
      return FIRST;
    }
    KeyRange range = Namespace.of(caller.root()).toStore(seen);
    Shard shard = shardAtStart(range);
    if (shard == null) {
      return range.soleKey() != null || map.touching(range).isEmpty() ? FIRST : SEVERAL;
    }
    return KeyRanges.of(List.of(shard.range())).covers(range) ? shard.id() : SEVERAL;
  }

  private @Nullable Shard shardAtStart(KeyRange range) {
    return map.shardOf(range.from() == null ? Key.wrap(new byte[1]) : range.from());
  }
}
