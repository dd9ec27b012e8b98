package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Syncs the Raft log before Ratis opens it. A process that was killed may have written entries
 * without syncing them. Ratis takes all that it reads for flushed, and would confirm such entries.
 */
public final class LogSync {
  private LogSync() {}

  /** Syncs the open segment in the folder, if there is one. Closed segments are synced already. */
  public static void syncOpenSegment(Path log) throws IOException {
    for (LogSegment segment : LogSegment.list(log)) {
      if (segment.open()) {
        DurableFiles.sync(segment.file());
      }
    }
  }
}
