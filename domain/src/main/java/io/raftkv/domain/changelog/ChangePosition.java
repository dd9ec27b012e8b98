package io.raftkv.domain.changelog;

import io.raftkv.domain.shard.RangeTransfer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * A place in the change log. Two nodes may merge the records of several groups in different orders,
 * so a position has a cursor for each group. Any node can continue from it.
 *
 * @param cursors the groups that have keys, or are about to get them, by ascending id
 * @param moving the transfers whose keys are released, and not yet acquired
 * @param unresolved the parts of transactions that lie before this place, but after their group's
 *     cursor
 */
public record ChangePosition(
    Map<Long, ChangeCursor> cursors, List<RangeTransfer> moving, List<Part> unresolved) {
  /** The writes of a transaction in one of its secondaries. */
  public record Part(long group, UUID transaction) {}

  /** Sorts the groups, and rejects a position without the first one. */
  public ChangePosition {
    cursors = Collections.unmodifiableSortedMap(new TreeMap<>(cursors));
    moving = List.copyOf(moving);
    unresolved = List.copyOf(unresolved);
    if (!cursors.containsKey(0L)) {
      throw new IllegalArgumentException("a position without the first group");
    }
  }

  /** Returns a position at which no transfer and no transaction is under way. */
  public static ChangePosition of(Map<Long, ChangeCursor> cursors) {
    return new ChangePosition(cursors, List.of(), List.of());
  }

  /** Returns the cursor of the first group. */
  public ChangeCursor first() {
    return Objects.requireNonNull(cursors.get(0L));
  }

  /** Returns the highest revision of all groups. */
  public long revision() {
    return cursors.values().stream().mapToLong(ChangeCursor::revision).max().orElseThrow();
  }

  /** Returns whether this place lies between two pieces of a record. */
  public boolean isWithinRecord() {
    return cursors.values().stream().anyMatch(cursor -> cursor.offset() > 0);
  }

  public boolean hasShards() {
    return cursors.size() > 1;
  }

  /**
   * Returns whether all records before the other position are before this one, too. The groups that
   * both know decide, because a group begins and ends with a record of another group.
   */
  public boolean covers(ChangePosition other) {
    return cursors.entrySet().stream()
        .allMatch(
            own -> own.getValue().covers(other.cursors.getOrDefault(own.getKey(), own.getValue())));
  }

  /** Returns whether the cursors of some group show that the positions have different histories. */
  public boolean contradicts(ChangePosition other) {
    return cursors.entrySet().stream()
        .anyMatch(own -> other.contradicts(own.getKey(), own.getValue()));
  }

  boolean contradicts(long group, ChangeCursor other) {
    ChangeCursor own = cursors.get(group);
    return own != null && own.contradicts(other);
  }

  /** Returns this position with the cursors that the function makes of each group and cursor. */
  public ChangePosition withCursors(BiFunction<Long, ChangeCursor, ChangeCursor> replacement) {
    Map<Long, ChangeCursor> replaced = new TreeMap<>(cursors);
    replaced.replaceAll(replacement);
    return new ChangePosition(replaced, moving, unresolved);
  }

  /**
   * Returns the position from which a reader gets each group's last revision again, if its time is
   * known. The position has no times and no hashes, so it contradicts no history.
   */
  public ChangePosition beforeLastRevisions() {
    return withCursors(
        (_, last) ->
            last.revisionMillis() == 0
                ? last.withHash(0)
                : new ChangeCursor(last.begunRevision() - 1, 0, last.index(), last.ordinal()));
  }
}
