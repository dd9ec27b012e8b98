package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Verifies all files of a cluster node and lists the damage. */
public final class MemberVerifier {
  private MemberVerifier() {}

  public sealed interface Result {
    /** The data folder belongs to no cluster. */
    record NoMember() implements Result {}

    /** The folder cannot be verified. The reason says why, and what to do. */
    record Unusable(String reason) implements Result {}

    /** All readable files were verified. */
    record Verified(MemberReport report) implements Result {}
  }

  /**
   * Verifies the node, and changes nothing.
   *
   * @throws IOException if the folders or the node's identity cannot be read
   */
  public static Result of(Path dataFolder, DataKeys keys, OfflineMember member, Progress progress)
      throws IOException {
    try {
      OfflineMember.Identity identity = member.identity();
      return identity == null
          ? new Result.NoMember()
          : OfflineFolder.read(
              dataFolder,
              Purpose.VERIFY_MEMBER,
              keys,
              progress,
              Result.Unusable::new,
              folder -> new Result.Verified(verify(folder, identity, member, progress)));
    } catch (UnreadableBytesException e) {
      return new Result.Unusable(String.valueOf(e.getMessage()));
    }
  }

  private static MemberReport verify(
      OfflineFolder folder,
      OfflineMember.Identity identity,
      OfflineMember member,
      Progress progress)
      throws IOException, UnreadableBytesException {
    SnapshotFolder stored = new SnapshotFolder(folder.snapshots());
    FileReports reports = new FileReports(folder.log(), folder.snapshots(), stored, progress);
    List<String> damage = new ArrayList<>();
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
    String incomplete =
        log instanceof OfflineMember.Log.Sound sound
            ? member.incompleteLogReason(Math.max(covered, sound.last()))
            : null;
    if (incomplete != null) {
      damage.add(incomplete);

    } else if (log instanceof OfflineMember.Log.Sound sound && sound.hasLostItsEnd(covered)) {
      damage.add(
          "the log ends with entry "
              + sound.last()
              + ", and this node had acknowledged entry "
              + sound.acknowledged()
              + ": its end is damaged or lost, and the node gets it from the others, if there are any");
    }
    return new MemberReport(
        identity,
        snapshots,
        log,
        damage,
        StrayFiles.notes(folder.log(), folder.snapshots()),
        covered,
        refusal);
  }
}
