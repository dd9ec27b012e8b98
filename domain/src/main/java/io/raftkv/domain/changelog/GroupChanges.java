package io.raftkv.domain.changelog;

import java.util.List;

/**
 * The next records of one group, before they are merged with those of others.
 *
 * @param to the place from which to read on. It contradicts the reader's place if the group has had
 *     another state there; the result then is partial, and has no records
 * @param laterParts the later records that resolve transactions which were prepared before {@code
 *     to}
 */
public record GroupChanges(
    List<ChangeRecord> records,
    ChangeCursor to,
    ChangeBatch.End end,
    List<ChangeRecord> laterParts) {
  public GroupChanges {
    records = List.copyOf(records);
    laterParts = List.copyOf(laterParts);
  }

  /** Returns the same changes with their values in the heap. May read the disk. */
  public GroupChanges inMemory() {
    return new GroupChanges(inMemory(records), to, end, inMemory(laterParts));
  }

  private static List<ChangeRecord> inMemory(List<ChangeRecord> records) {
    return records.stream().map(ChangeRecord::inMemory).toList();
  }
}
