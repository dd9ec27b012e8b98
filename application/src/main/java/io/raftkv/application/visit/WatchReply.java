package io.raftkv.application.visit;

import io.raftkv.application.api.WatchSignal;
import io.raftkv.domain.state.Changes;
import io.raftkv.domain.state.KeyChange;
import java.util.ArrayList;
import java.util.List;

/** The answer to a {@link WatchVisit}. */
public sealed interface WatchReply extends VisitReply {
  /**
   * Passes on signals of a watch.
   *
   * @param watch the id of the watch at the node that answers
   */
  record Signals(long watch, List<Signal> signals) implements WatchReply {
    /** Keeps its own copy of the list. */
    public Signals {
      signals = List.copyOf(signals);
    }
  }

  /** A signal of a watch. */
  sealed interface Signal {
    /**
     * Passes on a {@link WatchSignal.Changed}.
     *
     * @param shown the positions of the changes that the watcher is to see
     */
    record Changed(Changes of, List<Integer> shown) implements Signal {
      /** Keeps its own copy of the list. */
      public Changed {
        shown = List.copyOf(shown);
      }
    }

    /** Passes on any other signal. */
    record Other(WatchSignal signal) implements Signal {}

    /** Returns the signal in the form for other nodes. */
    static Signal of(WatchSignal signal) {
      if (!(signal instanceof WatchSignal.Changed(Changes of, List<KeyChange> shown))) {
        return new Other(signal);
      }
      List<Integer> positions = new ArrayList<>();
      int from = 0;
      for (KeyChange change : shown) { // both lists have the same order
        while (!of.changes().get(from).key().equals(change.key())) {
          from++;
        }
        positions.add(from);
      }
      return new Changed(of, positions);
    }

    /** Returns the signal as watchers know it. */
    default WatchSignal get() {
      return switch (this) {
        case Changed(Changes of, List<Integer> shown) ->
            new WatchSignal.Changed(of, shown.stream().map(of.changes()::get).toList());
        case Other(WatchSignal signal) -> signal;
      };
    }
  }
}
