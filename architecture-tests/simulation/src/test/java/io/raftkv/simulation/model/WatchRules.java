package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rules for one watch, over all its connections. It gets the changes of each key once and in
 * order, without a gap, with whole revisions, and none at or below a progress that it was told.
 */
public final class WatchRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final RightsRules rights;
  private final String name;
  private final SimulatedUser user;
  private final KeyRange range;
  private final long startRevision;
  private final int requestedState;
  private int requestedPosition;
  private final Map<Key, Integer> nextChange = new HashMap<>();
  private final Map<Long, Long> revisionByGroup = new HashMap<>();
  private int openedPosition = -1;
  private boolean hasListed;
  private long progress;

  /**
   * A change as a client gets it, with the client's name for the key. The value is null if it was
   * removed.
   */
  public record Seen(Key key, long revision, @Nullable Value value) {}

  WatchRules(
      Simulator simulator,
      Timeline timeline,
      RightsRules rights,
      String name,
      SimulatedUser user,
      KeyRange range,
      long startRevision) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.rights = rights;
    this.name = name + " of " + Descriptions.of(range);
    this.user = user;
    this.range = user.toStore(range);
    this.startRevision = startRevision;
    this.requestedState = timeline.now();
    this.requestedPosition = timeline.changes();
  }

  /** Lets the watch begin before its request, as those of etcd's API do without a quorum. */
  public WatchRules allowStaleStart() {
    requestedPosition = 0;
    return this;
  }

  /** Notes that the watch is open. Only the first call counts. */
  public void opened() {
    openedPosition = isOpen() ? openedPosition : timeline.changes();
  }

  public boolean isOpen() {
    return openedPosition >= 0;
  }

  /** Checks the keys with which the watch begins. */
  public void listed(List<KeyEntry> entries) {
    hasListed = true;
    Map<Key, VersionedValue> listed = new HashMap<>();
    entries.forEach(entry -> listed.put(user.toStore(entry.key()), entry.versioned()));
    listed.keySet().forEach(timeline::of);
    for (KeyHistory history : timeline.of(range)) {
      VersionedValue seen = listed.get(history.key);
      int change = seen == null ? -1 : history.changeAt(seen.modRevision());
      boolean isRight =
          seen == null
              ? IntStream.range(-1, history.changes.size())
                  .anyMatch(i -> history.isLeftBy(i, null) && mayBeFirst(history, i + 1))
              : history.isLeftBy(change, seen) && mayBeFirst(history, change + 1);
      simulator.check(
          isRight,
          () ->
              name
                  + " begins with "
                  + history.key.utf8()
                  + "="
                  + Descriptions.of(seen)
                  + " after state "
                  + requestedState);
      if (seen != null) {
        nextChange.put(history.key, change + 1);
      }
    }
  }

  /** Returns whether the watch may begin with this change of a key, or with the one to come. */
  private boolean mayBeFirst(KeyHistory history, int index) {
    KeyHistory.Change before = index == 0 ? null : history.changes.get(index - 1);
    KeyHistory.Change first = index == history.changes.size() ? null : history.changes.get(index);
    if (startRevision > 0) {
      return (before == null || before.revision() < startRevision)
          && (first == null || first.revision() >= startRevision);
    }
    return (before == null || before.position() < openedPosition)
        && (first == null || first.position() >= requestedPosition);
  }

  /** Returns whether a change is the next one that the watch must get for its key. */
  private boolean isNext(KeyHistory history, int index) {
    Integer next = nextChange.get(history.key);
    if (user == SimulatedUser.GUEST) { // it misses what happens while it may not read
      return next == null || next <= index;
    }
    return next != null
        ? next == index
        : mayBeFirst(history, index) && (!hasListed || history.isLeftBy(index - 1, null));
  }

  /** Checks the changes of one or more whole revisions. */
  public void changed(List<Seen> all) {
    simulator.trace().keys(() -> name + " gets " + Descriptions.of(all));
    List<KeyHistory.Change> changes =
        all.stream().map(this::check).flatMap(Optional::stream).toList();
    for (KeyHistory.Change change : changes) {
      for (Key key : change.revisionKeys()) {
        simulator.check(
            !range.contains(key)
                || rights.hasRegainedReading(user, change.nanos()) // perhaps between two pieces
                || nextChange.getOrDefault(key, 0) > timeline.of(key).changeAt(change.revision()),
            () -> name + " gets revision " + change.revision() + " without " + key.utf8());
      }
    }
  }

  private Optional<KeyHistory.Change> check(Seen seen) {
    KeyHistory history = timeline.of(user.toStore(seen.key()));
    int index = history.changeAt(seen.revision());
    KeyHistory.Change change = index < 0 ? null : history.changes.get(index);
    if (change == null
        || !range.contains(history.key)
        || change.revision() != seen.revision()
        || !Objects.equals(
            seen.value(), change.now().isTombstone() ? null : change.now().value())) {
      violated("a change that never happened", seen);
      return Optional.empty();
    }
    if (!isNext(history, index)) {
      violated("a change twice, or after a gap", seen);
    } else if (seen.revision() <= progress) {
      violated("a change after the progress " + progress, seen);
    } else if (seen.revision() < revisionByGroup.getOrDefault(change.group(), 0L)) {
      violated("the revisions of group " + change.group() + " out of order", seen);
    } else if (rights.lacks(user, false, change.nanos(), simulator.nanos())) {
      violated("a change by a revoked right", seen);
    }
    simulator.countIf(
        nextChange.containsKey(history.key)
            && index > 0
            && history.changes.get(index - 1).group() != change.group(),
        RareEvent.WATCH_FOLLOWED_KEY);
    nextChange.put(history.key, index + 1);
    revisionByGroup.put(change.group(), seen.revision());
    return Optional.of(change);
  }

  private void violated(String what, Seen seen) {
    simulator.fail(new AssertionError(Descriptions.of(seen) + ": " + name + " gets " + what));
  }

  /** Notes that the watch is said to have everything up to a revision. */
  public void progressed(long revision) {
    simulator.trace().keys(() -> name + " has reached " + revision);
    progress = Math.max(progress, revision);
  }

  /** Returns a change that the watch has not got yet. */
  public Optional<String> missing() {
    if (user == SimulatedUser.GUEST) {
      return Optional.empty();
    }
    if (!isOpen()) {
      return Optional.of(name + " is not open");
    }
    return timeline.of(range).stream()
        .filter(history -> !isNext(history, history.changes.size()))
        .findFirst()
        .map(history -> history.versions.getLast() + " has not reached " + name);
  }
}
