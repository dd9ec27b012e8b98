package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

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
        try (FileChannel file = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
          file.force(true);
        }
      }
    }
  }
}
