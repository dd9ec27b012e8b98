package io.raftkv.bootstrap.tools.folder;

import io.raftkv.adapters.raft.OfflineRaftMember;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.restore.StoppedMember;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.ReportText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a member whose folders were moved by a copy vote again, without asking the other members.
 */
final class MoveConfirmation {
  private MoveConfirmation() {}

  /** Confirms the logs of all groups of a stopped node, and returns the lines for the operator. */
  static List<String> run(NodeFolders node, boolean dryRun) throws IOException {
    int confirmed =
        StoppedMember.with(node.data(), node.keys(), () -> confirm(node, dryRun))
            .orElseThrow(ToolException::failed);
    if (confirmed == 0) {
      return List.of("No log of this node is a copy; nothing was changed");
    }
    String logs = ReportText.count(confirmed, "log");
    return dryRun
        ? List.of(logs + " would be confirmed; nothing was changed")
        : List.of(
            "Confirmed " + logs + ". Start the node; it votes again",
            "Remove the folders from which it was copied: no server may start with them");
  }

  private static ToolResult<Integer> confirm(NodeFolders node, boolean dryRun) throws IOException {
    List<OfflineRaftMember> members = new ArrayList<>(List.of(node.member()));
    for (NodeFolders shard : node.shards()) {
      if (Files.exists(shard.data().resolve(DataDirectory.MEMBER))) {
        members.add(shard.member());
      }
    }
    for (OfflineRaftMember member : members) {
      String reason = member.unconfirmableReason();
      if (reason != null) {
        return new ToolResult.Refused<>(reason + "; nothing was changed: copy the folders again");
      }
    }
    int confirmed = 0;
    for (OfflineRaftMember member : members) {
      confirmed += member.confirmMove(dryRun) ? 1 : 0;
    }
    return new ToolResult.Done<>(confirmed);
  }
}
