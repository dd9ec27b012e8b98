package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import java.util.Optional;

/** The result of reading one file of a data folder. */
public sealed interface FileReport {
  /** Returns a line about the file's damage; empty if the file is sound. */
  default Optional<String> damage() {
    return switch (this) {
      case Damaged(String file, long offset, String what, _) ->
          Optional.of(file + " is corrupt at offset " + offset + ": " + what);
      case Unreadable(String file, String why) -> Optional.of(file + " cannot be read: " + why);
      case Snapshot _, Segment _ -> Optional.empty();
    };
  }

  /** A sound snapshot: all checksums and the hash of the state match. */
  record Snapshot(String file, long bytes, SnapshotSummary summary) implements FileReport {}

  /**
   * A sound segment.
   *
   * @param bytes the size of the file, most of which may be unused
   * @param nextIndex the index after the segment's last entry
   * @param sealed whether the segment takes no more entries
   * @param tornOffset the offset of a write that was never acknowledged, which a start cuts off
   * @param tornBytes the size of that write; 0 if there is none
   */
  record Segment(
      String file,
      long bytes,
      long firstIndex,
      long nextIndex,
      boolean sealed,
      long tornOffset,
      long tornBytes)
      implements FileReport {
    public long records() {
      return nextIndex - firstIndex;
    }
  }

  /**
   * A damaged file.
   *
   * @param offset the offset of the damage
   * @param sound the number of sound records before the damage; 0 for a snapshot, which is only
   *     usable as a whole
   */
  record Damaged(String file, long offset, String what, long sound) implements FileReport {}

  /** A file that cannot be read, with the system's reason. */
  record Unreadable(String file, String why) implements FileReport {}
}
