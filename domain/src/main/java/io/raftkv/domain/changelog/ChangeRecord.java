package io.raftkv.domain.changelog;

import io.raftkv.domain.key.StoredValue;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * All effects of one command. A reader applies a record whole or not at all.
 *
 * @param group the id of the shard; 0 for the first group
 * @param end the place after this record, with the group's revision
 * @param atMillis the group's replicated time, in milliseconds since the epoch
 * @param author the id of the user who sent the command; null if it had no sender, or changed no
 *     key
 * @param keys at most one change for each key
 */
public record ChangeRecord(
    long group,
    ChangeCursor end,
    long atMillis,
    @Nullable UUID author,
    List<KeyWrite> keys,
    List<ChangeEvent> events) {
  public ChangeRecord {
    keys = List.copyOf(keys);
    events = List.copyOf(events);
  }

  /** Returns the same record with the state hash at its end. Files do not store that hash. */
  public ChangeRecord withHash(long hash) {
    return new ChangeRecord(group, end.withHash(hash), atMillis, author, keys, events);
  }

  /** Returns the same record with other keys. */
  public ChangeRecord withKeys(List<KeyWrite> other) {
    return new ChangeRecord(group, end, atMillis, author, other, events);
  }

  /**
   * Returns the event that orders this record among those of other groups; null if there is none.
   */
  public ChangeEvent.@Nullable Ordering ordering() {
    for (ChangeEvent event : events) {
      if (event instanceof ChangeEvent.Ordering ordering) {
        return ordering;
      }
    }
    return null;
  }

  /** Returns the highest revision. A transaction has keys with the revisions of other shards. */
  public long highestRevision() {
    long highest = end.revision();
    for (KeyWrite write : keys) {
      highest = Math.max(highest, write.content() == null ? 0 : write.content().modRevision());
    }
    return highest;
  }

  /** Returns the approximate size in memory and in a file, in bytes. */
  public long approximateBytes() {
    long bytes = 128;
    for (KeyWrite write : keys) {
      bytes +=
          64 + write.key().size() + (write.content() == null ? 0 : write.content().value().size());
    }
    for (ChangeEvent event : events) {
      bytes += event.approximateBytes();
    }
    return bytes;
  }

  ChangeRecord inMemory() {
    for (KeyWrite write : keys) {
      if (write.content() != null && write.content().value() instanceof StoredValue) {
        return withKeys(keys.stream().map(KeyWrite::inMemory).toList());
      }
    }
    return this;
  }
}
