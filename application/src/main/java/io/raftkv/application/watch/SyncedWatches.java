package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.history.HistoryRecord;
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

  /** Returns what each watch is to receive of one revision: all, or the first part of very much. */
  Map<Subscription, WatchSignal.Changed> shown(Changes changes) {
    Map<Subscription, WatchSignal.Changed> shown = new LinkedHashMap<>();
    List<Subscription> full = new ArrayList<>();
    int position = 0;
    for (KeyChange change : changes.changes()) {
      Integer at = position++; // all watches share this object
      int known = full.size();
      index.visit(
          change.key(),
          watch -> {
            if (watch.wants(changes, change, at)) {
              WatchSignal.Changed part =
                  shown.computeIfAbsent(
                      watch,
                      _ ->
                          new WatchSignal.Changed(
                              changes, new ArrayList<>(), new ArrayList<>(), false));
              if (part.shown().size() < HistoryRecord.PIECE_CHANGES) {
                part.shown().add(change);
                part.positions().add(at);
              } else {
                shown.put(
                    watch, new WatchSignal.Changed(changes, part.shown(), part.positions(), true));
                full.add(watch);
              }
            }
          });
      full.subList(known, full.size()).forEach(this::remove); // the rest costs them nothing
    }
    full.forEach(this::add);
    return shown;
  }
}
