package io.raftkv.application.watch;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The watches that have received everything so far, by the keys that they watch. */
final class SyncedWatches {
  private final RangeIndex<Subscription> index = new RangeIndex<>();

  void add(Subscription watch) {
    watch.ranges().forEach(range -> index.add(range, watch));
  }

  /** Removes a watch, which still has the ranges with which it was added. */
  void remove(Subscription watch) {
    watch.ranges().forEach(range -> index.remove(range, watch));
  }

  /** Gives other ranges to a watch, which need not be synced. */
  void setRanges(Subscription watch, List<KeyRange> ranges) {
    if (watch.state() != Subscription.State.SYNCED) {
      watch.ranges(ranges);
    } else if (!ranges.equals(watch.ranges())) {
      remove(watch);
      watch.ranges(ranges);
      add(watch);
    }
  }

  void visit(Key key, Consumer<Subscription> visitor) {
    index.visit(key, visitor);
  }

  /** Returns the changes of one revision that each watch is to receive, in their order. */
  Map<Subscription, List<KeyChange>> shown(Changes changes) {
    Map<Subscription, List<KeyChange>> shown = new LinkedHashMap<>();
    int position = 0;
    for (KeyChange change : changes.changes()) {
      int at = position++;
      index.visit(
          change.key(),
          watch -> {
            if (watch.wants(changes, change, at)) {
              shown.computeIfAbsent(watch, _ -> new ArrayList<>()).add(change);
            }
          });
    }
    return shown;
  }
}
