package io.raftkv.application.api.watch;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys and changes that a watcher asks for.
 *
 * @param range the keys to watch
 * @param kinds the kinds of changes to report; empty for all
 * @param startRevision the first revision to report; 0 begins after everything that was
 *     acknowledged before the call
 * @param delivered how many changes of the start revision the watcher has received already, counted
 *     over all keys
 * @param initial whether to report the current keys first; not allowed with a start revision
 * @param progressInterval the time without a change after which the watch reports its progress
 * @param resume the position after which the watch continues; null if it has none. Not allowed with
 *     a start revision or the current keys
 * @param mayStartStale whether a watch without a start revision begins at this node's state if no
 *     quorum confirms that state soon. Only for stores without shards
 * @param refusesFuture whether the watch ends as compacted if the store has not reached its start,
 *     as after the store was set up anew. Otherwise it waits for that revision, as in etcd
 */
public record WatchQuery(
    KeyRange range,
    Set<KeyChange.Kind> kinds,
    long startRevision,
    int delivered,
    boolean initial,
    Duration progressInterval,
    @Nullable ResumeToken resume,
    boolean mayStartStale,
    boolean refusesFuture) {
  /** The progress interval of watchers who do not choose one. */
  public static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  /** Copies the set, and refuses contradictory arguments. */
  public WatchQuery {
    kinds = Set.copyOf(kinds);
    if (resume != null && (initial || startRevision > 0)) {
      throw new IllegalArgumentException("a watch with a resume token has no other start");
    }
    if (startRevision < 0 || delivered < 0 || (initial && startRevision > 0)) {
      throw new IllegalArgumentException(
          "a watch starts at a revision or with the keys as they are");
    }
  }

  /** Returns the same query with {@link #refusesFuture}. */
  public WatchQuery refusingFuture() {
    return new WatchQuery(
        range,
        kinds,
        startRevision,
        delivered,
        initial,
        progressInterval,
        resume,
        mayStartStale,
        true);
  }

  /** Creates a query that needs a quorum to begin at the present. */
  public WatchQuery(
      KeyRange range,
      Set<KeyChange.Kind> kinds,
      long startRevision,
      int delivered,
      boolean initial,
      Duration progressInterval,
      @Nullable ResumeToken resume) {
    this(range, kinds, startRevision, delivered, initial, progressInterval, resume, false, false);
  }

  /** Creates a query without a resume token. */
  public WatchQuery(
      KeyRange range,
      Set<KeyChange.Kind> kinds,
      long startRevision,
      int delivered,
      boolean initial,
      Duration progressInterval) {
    this(range, kinds, startRevision, delivered, initial, progressInterval, null);
  }

  /** Returns whether the watcher asks for this kind of change. */
  public boolean wants(KeyChange.Kind kind) {
    return kinds.isEmpty() || kinds.contains(kind);
  }
}
