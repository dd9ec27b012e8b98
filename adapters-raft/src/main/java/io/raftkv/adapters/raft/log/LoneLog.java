package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.member.Member;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The check of a log that no other member can complete. */
public final class LoneLog {
  private LoneLog() {}

  /**
   * Returns why the only member of a group must not go on with a log that has lost its end; null if
   * it may. Only the last entry may be lost, to damage: more entries, or those of a copy, may exist
   * elsewhere.
   *
   * @param end the last entry that the node has, in its log or in a snapshot
   */
  public static @Nullable String incompleteReason(Member member, Path log, long end)
      throws IOException {
    int members = ConfigurationFile.members(log).size();
    boolean isAlone =
        member.peers().isEmpty()
            && (members == 1 || (members == 0 && !member.incarnation().wasAdmitted()));
    FlushMark.Content mark = isAlone ? FlushMark.read(FlushMark.group(log)) : null;
    if (mark == null || mark.flushed().index() <= end + (mark.copied() ? 0 : 1)) {
      return null;
    }
    return log
        + " ends with entry "
        + end
        + ", but this node had acknowledged entry "
        + mark.flushed().index()
        + ", and no other member has it; nothing was changed: bring the files back, or give up"
        + " those writes with raftkv recover (--force-new-cluster, or --to-backup with shards)";
  }
}
