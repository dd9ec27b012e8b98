package io.raftkv.domain.changelog;

import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the records of several groups by their times. Whatever the clocks say, keys are released
 * before they are acquired, and a transaction is one record after the earlier changes of its keys.
 *
 * <p>Each group is read twice, in two rounds. The second round has every write that was
 * acknowledged before a record of the first round began. So the merge ends with the first round,
 * and no write comes before one that it followed. Not thread-safe.
 */
public final class ChangeMerge {
  private static final Comparator<Input> BY_TIME =
      Comparator.comparingLong(input -> input.records.element().atMillis());

  private final ChangePosition from;
  private final PositionTracker tracker;
  private final Map<Long, Input> inputs = new TreeMap<>();
  private final Map<ChangePosition.Part, ChangeRecord> parts = new HashMap<>();
  private final List<ChangeRecord> merged = new ArrayList<>();

  /** The records of one group that are not merged yet. */
  private static final class Input {
    private final Deque<ChangeRecord> records = new ArrayDeque<>();
    private final GroupChanges first;
    private GroupChanges last;
    private int leftOfFirst;

    Input(GroupChanges first) {
      this.first = first;
      this.last = first;
      this.leftOfFirst = first.records().size();
    }

    boolean hasUnread() {
      return last.end() == ChangeBatch.End.PARTIAL;
    }
  }

  public ChangeMerge(ChangePosition from) {
    this.from = from;
    this.tracker = new PositionTracker(from);
  }

  /** Adds the result of a round for a group. A partial result needs no second round. */
  public void add(long group, GroupChanges changes) {
    Input input = inputs.computeIfAbsent(group, _ -> new Input(changes));
    input.last = changes;
    input.records.addAll(changes.records());
    for (List<ChangeRecord> records : List.of(changes.records(), changes.laterParts())) {
      for (ChangeRecord record : records) {
        if (record.ordering() instanceof ChangeEvent.Resolved(UUID id, _)) {
          parts.put(new ChangePosition.Part(group, id), record);
        }
      }
    }
  }

  /**
   * Returns the merged records; null if the position contradicts them, so that a record would wait
   * forever.
   *
   * @param askedMillis the time before the first round
   */
  public @Nullable ChangeBatch finish(long storeId, long askedMillis) {
    if (inputs.values().stream().anyMatch(this::waitsForever)) {
      return null;
    }
    for (Input next = next(); next != null; next = next()) {
      ChangeRecord record = next.records.remove();
      next.leftOfFirst--;
      var _ = tracker.advance(record);
      merged.add(whole(record));
      if (record.ordering() instanceof ChangeEvent.Released(RangeTransfer transfer)
          && !inputs.containsKey(transfer.shard())) {
        // The new group must be read first.
        return batch(storeId, mergedUntilMillis(), ChangeBatch.End.PARTIAL);
      }
    }
    if (inputs.values().stream()
        .anyMatch(input -> input.leftOfFirst > 0 || input.first.end() == ChangeBatch.End.PARTIAL)) {
      return batch(storeId, mergedUntilMillis(), ChangeBatch.End.PARTIAL);
    }
    List<ChangeBatch.End> ends =
        inputs.values().stream().map(input -> input.first.end()).distinct().toList();
    return batch(
        storeId, askedMillis, ends.size() == 1 ? ends.getFirst() : ChangeBatch.End.CURRENT);
  }

  /**
   * Returns the time up to which a partial batch has all writes; 0 if it is empty. A record that
   * waits for another group may be older than those that were merged.
   */
  private long mergedUntilMillis() {
    return inputs.values().stream()
        .filter(input -> !input.records.isEmpty())
        .mapToLong(input -> input.records.element().atMillis())
        .reduce(merged.isEmpty() ? 0 : merged.getLast().atMillis(), Math::min);
  }

  private ChangeBatch batch(long storeId, long completeMillis, ChangeBatch.End end) {
    inputs.forEach(
        (group, input) -> {
          if (input.records.isEmpty()) {
            tracker.reach(group, input.last.to());
          }
        });
    return new ChangeBatch(storeId, from, tracker.position(), completeMillis, end, merged);
  }

  /** Returns the group whose record comes next; null if that is not known yet. */
  private @Nullable Input next() {
    Input earliest = null;
    for (Input input : inputs.values()) {
      ChangeRecord head = input.records.peek();
      if (head == null && input.hasUnread()) {
        return null;
      }
      if (head != null
          && (earliest == null || BY_TIME.compare(input, earliest) < 0)
          && !followsOthers(head)) {
        earliest = input;
      }
    }
    return earliest == null || earliest.leftOfFirst == 0 || lacksPart(earliest.records.element())
        ? null
        : earliest;
  }

  /** Returns whether records of other groups must come before this one. */
  private boolean followsOthers(ChangeRecord record) {
    if (record.ordering() instanceof ChangeEvent.Committed(UUID id, List<Long> secondaries)) {
      return secondaries.stream()
          .anyMatch(group -> !hasPrepared(new ChangePosition.Part(group, id)));
    }
    return tracker.lacksCause(record);
  }

  /**
   * Returns false if the merge may not have reached the moment at which the part's keys were
   * locked.
   */
  private boolean hasPrepared(ChangePosition.Part part) {
    Input input = inputs.get(part.group());
    ChangeCursor cursor = tracker.cursor(part.group());
    if (input == null || cursor == null || cursor.equals(ChangeCursor.NEW_GROUP)) {
      return false;
    }
    ChangeRecord written = parts.get(part);
    return (written != null && written.ordering() instanceof ChangeEvent.Resolved(_, long prepared))
        ? cursor.revision() >= prepared
        : input.first.end()
            != ChangeBatch.End.PARTIAL; // the commit then waits, and all later writes
  }

  private boolean lacksPart(ChangeRecord record) {
    return record.ordering() instanceof ChangeEvent.Committed(UUID id, List<Long> secondaries)
        && secondaries.stream()
            .anyMatch(group -> !parts.containsKey(new ChangePosition.Part(group, id)));
  }

  /**
   * Moves the keys of a transaction's parts to its commit. Their intents kept all other writes away
   * meanwhile.
   */
  private ChangeRecord whole(ChangeRecord record) {
    if (record.ordering() instanceof ChangeEvent.Committed(UUID id, List<Long> secondaries)) {
      List<KeyWrite> keys = new ArrayList<>(record.keys());
      ChangeRecord whole = record;
      for (long group : secondaries) {
        ChangeRecord part = Objects.requireNonNull(parts.get(new ChangePosition.Part(group, id)));
        keys.addAll(part.keys());
        whole = part.label() == null ? whole : whole.writtenAs(part);
      }
      return whole.withKeys(keys);
    }
    return record.ordering() instanceof ChangeEvent.Resolved
        ? record.withKeys(List.of()).withoutLabel()
        : record;
  }

  /**
   * Returns whether a group's next record has a cause that neither the position nor the second
   * round has.
   */
  private boolean waitsForever(Input waiting) {
    if (waiting.leftOfFirst == 0 || !tracker.lacksCause(waiting.records.element())) {
      return false;
    }
    UUID transaction =
        waiting.records.element().ordering() instanceof ChangeEvent.Resolved(UUID id, _)
            ? id
            : null;
    Predicate<ChangeRecord> mayLeadToCause =
        record ->
            record.ordering() instanceof ChangeEvent.Released
                || (record.ordering() instanceof ChangeEvent.Committed(UUID id, _)
                    && id.equals(transaction));
    return inputs.values().stream()
        .filter(other -> !other.equals(waiting))
        .noneMatch(other -> other.hasUnread() || other.records.stream().anyMatch(mayLeadToCause));
  }
}
