package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The check of a log that no other member can complete. */
public final class LoneLog {
  private LoneLog() {}

  /**
   * Returns why the only member of a group must not go on with a log whose end may exist elsewhere:
   * its last segment is missing, or the folder is an unfinished copy. Returns null for other logs.
   *
   * @param end the last entry that the node has, in its log or in a snapshot
   */
  public static @Nullable String incompleteReason(Path log, long end) throws IOException {
    FlushMark.Content mark =
        ConfigurationFile.members(log).size() == 1 ? FlushMark.read(FlushMark.group(log)) : null;
    if (mark == null
        || mark.flushed().index() <= end
        || (!mark.copied() && LogSegment.list(log).stream().anyMatch(LogSegment::open))) {
      return null;
    }
    return log
        + " ends with entry "
        + end
        + ", but this node had acknowledged entry "
        + mark.flushed().index()
        + ", and no other member has it; nothing was changed: bring the files back, or give up"
        + " those writes with raftkv recover --force-new-cluster";
  }
}
