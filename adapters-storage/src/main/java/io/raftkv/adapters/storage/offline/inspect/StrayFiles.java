package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.value.ValueFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the files of a data folder that hold no part of its state. */
final class StrayFiles {
  private static final String TEMPORARY = ".tmp";

  private StrayFiles() {}

  /** Returns a line for each such file that people may want to know about. */
  static List<String> notes(Folder log, Folder snapshots) throws IOException {
    List<String> notes = new ArrayList<>();
    for (String name : snapshots.list()) {
      if (SnapshotFolder.isSetAside(name)) {
        notes.add(snapshots.describe(name) + " is damaged, and a start has set it aside before");
      } else if (SnapshotFolder.isUnfinished(name)) {
        notes.add(snapshots.describe(name) + " was never finished; a start removes it");
      } else if (!SnapshotFolder.isSnapshot(name) && !ValueFormat.isValueFile(name)) {
        notes.add(unknownFile(snapshots, name));
      }
    }
    Set<String> segments =
        SegmentFile.list(log).stream().map(SegmentFile::name).collect(Collectors.toSet());
    Set<String> known = Set.of(DataDirectory.LOCK, DurableMark.NAME);
    for (String name : log.list()) {
      if (!segments.contains(name) && !known.contains(name) && !name.endsWith(TEMPORARY)) {
        notes.add(unknownFile(log, name));
      }
    }
    return notes;
  }

  private static String unknownFile(Folder folder, String name) {
    return folder.describe(name) + " is no file of RaftKV's; a start passes it over";
  }
}
