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
  private static final int STAYS_PER_GROUP_MAX = 4;

  private final ShardedWatch whole;
  private final WatchQuery query;
  private final KeyRanges wanted;
  private final long beganNanos;
  private final Set<Long> asked = new HashSet<>(); // about a plain revision
  private WatchSignal.Compacted compacted = WatchSignal.Compacted.OVER_SHARDS;
  private ShardMap map = ShardMap.EMPTY;
  private int attempts;
  private boolean isChecking;

  WatchStartResolver(ShardedWatch whole, WatchQuery query) {
    this.whole = whole;
    this.beganNanos = whole.groups.nanoTime();
    this.query = query;
    this.wanted = KeyRanges.of(List.of(query.range()));
  }

  void begin() {
    map = whole.groups.map();
    ResumeToken token = query.resume();
    if (token != null) {
      resume(token);
    } else if (query.startRevision() > 0) {
      askNextGroup();
    } else {
      holders(query.range(), attempts > 0)
          .forEach(
              group ->
                  whole.add(new ResumeToken.ShardPosition(group, ShardSubscription.NOW, 0), false));
    }
  }

  private void resume(ResumeToken token) {
    Map<Long, Integer> stays = new HashMap<>();
    for (ResumeToken.ShardPosition mark : token.marks()) {
      if (stays.merge(mark.shard(), 1, Integer::sum) > STAYS_PER_GROUP_MAX) {
        whole.end(WatchSignal.Compacted.OVER_SHARDS);
        return;
      }
    }
    whole.divide();
    token.marks().forEach(mark -> whole.add(mark, false));
    token.departures().forEach(whole::depart);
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
    for (ShardSpan part : ShardSpan.of(List.of(range), map)) {
      Shard shard = part.shard();
      groups.add(shard == null ? 0 : shard.isMoving() ? shard.source() : shard.id());
      if (withTargets && shard != null && shard.epoch() > 0) {
        groups.add(shard.target());
      }
    }
    return List.copyOf(groups);
  }

  /** Returns the transfers of keys of the range that have ended lately, the oldest first. */
  private static List<ShardEntry.CompletedTransfer> handovers(ShardMap table, KeyRange range) {
    return table.completedTransfers().stream()
        .filter(move -> !move.range().and(range).isEmpty())
        .toList();
  }

  /** Tries the start revision at the next group that has had the first watched key. */
  private void askNextGroup() {
    Key from = wanted.isEmpty() ? null : wanted.parts().getFirst().from();
    KeyRange first = KeyRange.of(from == null ? Key.wrap(new byte[1]) : from);
    List<Long> groups = new ArrayList<>(holders(first, true));
    handovers(map, first).reversed().forEach(move -> groups.add(move.source()));
    groups.add(0L);
    for (long group : groups) {
      if (asked.add(group)) {
        whole.add(
            new ResumeToken.ShardPosition(group, query.startRevision() - 1, query.told()), true);
        return;
      }
    }
    if (attempts++ > 0 || whole.groups.first().stateMachine().ownership().isUndivided()) {
      whole.end(compacted);
    } else {
      asked.remove(0L); // this node's replica may have been behind
      whole.withNewestTable(this::begin);
    }
  }

  /** Opens the watch if all subscriptions have begun, and their positions fit together. */
  void began() {
    if (isChecking || whole.stays().stream().anyMatch(stay -> stay.firstHeld() == null)) {
      return;
    }
    if (query.resume() != null || query.startRevision() > 0) {
      whole.open();
      return;
    }
    KeyRanges covered = KeyRanges.NONE;
    boolean overlaps = false;
    for (ShardSubscription stay : List.copyOf(whole.stays())) {
      KeyRanges held = Objects.requireNonNull(stay.firstHeld());
      overlaps |= !held.and(covered).isEmpty();
      covered = covered.or(held);
      if (held.isEmpty() && whole.stays().size() > 1) {
        whole.remove(stay);
      }
    }
    if (overlaps || !wanted.isWithin(covered)) {
      again();
    } else if (whole.stays().size() == 1) {
      whole.open();
    } else {
      isChecking = true;
      whole.withNewestTable(this::check);
    }
  }

  /** Rules out that keys have gone and returned between the starts of two subscriptions. */
  private void check() {
    isChecking = false;
    if (handovers(whole.groups.map(), query.range()).equals(handovers(map, query.range()))) {
      whole.open();
    } else {
      again();
    }
  }

  private void again() {
    List.copyOf(whole.stays()).forEach(whole::remove);
    if (whole.groups.nanoTime() - beganNanos > whole.patience().toNanos()) {
      whole.end(new WatchSignal.Refused(Refusal.MOVED));
    } else {
      whole.after(ReplicaSelector.pause(attempts++), () -> whole.withNewestTable(this::begin));
    }
  }

  /** Goes on after a subscription could not begin. */
  void failed(WatchSignal.Ended why) {
    if (why instanceof WatchSignal.Compacted gone && query.startRevision() > 0) {
      compacted = gone.oldestRevision() > 0 ? gone : compacted;
      List.copyOf(whole.stays()).forEach(whole::remove);
      askNextGroup();
    } else {
      whole.end(why);
    }
  }
}
