package io.raftkv.application.api.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A signal to a watcher. The signals come in this order: opened, initial keys if asked for, changes
 * and progress, ended.
 */
public sealed interface WatchSignal {
  /**
   * The watch is open.
   *
   * @param revision the last revision before the watch, which reports everything after it
   */
  record Opened(long revision) implements WatchSignal {}

  /**
   * A part of the keys as they were when the watch began.
   *
   * @param revision the revision at which the keys were read
   * @param last whether this is the last part
   */
  record Initial(long revision, List<KeyEntry> entries, boolean last) implements WatchSignal {
    public Initial {
      entries = List.copyOf(entries);
    }
  }

  /**
   * One revision changed watched keys. Any revision may come in several parts. No other signal
   * comes between them, except the end of the watch.
   *
   * @param of the revision; its list of changes may be left out
   * @param shown the changes that the watcher is to see, in order. Only the last of several parts
   *     may have none
   * @param positions the index of each shown change among all changes of the revision
   * @param hasMore whether another part follows
   */
  record Changed(Changes of, List<KeyChange> shown, List<Integer> positions, boolean hasMore)
      implements WatchSignal {
    /** Creates the last or only part, which shows the revision's first changes. */
    public Changed(Changes of, List<KeyChange> shown) {
      this(of, shown, IntStream.range(0, shown.size()).boxed().toList(), false);
    }

    /** Returns the same part with only some of its keys. */
    public Changed filter(Predicate<Key> isShown) {
      List<KeyChange> kept = new ArrayList<>();
      List<Integer> keptPositions = new ArrayList<>();
      for (int i = 0; i < shown.size(); i++) {
        if (isShown.test(shown.get(i).key())) {
          kept.add(shown.get(i));
          keptPositions.add(positions.get(i));
        }
      }
      return new Changed(of, kept, keptPositions, hasMore);
    }

    /** Returns some shown changes as a part, which keeps no others in memory. */
    public Changed slice(int from, int to) {
      return new Changed(
          of.with(List.of()),
          List.copyOf(shown.subList(from, to)),
          List.copyOf(positions.subList(from, to)),
          hasMore || to < shown.size());
    }

    /** Returns this part and the next as one. */
    public Changed followedBy(Changed next) {
      return new Changed(
          of,
          Stream.concat(shown.stream(), next.shown.stream()).toList(),
          Stream.concat(positions.stream(), next.positions.stream()).toList(),
          next.hasMore);
    }
  }

  /**
   * The watcher has received everything up to this revision.
   *
   * @param revision a revision after which the watch can be resumed
   */
  record Progress(long revision) implements WatchSignal {}

  /** The last signal, which says why the watch has ended. */
  sealed interface Ended extends WatchSignal {}

  /**
   * The history that the watch needs is gone. Either the watch began too far back, or the watcher
   * took its signals too slowly.
   *
   * @param resumeRevision the next revision that the watcher should have received; 0 if the watch
   *     must begin again with the current keys
   * @param oldestRevision the oldest revision at which a watch can begin; 0 if there is none,
   *     because the keys are in several shards
   */
  record Compacted(long resumeRevision, long oldestRevision) implements Ended {
    /** The end of a watch over several shards, for which no single revision stands. */
    public static final Compacted OVER_SHARDS = new Compacted(0, 0);
  }

  /** The watch needs revisions whose history is damaged on this node. */
  record Damaged(long firstRevision, long lastRevision) implements Ended {}

  /** The caller may not watch these keys, or no longer may. */
  record Denied(Denial why) implements Ended {}

  /** The caller's token has expired. */
  record TokenExpired() implements Ended {}

  /** This node does not serve the watch, or no longer does. Another node may. */
  record Refused(Refusal why) implements Ended {}

  /** The watch failed because of an error in the server. The server's log describes the error. */
  record Failed() implements Ended {}
}
