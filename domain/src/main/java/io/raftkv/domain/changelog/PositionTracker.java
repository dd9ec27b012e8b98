package io.raftkv.domain.changelog;

import io.raftkv.domain.shard.RangeTransfer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The position of a reader of the change log. The reader may take any batch whose beginning its
 * position {@linkplain ChangePosition#covers covers}; the tracker recognizes the records that the
 * reader has had. Not thread-safe.
 */
public final class PositionTracker {
  private final Map<Long, ChangeCursor> cursors;
  private final Set<RangeTransfer> moving;
  private final Set<ChangePosition.Part> unresolved;

  public PositionTracker(ChangePosition from) {
    cursors = new TreeMap<>(from.cursors());
    moving = new LinkedHashSet<>(from.moving());
    unresolved = new LinkedHashSet<>(from.unresolved());
  }

  /**
   * Moves past the next record of a batch. Returns false if the reader has had the record, and must
   * skip it.
   */
  public boolean advance(ChangeRecord record) {
    ChangeCursor cursor = cursors.get(record.group());
    if (cursor == null || cursor.covers(record.end())) {
      return false;
    }
    cursors.put(record.group(), cursor.max(record.end()));
    switch (record.ordering()) {
      case ChangeEvent.Released(RangeTransfer transfer) -> {
        moving.add(transfer);
        cursors.putIfAbsent(transfer.shard(), ChangeCursor.NEW_GROUP);
      }
      case ChangeEvent.Acquired(RangeTransfer transfer) -> {
        moving.remove(transfer);
        if (transfer.back()) {
          cursors.remove(transfer.shard());
        }
      }
      case ChangeEvent.Committed(UUID id, List<Long> secondaries) ->
          secondaries.forEach(group -> unresolved.add(new ChangePosition.Part(group, id)));
      case ChangeEvent.Resolved(UUID id, _) ->
          unresolved.remove(new ChangePosition.Part(record.group(), id));
      case null -> {}
    }
    return true;
  }

  /**
   * Moves to the end of a batch, after all its records. That passes the log entries that had no
   * effect.
   */
  public void finish(ChangeBatch batch) {
    batch.to().cursors().forEach(this::reach);
  }

  void reach(long group, ChangeCursor cursor) {
    cursors.computeIfPresent(group, (_, own) -> own.max(cursor));
  }

  @Nullable ChangeCursor cursor(long group) {
    return cursors.get(group);
  }

  /** Returns whether the record must wait for a release or a commit in another group. */
  boolean lacksCause(ChangeRecord record) {
    return switch (record.ordering()) {
      case ChangeEvent.Acquired(RangeTransfer transfer) -> !moving.contains(transfer);
      case ChangeEvent.Resolved(UUID id, _) ->
          !unresolved.contains(new ChangePosition.Part(record.group(), id));
      case null, default -> false;
    };
  }

  public ChangePosition position() {
    return new ChangePosition(cursors, List.copyOf(moving), List.copyOf(unresolved));
  }
}
