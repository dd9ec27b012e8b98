package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Verifies all files of a cluster node and lists the damage. */
public final class MemberVerifier {
  private MemberVerifier() {}

  /**
   * Verifies a node that has an identity, and changes nothing.
   *
   * @throws IOException if the folders or the node's identity cannot be read
   */
  public static ToolResult<MemberReport> of(
      Path dataFolder, DataKeys keys, OfflineMember member, Progress progress) throws IOException {
    OfflineFolder.Work<MemberReport> work =
        folder -> new ToolResult.Done<>(verify(folder, member, progress));
    return OfflineFolder.read(dataFolder, Purpose.VERIFY_MEMBER, keys, progress, work);
  }

  private static MemberReport verify(OfflineFolder folder, OfflineMember member, Progress progress)
      throws IOException, UnreadableBytesException {
    OfflineMember.Identity identity = Objects.requireNonNull(member.identity());
    SnapshotFolder stored = new SnapshotFolder(folder.snapshots());
    FileReports reports = new FileReports(folder.log(), folder.snapshots(), stored, progress);
    Set<String> damage = new LinkedHashSet<>();
    List<FileReport> snapshots = new ArrayList<>();
    long covered = 0;
    for (SnapshotFolder.Stored one : stored.newestFirst()) {
      FileReport report = reports.of(one);
      snapshots.add(report);
      report.damage().ifPresent(damage::add);
      if (report instanceof FileReport.Snapshot sound) {
        covered = Math.max(covered, sound.summary().index());
      }
    }
    damage.addAll(DamagedValues.of(stored, snapshots));
    damage.addAll(member.damagedFiles());
    OfflineMember.Log log = member.read(covered, entry -> {});
    String wrong = StartPreview.lostEntriesReason(log, covered);
    String refusal =
        damage.isEmpty() && wrong == null // else the snapshots are read once more
            ? member.rejectionReason(snapshots.isEmpty() ? -1 : covered, List.of())
            : StartPreview.ofMember(member, stored);
    if (refusal == null && folder.found().hasStandaloneLog()) {
      refusal = folder.found().path() + " holds the log of a standalone server besides";
    }
    if (wrong != null) {
      damage.add(wrong);
      if (refusal == null) {
        covered = stored.newestFirst().getFirst().index(); // other members replace its value files
      }
    }
    if (log instanceof OfflineMember.Log.Sound sound) {
      String incomplete = member.incompleteLogReason(Math.max(covered, sound.last()));
      if (incomplete != null) {
        damage.add(incomplete);
      } else if (sound.hasLostItsEnd(covered)) {
        damage.add(
            "the log ends with entry %s, and this node had acknowledged entry %s: its end is damaged or lost, and the node gets it from the others, if there are any"
                .formatted(sound.last(), sound.acknowledged()));
      }
    }
    List<String> notes = StrayFiles.notes(folder.log(), folder.snapshots());
    return new MemberReport(identity, snapshots, log, List.copyOf(damage), notes, covered, refusal);
  }
}
