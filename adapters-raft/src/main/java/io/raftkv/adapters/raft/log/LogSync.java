package io.raftkv.adapters.raft.log;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Syncs the Raft log before Ratis opens it. A process that was killed may have written entries
 * without syncing them. Ratis takes all that it reads for flushed, and would confirm such entries.
 *
 * <p>After a failed sync, Linux keeps the pages in its cache but marks them as written. A further
 * sync then succeeds although the disk lacks them. So the bytes are written again first.
 */
public final class LogSync {
  private static final int BUFFER_BYTES = 64 << 10;

  private LogSync() {}

  /** Syncs the open segment in the folder, if there is one. Closed segments are synced already. */
  public static void syncOpenSegment(Path log) throws IOException {
    for (LogSegment segment : LogSegment.list(log)) {
      if (segment.open()) {
        rewrite(segment.file());
      }
    }
  }

  private static void rewrite(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      // A file system that copies on write needs room. Without any, the replica is closed at once.
      if (file.toFile().getUsableSpace() >= channel.size()) {
        ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
        for (long at = 0; channel.read(bytes.clear(), at) > 0; ) {
          for (bytes.flip(); bytes.hasRemaining(); ) {
            at += channel.write(bytes, at);
          }
        }
      }
      channel.force(true);
    }
  }
}
