package io.raftkv.domain.shard;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The assignment of key ranges to shards at one moment, with the rules for its changes. Immutable.
 */
public final class ShardMap {
  /** The map of a store that has no shards. */
  public static final ShardMap EMPTY = new ShardMap(List.of(), List.of(), List.of());

  private static final Comparator<@Nullable Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  private final List<Shard> all;
  private final List<Shard> live;
  private final Map<Long, Shard> byId = new HashMap<>();
  private final List<ShardEntry.NoSplitRange> noSplitRanges;
  private final List<ShardEntry.CompletedTransfer> completedTransfers;

  public ShardMap(
      List<Shard> shards,
      List<ShardEntry.NoSplitRange> noSplitRanges,
      List<ShardEntry.CompletedTransfer> completedTransfers) {
    this.all = List.copyOf(shards);
    this.live =
        shards.stream()
            .filter(Shard::isLive)
            .sorted((one, other) -> FIRST_TO_LAST.compare(one.range().from(), other.range().from()))
            .toList();
    this.noSplitRanges = List.copyOf(noSplitRanges);
    this.completedTransfers = List.copyOf(completedTransfers);
    shards.forEach(shard -> byId.put(shard.id(), shard));
  }

  /** Returns all shards, with those that have ended, by ascending id. */
  public List<Shard> all() {
    return all;
  }

  /** Returns the shards that have keys or get them, in the order of the keys. */
  public List<Shard> live() {
    return live;
  }

  /** Returns the ranges that no split may cut. */
  public List<ShardEntry.NoSplitRange> noSplitRanges() {
    return noSplitRanges;
  }

  /** Returns the transfers that ended lately, the oldest first. */
  public List<ShardEntry.CompletedTransfer> completedTransfers() {
    return completedTransfers;
  }

  /** Returns the shard with the id; null if there is none. */
  public @Nullable Shard find(long id) {
    return byId.get(id);
  }

  /** Returns the shard of the key; null if the first group has it. */
  public @Nullable Shard shardOf(Key key) {
    int low = 0;
    int high = live.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (live.get(middle).range().reachesDownTo(key)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high >= 0 && live.get(high).range().reachesUpTo(key) ? live.get(high) : null;
  }

  /** Returns the shards that have some keys of the range, in the order of the keys. */
  public List<Shard> touching(KeyRange range) {
    return live.stream().filter(shard -> !shard.range().and(range).isEmpty()).toList();
  }

  /** Divides the range at the bounds of shards. The parts are in ascending order. */
  public List<KeyRange> divide(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>();
    KeyRanges rest = KeyRanges.of(List.of(range));
    for (Shard shard : touching(range)) {
      parts.add(shard.range().and(range));
      rest = rest.without(shard.range());
    }
    parts.addAll(rest.parts());
    parts.sort(Comparator.comparing(KeyRange::from, Comparator.nullsFirst(Key::compareTo)));
    return parts;
  }

  /** Returns a no-split range that lies partly in the range; null if there is none. */
  public ShardEntry.@Nullable NoSplitRange cutBy(KeyRange range) {
    return noSplitRanges.stream()
        .filter(noSplit -> cuts(range, noSplit.range()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the map with this no-split range, which replaces one with the same keys. */
  public ShardMap keepingTogether(ShardEntry.NoSplitRange keys) {
    List<ShardEntry.NoSplitRange> next = new ArrayList<>(allowingSplit(keys.range()).noSplitRanges);
    next.add(keys);
    return new ShardMap(all, next, completedTransfers);
  }

  /** Returns the map without the no-split range that has exactly these keys. */
  public ShardMap allowingSplit(KeyRange range) {
    List<KeyRange> normalized = KeyRanges.of(List.of(range)).parts();
    return new ShardMap(
        all,
        noSplitRanges.stream().filter(kept -> !normalized.contains(kept.range())).toList(),
        completedTransfers);
  }

  /** Returns whether one group has all keys of the range. */
  public boolean isInOneGroup(KeyRange range) {
    return live.stream().noneMatch(shard -> cuts(shard.range(), range));
  }

  private static boolean cuts(KeyRange range, KeyRange other) {
    return !range.and(other).isEmpty() && !KeyRanges.of(List.of(range)).covers(other);
  }

  /**
   * Returns the group from which a new shard would take the range; empty if it cannot. The range
   * must lie between the shards, or at one end of a shard that serves and takes no keys itself. It
   * must not cut a no-split range.
   */
  public OptionalLong sourceOf(KeyRange range) {
    if (KeyRanges.of(List.of(range)).isEmpty() || cutBy(range) != null || !isInOneGroup(range)) {
      return OptionalLong.empty();
    }
    List<Shard> touched = touching(range);
    if (touched.isEmpty()) {
      return OptionalLong.of(0);
    }
    Shard parent = touched.getFirst();
    boolean can =
        parent.stage() == Shard.Stage.SERVING
            && KeyRanges.of(List.of(parent.range())).without(range).parts().size() == 1
            && live.stream().noneMatch(other -> other.isMoving() && other.target() == parent.id());
    return can ? OptionalLong.of(parent.id()) : OptionalLong.empty();
  }

  /** Returns whether keys are on their way from the group or to it. */
  public boolean isBusy(long group) {
    return live.stream().anyMatch(shard -> shard.occupies(group));
  }

  /**
   * Returns whether the shard can give its keys to the first group, or to a neighbour. Neither
   * shard may be busy.
   */
  public boolean canMerge(long id, long into) {
    Shard shard = find(id);
    Shard other = find(into);
    return shard != null
        && shard.isLive()
        && !isBusy(id)
        && (into == 0
            || (other != null && other.isLive() && !isBusy(into) && shard.joined(other) != null));
  }

  /**
   * Returns the later splits of the same shard that lie between this split and the rest of that
   * shard, the latest first. This split can only be cancelled together with them.
   */
  public List<Shard> dependents(Shard split) {
    return all.reversed().stream().filter(other -> dependsOn(other, split)).toList();
  }

  /** Returns whether the keys of the shard may move now, since it depends on no other split. */
  public boolean mayTransferNow(Shard shard) {
    return shard.isMoving() && live.stream().noneMatch(other -> dependsOn(shard, other));
  }

  private boolean dependsOn(Shard later, Shard earlier) {
    Shard parent = find(earlier.partner());
    return parent != null
        && later.id() > earlier.id()
        && later.partner() == parent.id()
        && later.stage() == Shard.Stage.FILLING
        && earlier.stage() == Shard.Stage.FILLING
        && isBelow(later, parent) == isBelow(earlier, parent);
  }

  private static boolean isBelow(Shard one, Shard other) {
    return FIRST_TO_LAST.compare(one.range().from(), other.range().from()) < 0;
  }

  /** Returns the memory that the shard may use; 0 if it has no quota of its own. */
  public long quotaOf(Shard shard) {
    for (ShardEntry.NoSplitRange noSplit : noSplitRanges()) {
      if (noSplit.range().equals(shard.range())) {
        return noSplit.quotaBytes();
      }
    }
    return 0;
  }
}
