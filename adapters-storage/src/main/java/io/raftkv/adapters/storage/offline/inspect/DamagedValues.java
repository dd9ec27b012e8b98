package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads all values in the value files of a data folder, and names the keys or revisions of damaged
 * ones.
 */
final class DamagedValues {
  private static final int NAMED_MAX = 100;

  private final Map<Long, BitSet> read = new HashMap<>();
  private final List<String> lines = new ArrayList<>();
  private long count;

  private DamagedValues() {}

  /**
   * Returns a line for each damaged value of the sound snapshots. A start reads no value, so it
   * does not find this damage.
   *
   * @param reports the reports on the snapshots, newest first
   */
  static List<String> of(SnapshotFolder snapshots, List<FileReport> reports)
      throws IOException, UnreadableBytesException {
    DamagedValues found = new DamagedValues();
    List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
    for (int i = 0; i < reports.size(); i++) {
      long index = stored.get(i).index();
      try {
        if (reports.get(i) instanceof FileReport.Snapshot) {
          new SnapshotValues(snapshots)
              .check(stored.get(i), found::isNew, (what, why) -> found.add(what, index, why));
        }
      } catch (MalformedSnapshotException e) {
        found.lines.add(snapshots.describe(stored.get(i)) + " is corrupt " + e.getMessage());
      }
    }
    if (found.count > NAMED_MAX) {
      found.lines.add((found.count - NAMED_MAX) + " more values cannot be read");
    }
    return found.lines;
  }

  /** Snapshots share most of their values. No two records begin within the same 64 bytes. */
  private boolean isNew(long file, int offset) {
    BitSet offsets = read.computeIfAbsent(file, _ -> new BitSet());
    boolean isNew = !offsets.get(offset / 64);
    offsets.set(offset / 64);
    return isNew;
  }

  private void add(String what, long index, String why) {
    if (++count <= NAMED_MAX) {
      lines.add(why + "; it is " + what + " as of entry " + index);
    }
  }
}
