package io.raftkv.client;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A query for changes: the keys to watch, the types of changes, and where to begin. Immutable: the
 * methods that change a setting return a copy.
 */
public final class WatchQuery {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final Duration PROGRESS_LEAST = Duration.ofMillis(500);
  private static final Duration PROGRESS_MOST = Duration.ofHours(1);

  private final KeyRange range;
  private final long startRevision;
  private final Set<WatchEvent.Type> types;
  private final boolean initial;
  private final boolean previous;
  private final boolean restarting;
  private final Duration progressInterval;

  private WatchQuery(
      KeyRange range,
      long startRevision,
      Set<WatchEvent.Type> types,
      boolean initial,
      boolean previous,
      boolean restarting,
      Duration progressInterval) {
    this.range = range;
    this.startRevision = startRevision;
    this.types = types;
    this.initial = initial;
    this.previous = previous;
    this.restarting = restarting;
    this.progressInterval = progressInterval;
  }

  /** Creates a query for all changes of these keys from now on. */
  public static WatchQuery of(KeyRange range) {
    return new WatchQuery(range, 0, Set.of(), false, false, false, PROGRESS_INTERVAL);
  }

  /** Creates a query for all changes of a key from now on. */
  public static WatchQuery key(String key) {
    return of(KeyRange.key(key));
  }

  /** Creates a query for all changes of the keys with this prefix, from now on. */
  public static WatchQuery prefix(String prefix) {
    return of(KeyRange.prefix(prefix));
  }

  /**
   * Returns a copy that begins with the changes of this revision, and without the current keys. If
   * the keys were in several shards then, the watch ends with {@code compacted}: use {@link
   * #withInitial} for such keys.
   *
   * @throws IllegalArgumentException if the revision is not positive
   */
  public WatchQuery from(long revision) {
    if (revision < 1) {
      throw new IllegalArgumentException("startRevision: it is positive, not " + revision);
    }
    return new WatchQuery(range, revision, types, false, previous, restarting, progressInterval);
  }

  /**
   * Returns a copy that begins with the current keys instead of a revision. The changes after them
   * follow.
   */
  public WatchQuery withInitial() {
    return new WatchQuery(range, 0, types, true, previous, restarting, progressInterval);
  }

  /** Returns a copy whose events also have the entry before the change. */
  public WatchQuery withPrevious() {
    return new WatchQuery(range, startRevision, types, initial, true, restarting, progressInterval);
  }

  /** Returns a copy for changes of these types only. No types means all. */
  public WatchQuery types(WatchEvent.Type... only) {
    Set<WatchEvent.Type> chosen = EnumSet.noneOf(WatchEvent.Type.class);
    chosen.addAll(List.of(only));
    return new WatchQuery(
        range, startRevision, Set.copyOf(chosen), initial, previous, restarting, progressInterval);
  }

  /**
   * Returns a copy that starts again with the current keys if changes were lost. The watch then
   * reports {@link WatchSignal.Compacted} and {@link WatchSignal.Initial}. Without this setting,
   * the watch ends with the error {@code compacted}. If the listener throws, the watch also starts
   * again, after a pause, and reports only {@link WatchSignal.Initial}.
   */
  public WatchQuery restarting() {
    return new WatchQuery(range, startRevision, types, initial, previous, true, progressInterval);
  }

  /**
   * Returns a copy with another interval at which the server reports progress while nothing
   * changes: 5 s by default. After three intervals of silence, the watch continues at another
   * endpoint.
   *
   * @throws IllegalArgumentException if the interval is not from half a second to an hour
   */
  public WatchQuery progressInterval(Duration interval) {
    if (interval.compareTo(PROGRESS_LEAST) < 0 || interval.compareTo(PROGRESS_MOST) > 0) {
      throw new IllegalArgumentException(
          "progressInterval: it is from 500 ms to an hour, not " + interval);
    }
    return new WatchQuery(range, startRevision, types, initial, previous, restarting, interval);
  }

  /** Returns the watched keys. */
  public KeyRange range() {
    return range;
  }

  /** Returns the first revision to report; 0 means from now on. */
  public long startRevision() {
    return startRevision;
  }

  /** Returns the types of changes to report; empty means all. */
  public Set<WatchEvent.Type> types() {
    return types;
  }

  /** Returns whether the watch begins with the current keys. */
  public boolean isInitial() {
    return initial;
  }

  /** Returns whether events have the entry before the change. */
  public boolean hasPrevious() {
    return previous;
  }

  /** Returns whether the watch starts again if changes were lost. */
  public boolean isRestarting() {
    return restarting;
  }

  /** Returns the interval at which the server reports progress while nothing changes. */
  public Duration progressInterval() {
    return progressInterval;
  }
}
