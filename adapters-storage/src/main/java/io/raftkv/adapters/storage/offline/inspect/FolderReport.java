package io.raftkv.adapters.storage.offline.inspect;

import java.util.List;

/**
 * The contents of a data folder, and what a start would do with it.
 *
 * @param snapshots the reports on the snapshots, newest first
 * @param segments the reports on the segments, in the order of their entries
 * @param durableMark the last entry that is known to be synced; 0 if unknown
 * @param damage a line for each defect, with file and offset; empty if the folder is sound
 * @param notes a line for everything else worth knowing
 */
public record FolderReport(
    List<FileReport> snapshots,
    List<FileReport> segments,
    long durableMark,
    List<String> damage,
    List<String> notes,
    Start start) {
  public FolderReport {
    snapshots = List.copyOf(snapshots);
    segments = List.copyOf(segments);
    damage = List.copyOf(damage);
    notes = List.copyOf(notes);
  }

  /** The behaviour of a server that is started with the folder. */
  public sealed interface Start {
    /**
     * The server would start.
     *
     * @param lastIndex the last entry of the log; 0 in an empty folder
     * @param snapshotIndex the last entry in the snapshot that the server would load; 0 without one
     * @param replayed the number of entries that the server would apply after the snapshot
     */
    record Proceeds(long lastIndex, long snapshotIndex, long replayed) implements Start {}

    /** The server would refuse to start, for this reason. */
    record Refuses(String why) implements Start {}
  }

  /** Returns whether nothing is damaged. */
  public boolean isSound() {
    return damage.isEmpty();
  }
}
