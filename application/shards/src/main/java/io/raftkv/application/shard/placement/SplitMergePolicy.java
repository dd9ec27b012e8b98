package io.raftkv.application.shard.placement;

import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Decides when groups split and merge. It only computes. For one thread. */
public final class SplitMergePolicy {
  /**
   * The time for which a group must be too large. The copies that a split leaves behind are gone by
   * then.
   */
  private static final Duration LARGE_FOR = Duration.ofSeconds(10);

  private static final Duration BUSY_FOR = Duration.ofSeconds(30);

  /** The time between two splits or merges. */
  private static final Duration APART = Duration.ofSeconds(5);

  private static final int AT_ONCE = 2;

  /** Automatic splits leave some shards for operators. */
  private static final int SHARDS_MAX = Shards.SHARDS_MAX - 50;

  /**
   * Neighbours merge below a quarter of what splits them, and below these limits if nothing does.
   */
  private static final long SMALL_BYTES = 16 << 20;

  private static final long QUIET_LOAD = 100;

  private final BalancerOptions options;
  private final Debouncer<Long> large = new Debouncer<>();
  private final Debouncer<Long> busy = new Debouncer<>();
  private final Debouncer<Pair> small = new Debouncer<>();
  private final Cooldowns<Long> unsplit = new Cooldowns<>(Duration.ofMinutes(5));
  private long changedNanos;

  private record Pair(Shard lower, Shard upper) {}

  public SplitMergePolicy(BalancerOptions options, long nowNanos) {
    this.options = options;
    this.changedNanos = nowNanos;
  }

  /** Forgets what this node saw before another one began to plan. */
  public void standBy() {
    large.clear();
    busy.clear();
    small.clear();
  }

  /**
   * Leaves a group alone for some minutes, because the search for a split key reads all its keys.
   */
  public void couldNotSplit(long id, long nowNanos) {
    unsplit.begin(id, nowNanos);
  }

  /** Returns the split or merge that is due; null if there is none. */
  public @Nullable BalancerAction next(ClusterView view, long now) {
    List<Long> groups = splittable(view, now);
    List<Long> tooLarge =
        large.sustained(
            above(groups, id -> view.group(id).bytes(), options.splitBytes()), LARGE_FOR, now);
    List<Long> tooBusy =
        busy.sustained(
            above(groups, id -> view.group(id).load(), options.splitLoad()), BUSY_FOR, now);
    List<Pair> pairs = small.sustained(smallPairs(view), options.mergeAfter(), now);
    if (now - changedNanos < APART.toNanos()
        || view.map().live().stream()
                .filter(shard -> shard.isMoving() && !view.isStalled(shard))
                .count()
            >= AT_ONCE) {
      return null;
    }
    BalancerAction action;
    if (!tooLarge.isEmpty()) {
      ShardStats group = view.group(tooLarge.getFirst());
      action =
          new BalancerAction.SplitInHalf(group.id(), false, "it has " + group.bytes() + " bytes");
    } else if (!tooBusy.isEmpty()) {
      ShardStats group = view.group(tooBusy.getFirst());
      action =
          new BalancerAction.SplitInHalf(
              group.id(),
              group.writes() > group.reads(),
              "it takes " + group.load() + " requests a second");
    } else {
      action = merge(view, pairs);
    }
    changedNanos = action == null ? changedNanos : now;
    return action;
  }

  private List<Long> splittable(ClusterView view, long now) {
    List<Long> ids = new ArrayList<>();
    if (options.splits() && view.map().live().size() < SHARDS_MAX) {
      if (!view.isBusy(0)) {
        ids.add(0L);
      }
      view.map().live().stream()
          .filter(shard -> isFree(view, shard))
          .forEach(shard -> ids.add(shard.id()));
      ids.removeIf(id -> !unsplit.isOver(id, now));
    }
    return ids;
  }

  private static boolean isFree(ClusterView view, Shard shard) {
    return view.isSettled(shard) && !view.isBusy(shard.id()) && view.noSplitRangeOf(shard) == null;
  }

  /** Returns the groups above the limit, the highest first. */
  private static List<Long> above(List<Long> ids, ToLongFunction<Long> measure, long limit) {
    return ids.stream()
        .filter(id -> limit > 0 && measure.applyAsLong(id) > limit)
        .sorted(Comparator.comparingLong(measure).reversed())
        .toList();
  }

  private List<Pair> smallPairs(ClusterView view) {
    List<Pair> pairs = new ArrayList<>();
    List<Shard> live = view.map().live();
    for (int i = 1; i < live.size() && options.mergeAfter().isPositive(); i++) {
      Shard lower = live.get(i - 1);
      Shard upper = live.get(i);
      ShardStats one = view.group(lower.id());
      ShardStats other = view.group(upper.id());
      if (lower.automatic()
          && upper.automatic()
          && one.bytes() + other.bytes()
              <= (options.splitBytes() > 0 ? options.splitBytes() / 4 : SMALL_BYTES)
          && one.load() + other.load()
              <= (options.splitLoad() > 0 ? options.splitLoad() / 4 : QUIET_LOAD)
          && lower.joined(upper) != null
          && isFree(view, lower)
          && isFree(view, upper)) {
        pairs.add(new Pair(lower, upper));
      }
    }
    return pairs;
  }

  private @Nullable BalancerAction merge(ClusterView view, List<Pair> pairs) {
    ReplicaAllocator allocator = new ReplicaAllocator(view, options.replicas());
    for (Pair pair : pairs) {
      boolean upwards = view.group(pair.lower.id()).bytes() < view.group(pair.upper.id()).bytes();
      Shard smaller = upwards ? pair.lower : pair.upper;
      Shard larger = upwards ? pair.upper : pair.lower;
      if (view.isCalm(larger) && allocator.tooFullToMerge(smaller, larger.id()) == null) {
        return new BalancerAction.Change(
            BalancerAction.Kind.MERGE,
            new ShardCommand.Merge(smaller.id(), larger.id()),
            "shard "
                + smaller.id()
                + " merges into shard "
                + larger.id()
                + ": both are small and quiet");
      }
    }
    return null;
  }
}
