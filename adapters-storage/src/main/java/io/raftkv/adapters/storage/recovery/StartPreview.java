package io.raftkv.adapters.storage.recovery;

import static io.raftkv.application.port.log.OfflineMember.Log.gapReason;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A check whether the snapshots and the log of a group allow a start. It keeps no keys, and changes
 * nothing.
 */
public final class StartPreview {
  private StartPreview() {}

  /** Returns why a standalone server would refuse to start; null if it would start. */
  public static @Nullable String ofStandalone(Folder log, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    return new Recovery(log, snapshots, RecoveryTarget.CHECK).run()
            instanceof Recovery.Result.Refused refused
        ? refused.reason()
        : null;
  }

  /** Returns why a member could not start without a repair; null if it could. */
  public static @Nullable String ofMember(OfflineMember member, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    // Other members replace missing value files.
    RecoveryTarget target = member.hasPeers() ? SnapshotFolder::verify : RecoveryTarget.CHECK;
    List<SnapshotStore.Skipped> skipped = new ArrayList<>();
    SnapshotHeader sound = target.loadNewest(snapshots, skipped);
    long covered = sound == null ? -1 : sound.view().appliedIndex();
    // Only this reading decodes the batches.
    String unreadable = lostEntriesReason(member.read(covered, _ -> {}), covered);
    String reason = member.rejectionReason(covered, skipped);
    return reason == null ? unreadable : reason;
  }

  /** Returns why the log does not continue the snapshot that ends with this entry, or null. */
  public static @Nullable String lostEntriesReason(OfflineMember.Log log, long covered) {
    return switch (log) {
      case OfflineMember.Log.Missing _ -> null; // the member reports it if that is an error
      case OfflineMember.Log.Damaged(String what) -> what;
      case OfflineMember.Log.Sound(String folder, long first, long last, _, _, _) ->
          last < first ? null : gapReason("a sound snapshot", covered, folder, first - 1);
    };
  }
}
