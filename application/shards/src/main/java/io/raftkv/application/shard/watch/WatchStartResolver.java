package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.routing.ShardSpan;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds where a watch over shards starts: positions in the groups at which each watched key is in
 * exactly one of them.
 *
 * <p>A plain revision names no group. But a key's revisions ascend from group to group, so at most
 * one group had all watched keys at that revision. If none had, the revision is no position.
 */
final class WatchStartResolver {
  /** The greatest number of positions in one group that a token may have. Even two are rare. */
  private static final int SUBSCRIPTIONS_PER_GROUP_MAX = 4;

  private final ShardedWatch watch;
  private final WatchQuery query;
  private final KeyRanges wanted;
  private final long beganNanos;
  private final Set<Long> asked = new HashSet<>(); // about a plain revision
  private WatchSignal.Compacted compacted = WatchSignal.Compacted.OVER_SHARDS;
  private ShardMap map = ShardMap.EMPTY;
  private int attempts;
  private boolean isChecking;

  WatchStartResolver(ShardedWatch watch, WatchQuery query) {
    this.watch = watch;
    this.beganNanos = watch.groups.nanoTime();
    this.query = query;
    this.wanted = KeyRanges.of(List.of(query.range()));
  }

  void begin() {
    map = watch.groups.map();
    ResumeToken token = query.resume();
    if (token != null) {
      resume(token);
    } else if (query.startRevision() > 0) {
      askNextGroup();
    } else {
      holders(query.range(), attempts > 0)
          .forEach(
              group ->
                  watch.add(new ResumeToken.ShardPosition(group, ShardSubscription.NOW, 0), false));
    }
  }

  private void resume(ResumeToken token) {
    Map<Long, Integer> subscriptions = new HashMap<>();
    for (ResumeToken.ShardPosition position : token.positions()) {
      if (subscriptions.merge(position.shard(), 1, Integer::sum) > SUBSCRIPTIONS_PER_GROUP_MAX) {
        watch.end(WatchSignal.Compacted.OVER_SHARDS);
        return;
      }
    }
    watch.divide();
    token.positions().forEach(position -> watch.add(position, false));
    token.pendingTransfers().forEach(watch::depart);
    began();
  }

  /**
   * Returns the groups that may serve keys of the range.
   *
   * @param withTargets whether to add those to which keys are moving. A new group may not answer
   *     yet
   */
  private List<Long> holders(KeyRange range, boolean withTargets) {
    Set<Long> groups = new LinkedHashSet<>();
    for (ShardSpan span : ShardSpan.of(List.of(range), map)) {
      Shard shard = span.shard();
      groups.add(shard == null ? 0 : shard.isMoving() ? shard.source() : shard.id());
      if (withTargets && shard != null && shard.epoch() > 0) {
        groups.add(shard.target());
      }
    }
    return List.copyOf(groups);
  }

  /** Returns the transfers of keys of the range that have ended lately, the oldest first. */
  private static List<ShardEntry.CompletedTransfer> completedTransfers(
      ShardMap shardMap, KeyRange range) {
    return shardMap.completedTransfers().stream()
        .filter(transfer -> !transfer.range().and(range).isEmpty())
        .toList();
  }

  /** Tries the start revision at the next group that has had the first watched key. */
  private void askNextGroup() {
    Key from = wanted.isEmpty() ? null : wanted.parts().getFirst().from();
    KeyRange first = KeyRange.of(from == null ? Key.wrap(new byte[1]) : from);
    List<Long> groups = new ArrayList<>(holders(first, true));
    completedTransfers(map, first).reversed().forEach(transfer -> groups.add(transfer.source()));
    groups.add(0L);
    for (long group : groups) {
      if (asked.add(group)) {
        watch.add(
            new ResumeToken.ShardPosition(group, query.startRevision() - 1, query.delivered()),
            true);
        return;
      }
    }
    if (attempts++ > 0 || watch.groups.cluster().ownership().isUndivided()) {
      watch.end(compacted);
    } else {
      asked.remove(0L); // this node's replica may have been behind
      watch.withNewestShardMap(this::begin);
    }
  }

  /** Opens the watch if all subscriptions have begun, and their positions fit together. */
  void began() {
    if (isChecking
        || watch.subscriptions().stream()
            .anyMatch(subscription -> subscription.firstOwned() == null)) {
      return;
    }
    if (query.resume() != null || query.startRevision() > 0) {
      watch.open();
      return;
    }
    KeyRanges covered = KeyRanges.NONE;
    boolean overlaps = false;
    for (ShardSubscription subscription : List.copyOf(watch.subscriptions())) {
      KeyRanges owned = Objects.requireNonNull(subscription.firstOwned());
      overlaps |= !owned.and(covered).isEmpty();
      covered = covered.or(owned);
      if (owned.isEmpty() && watch.subscriptions().size() > 1) {
        watch.remove(subscription);
      }
    }
    if (overlaps || !wanted.isWithin(covered)) {
      again();
    } else if (watch.subscriptions().size() == 1) {
      watch.open();
    } else {
      isChecking = true;
      watch.withNewestShardMap(this::check);
    }
  }

  /** Rules out that keys have gone and returned between the starts of two subscriptions. */
  private void check() {
    isChecking = false;
    if (completedTransfers(watch.groups.map(), query.range())
        .equals(completedTransfers(map, query.range()))) {
      watch.open();
    } else {
      again();
    }
  }

  private void again() {
    List.copyOf(watch.subscriptions()).forEach(watch::remove);
    if (watch.groups.nanoTime() - beganNanos > watch.timeout().toNanos()) {
      watch.end(new WatchSignal.Refused(Refusal.MOVED));
    } else {
      watch.after(ReplicaSelector.pause(attempts++), () -> watch.withNewestShardMap(this::begin));
    }
  }

  /** Goes on after a subscription could not begin. */
  void failed(WatchSignal.Ended why) {
    if (why instanceof WatchSignal.Compacted gone && query.startRevision() > 0) {
      compacted = gone.oldestRevision() > 0 ? gone : compacted;
      List.copyOf(watch.subscriptions()).forEach(watch::remove);
      askNextGroup();
    } else {
      watch.end(why);
    }
  }
}
