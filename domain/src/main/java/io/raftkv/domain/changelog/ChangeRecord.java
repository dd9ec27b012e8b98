package io.raftkv.domain.changelog;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.label.ChangeLabel;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * All effects of one command. A reader applies a record whole or not at all.
 *
 * <p>The first keys of a large record may come before it, as {@linkplain #isPiece pieces}. They
 * take effect only with that record, and may overlap it and each other.
 *
 * @param group the id of the shard; 0 for the first group
 * @param end the place after this record, with the group's revision
 * @param atMillis the group's replicated time, in milliseconds since the epoch
 * @param author the id of the user who sent the command; null if it had no sender, or changed no
 *     key
 * @param keys at most one change for each key
 * @param label null if the writer gave none, and in a piece
 */
public record ChangeRecord(
    long group,
    ChangeCursor end,
    long atMillis,
    @Nullable UUID author,
    List<KeyWrite> keys,
    List<ChangeEvent> events,
    @Nullable ChangeLabel label) {
  public ChangeRecord {
    keys = List.copyOf(keys);
    events = List.copyOf(events);
  }

  /** Creates a record without a label. */
  public ChangeRecord(
      long group,
      ChangeCursor end,
      long atMillis,
      @Nullable UUID author,
      List<KeyWrite> keys,
      List<ChangeEvent> events) {
    this(group, end, atMillis, author, keys, events, null);
  }

  /** Returns the same record for a reader that knows no labels. */
  public ChangeRecord withoutLabel() {
    return label == null ? this : new ChangeRecord(group, end, atMillis, author, keys, events);
  }

  /** Returns this record with the author and label of a part, unless it has keys of its own. */
  ChangeRecord writtenAs(ChangeRecord part) {
    return keys.isEmpty() && label == null
        ? new ChangeRecord(group, end, atMillis, part.author, keys, events, part.label)
        : this;
  }

  /** Returns whether this has only some keys of its group's next record. */
  public boolean isPiece() {
    return end.offset() > 0;
  }

  public boolean isPieceOf(ChangeRecord record) {
    return isPiece()
        && group == record.group
        && end.index() == record.end.index()
        && atMillis == record.atMillis;
  }

  /**
   * Returns pieces of at most this size or of one key, and then this record with the remaining
   * keys. The ends of those pieces are no places to read from.
   */
  public List<ChangeRecord> split(long bytesMax) {
    List<ChangeRecord> pieces = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      if (i > from && bytes + keys.get(i).approximateBytes() > bytesMax) {
        pieces.add(
            new ChangeRecord(
                group,
                end.withHash(0).withOffset(i),
                atMillis,
                author,
                keys.subList(from, i),
                List.of()));
        from = i;
        bytes = 0;
      }
      bytes += keys.get(i).approximateBytes();
    }
    pieces.add(withKeys(keys.subList(from, keys.size())));
    return pieces;
  }

  /** Returns the same record with the state hash at its end. Files do not store that hash. */
  public ChangeRecord withHash(long hash) {
    return new ChangeRecord(group, end.withHash(hash), atMillis, author, keys, events, label);
  }

  /** Returns the same record with other keys. */
  public ChangeRecord withKeys(List<KeyWrite> other) {
    return new ChangeRecord(group, end, atMillis, author, other, events, label);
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
    long bytes = 128L + (label == null ? 0 : label.approximateBytes());
    for (KeyWrite write : keys) {
      bytes += write.approximateBytes();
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

  /** Returns the {@link BatchFormat} that the record needs. */
  public int format() {
    return ChangeEvent.formatOf(events);
  }
}
