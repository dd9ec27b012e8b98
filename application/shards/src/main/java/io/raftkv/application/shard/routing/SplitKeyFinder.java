package io.raftkv.application.shard.routing;

import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the key at which a group is best split. It reads all keys twice, so it needs a thread that
 * may block.
 */
public final class SplitKeyFinder {
  /** The number of revisions whose writes count as recent. */
  private static final long RECENT = 10_000;

  /** The approximate memory of a key besides its name and value. */
  private static final int OVERHEAD_BYTES = 100;

  private final StateMachine state;
  private final long revision;
  private final boolean byWrites;
  private final PriorityQueue<KeyRange> noSplitRanges =
      new PriorityQueue<>(Comparator.comparing(SplitKeyFinder::start));
  private long weight; // of the keys that the current scan has passed
  private @Nullable Key previous;
  private @Nullable Key best;
  private long belowBest;

  private SplitKeyFinder(StateMachine state, List<KeyRange> noSplitRanges, boolean byWrites) {
    this.state = state;
    this.revision = state.view().revision();
    this.byWrites = byWrites;
    this.noSplitRanges.addAll(noSplitRanges);
  }

  /** Returns the ranges that no split key may cut: the no-split ranges, and the roots of users. */
  public static List<KeyRange> noSplitRanges(LocalReplicas groups) {
    List<KeyRange> all = new ArrayList<>();
    groups.map().noSplitRanges().forEach(noSplit -> all.add(noSplit.range()));
    for (User user : groups.cluster().auth().users()) {
      Key root = user.scope().root();
      if (root != null) {
        all.add(KeyRange.prefix(root.toByteArray()));
      }
    }
    return all;
  }

  /**
   * Returns the upper half of a group, or another percentage. The first group has several ranges
   * between the shards; the half then comes from the heaviest, or is all of it.
   */
  static StatsResponse.SplitPoint findSplitPoint(
      StateMachine state, List<KeyRange> noSplitRanges, boolean byWrites, int percent) {
    return new SplitKeyFinder(state, noSplitRanges, byWrites).find(percent);
  }

  private StatsResponse.SplitPoint find(int percent) {
    KeyRange heaviest = KeyRange.ALL;
    long most = 0;
    long total = 0;
    for (KeyRange part : state.ownership().ownedRanges().parts()) {
      scan(part, this::weigh);
      total += weight;
      if (weight > most) {
        heaviest = part;
        most = weight;
      }
    }
    long wanted = most - total * percent / 100;
    if (most > 0) {
      scan(heaviest, entry -> consider(entry, wanted));
    }
    if (most < total && (best == null || Math.abs(wanted) < Math.abs(belowBest - wanted))) {
      return new StatsResponse.SplitPoint(heaviest, (int) (100 * most / total));
    }
    return best == null
        ? new StatsResponse.SplitPoint(null, 0)
        : new StatsResponse.SplitPoint(
            heaviest.from(best, true), Math.clamp(100 * (most - belowBest) / total, 0, 100));
  }

  /**
   * Reads the newest versions, because a busy group may drop those of any one revision meanwhile.
   */
  private void scan(KeyRange range, Predicate<KeyEntry> visitor) {
    weight = 0;
    state.keySpace().scan(range, Long.MAX_VALUE, false, visitor);
  }

  /**
   * Adds the key's weight. A key named NAME/LEASE waits for a lock, whose queue needs the revisions
   * of one group.
   */
  private boolean weigh(KeyEntry entry) {
    weight += weightOf(entry);
    long lease = entry.versioned().lease();
    if (lease != Command.NO_LEASE && entry.key().utf8().endsWith("/" + Long.toString(lease, 16))) {
      noSplitRanges.add(
          KeyRange.prefix(
              Arrays.copyOf(
                  entry.key().toByteArray(),
                  entry.key().size() - Long.toString(lease, 16).length())));
    }
    return true;
  }

  private long weightOf(KeyEntry entry) {
    VersionedValue now = entry.versioned();
    if (!byWrites) {
      return (long) OVERHEAD_BYTES + entry.key().size() + now.value().size();
    }
    if (now.modRevision() <= revision - RECENT) {
      return 0;
    }
    VersionedValue then = now.at(revision - RECENT);
    return Math.clamp(now.version() - (then == null ? 0 : then.version()), 1, RECENT);
  }

  /** Tries a split key below the key, and returns whether a later one can be better. */
  private boolean consider(KeyEntry entry, long wanted) {
    if (previous != null) {
      Key splitKey = between(previous, entry.key());
      if (cuts(splitKey)) {
        splitKey = entry.key();
      }
      if (!cuts(splitKey)
          && (best == null || Math.abs(weight - wanted) < Math.abs(belowBest - wanted))) {
        best = splitKey;
        belowBest = weight;
      }
    }
    previous = entry.key();
    boolean goesOn = best == null || weight - wanted < Math.abs(belowBest - wanted);
    weight += weightOf(entry);
    return goesOn;
  }

  /** Returns whether the split key lies inside a no-split range. The split keys must ascend. */
  private boolean cuts(Key splitKey) {
    while (!noSplitRanges.isEmpty() && !noSplitRanges.element().reachesUpTo(splitKey)) {
      noSplitRanges.remove();
    }
    return !noSplitRanges.isEmpty() && start(noSplitRanges.element()).compareTo(splitKey) < 0;
  }

  private static Key start(KeyRange range) {
    return range.from() == null ? Key.wrap(new byte[1]) : range.from();
  }

  /**
   * Returns the shortest beginning of the upper key that is above the lower one, in whole UTF-8
   * characters.
   */
  private static Key between(Key lower, Key upper) {
    byte[] bytes = upper.toByteArray();
    int length = lower.sharedPrefixLength(upper) + 1;
    while (length < bytes.length && (bytes[length] & 0xC0) == 0x80) {
      length++;
    }
    return Key.wrap(Arrays.copyOf(bytes, length));
  }
}
