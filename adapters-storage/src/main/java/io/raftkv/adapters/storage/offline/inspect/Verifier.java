package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.recovery.Recovery;
import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a whole data folder and lists the damage. First it runs the recovery, with the same code
 * as a start. Then it reads the files that the recovery did not need or did not reach.
 */
public final class Verifier {
  private final Folder log;
  private final SnapshotFolder snapshots;
  private final FileReports reports;
  private final List<String> damage = new ArrayList<>();
  private long marked;

  private Verifier(Folder log, SnapshotFolder snapshots, FileReports reports) {
    this.log = log;
    this.snapshots = snapshots;
    this.reports = reports;
  }

  /**
   * Verifies the data folder, and changes nothing.
   *
   * @throws IOException if the folders cannot be read; an unreadable file is reported as damage
   */
  public static ToolResult<FolderReport> of(Path dataFolder, DataKeys keys, Progress progress)
      throws IOException {
    return OfflineFolder.read(
        dataFolder,
        Purpose.VERIFY_ALONE,
        keys,
        progress,
        folder -> new ToolResult.Done<>(of(folder.log(), folder.snapshots(), progress)));
  }

  /** Verifies these folders, which nobody may change meanwhile. */
  static FolderReport of(Folder log, Folder snapshots, Progress progress)
      throws IOException, UnreadableBytesException {
    SnapshotFolder stored = new SnapshotFolder(snapshots);
    FileReports reports = new FileReports(log, snapshots, stored, progress);
    return new Verifier(log, stored, reports).report(StrayFiles.notes(log, snapshots));
  }

  private FolderReport report(List<String> notes) throws IOException, UnreadableBytesException {
    List<SnapshotFolder.Stored> stored = snapshots.newestFirst();
    List<SegmentFile> all = SegmentFile.list(log);
    List<SegmentFile> segments = all.stream().filter(one -> one.firstIndex() > 0).toList();
    FolderReport.Start start = start();
    List<FileReport> ofSnapshots = new ArrayList<>();
    for (SnapshotFolder.Stored one : stored) {
      ofSnapshots.add(reports.of(one));
    }
    List<Long> sound = sound(ofSnapshots);
    readMark();
    long proven = !sound.isEmpty() && sound.getFirst() >= marked ? 0 : marked;
    List<FileReport> ofSegments = new ArrayList<>();
    for (SegmentFile one : segments) {
      ofSegments.add(reports.of(one, one.equals(segments.getLast()), proven));
    }
    ofSnapshots.forEach(report -> report.damage().ifPresent(damage::add));
    ofSegments.forEach(report -> report.damage().ifPresent(damage::add));
    damage.addAll(DamagedValues.of(snapshots, ofSnapshots));
    for (SegmentFile one : all) {
      if (!segments.contains(one)) {
        damage.add(log.describe(one.name()) + " is not the name of a segment");
      }
    }
    if (stored.isEmpty() || !sound.isEmpty()) {
      findGaps(segments, ofSegments, oldestNeeded(ofSnapshots, sound));
    }
    if (damage.isEmpty() && start instanceof FolderReport.Start.Refuses(String why)) {
      damage.add(why);
    }
    return new FolderReport(ofSnapshots, ofSegments, marked, damage, notes, start);
  }

  private FolderReport.Start start() throws UnreadableBytesException {
    try {
      return switch (new Recovery(log, snapshots, reports).run()) {
        case Recovery.Result.Recovered recovered ->
            new FolderReport.Start.Proceeds(
                recovered.lastIndex(), recovered.snapshotIndex(), recovered.replayed());
        case Recovery.Result.Refused refused -> new FolderReport.Start.Refuses(refused.what());
      };
    } catch (IOException e) {
      return new FolderReport.Start.Refuses(IoErrors.describe(e));
    }
  }

  private void readMark() throws UnreadableBytesException {
    try {
      marked = DurableMark.read(log);
      long bad = DurableMark.firstBadSlot(log);
      if (bad >= 0) {
        damage.add(
            log.describe(DurableMark.NAME)
                + " is corrupt at offset "
                + bad
                + ": a slot that does not check; a start does without it");
      }
    } catch (IOException e) {
      damage.add(log.describe(DurableMark.NAME) + " cannot be read: " + IoErrors.describe(e));
    }
  }

  /** Returns the last entry of the oldest snapshot that a start may have to use. */
  private static long oldestNeeded(List<FileReport> ofSnapshots, List<Long> sound) {
    List<Long> kept =
        sound(ofSnapshots.subList(0, Math.min(SnapshotFolder.KEPT, ofSnapshots.size())));
    if (!kept.isEmpty()) {
      return kept.getLast();
    }
    return sound.isEmpty() ? 0 : sound.getFirst();
  }

  private static List<Long> sound(List<FileReport> ofSnapshots) {
    List<Long> indexes = new ArrayList<>();
    for (FileReport report : ofSnapshots) {
      if (report instanceof FileReport.Snapshot snapshot) {
        indexes.add(snapshot.summary().index());
      }
    }
    return indexes;
  }

  /**
   * Adds missing entries to the damage. The log must reach back to each kept snapshot, in case the
   * newer one is damaged.
   */
  private void findGaps(List<SegmentFile> segments, List<FileReport> found, long oldestSnapshot) {
    int first = Recovery.firstNeeded(segments, oldestSnapshot);
    if (first < 0) {
      long missing = segments.getFirst().firstIndex() - 1;
      damage.add(Recovery.missing(log, oldestSnapshot + 1, missing));
    }
    for (int i = Math.max(first, 0) + 1; i < segments.size(); i++) {
      long begins = segments.get(i).firstIndex();
      if (found.get(i - 1) instanceof FileReport.Segment before && before.nextIndex() < begins) {
        damage.add(Recovery.missing(log, before.nextIndex(), begins - 1));
      }
    }
  }
}
