package io.raftkv.adapters.storage.recovery;

import static io.raftkv.application.port.log.OfflineMember.Log.gapReason;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A check whether the snapshots and the log of a group allow a start. It keeps no keys, and changes
 * nothing.
 */
public final class StartPreview {
  private static final RecoveryTarget CHECK =
      (snapshots, stored) -> snapshots.load(stored, new StateCheck());

  private StartPreview() {}

  /** Returns why a standalone server would refuse to start; null if it would start. */
  public static @Nullable String ofStandalone(Folder log, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    return new Recovery(log, snapshots, CHECK).run() instanceof Recovery.Result.Refused refused
        ? refused.reason()
        : null;
  }

  /** Returns why a member could not start without a repair; null if it could. */
  public static @Nullable String ofMember(OfflineMember member, SnapshotFolder snapshots)
      throws IOException, UnreadableBytesException {
    boolean hasPeers = member.hasPeers();
    List<SnapshotFolder.Stored> all = snapshots.newestFirst();
    String damage = "";
    long covered = -1;
    for (SnapshotFolder.Stored stored : all) {
      try {
        // Other members replace missing value files.
        var _ = hasPeers ? snapshots.verify(stored) : CHECK.load(snapshots, stored);
        covered = stored.index();
        break;
      } catch (MalformedSnapshotException e) {
        damage = snapshots.describe(stored) + " is corrupt " + e.getMessage() + "; ";
      }
    }
    long held = covered;
    long required = hasPeers || damage.isEmpty() ? -1 : all.getFirst().index();
    return switch (member.read(-1, _ -> {})) {
      case OfflineMember.Log.Damaged(String what) -> what;
      case OfflineMember.Log.Sound log
          when lostEntriesReason(log, held) != null || log.last() < required ->
          damage + "some entries are neither in a sound snapshot nor in " + log.folder();
      case OfflineMember.Log.Sound log -> {
        String incomplete = member.incompleteLogReason(Math.max(covered, log.last()));
        yield incomplete == null ? member.rejectionReason() : incomplete;
      }
      case OfflineMember.Log.Missing _ -> member.rejectionReason();
    };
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
