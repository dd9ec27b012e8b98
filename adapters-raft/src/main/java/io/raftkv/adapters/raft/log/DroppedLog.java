package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.util.FileUtils;

/**
 * The mark of a node that has lost or removed its whole log, and gets the entries again. Those
 * entries may name former members. So until the node has caught up, its own list of members proves
 * nothing about a quorum.
 */
public final class DroppedLog {
  private final Path log;
  private final Path mark;
  private final Path aside;

  /** Creates a view of the folder that holds the log. */
  public DroppedLog(Path log) {
    this.log = log;
    this.mark = log.resolveSibling("log-dropped");
    this.aside = log.resolveSibling("dropped-segments");
  }

  /**
   * Moves all segments aside, where they stay until the node has their entries again. The limit on
   * the node's votes is stored first, so a crash does no harm.
   *
   * @param required the last entry that the node may have acknowledged
   */
  public void drop(LogPosition required) throws IOException {
    mark();
    FlushMark.storeLimit(log, required);
    FileUtils.createDirectories(aside);
    var _ = LogScan.removeLeftovers(log); // they would pass for segments afterwards
    for (LogSegment segment : LogSegment.list(log).reversed()) {
      Path target = aside.resolve(segment.file().getFileName());
      for (int i = 2; Files.exists(target); i++) { // an earlier repair has not finished
        target = aside.resolve(segment.file().getFileName() + "." + i);
      }
      FileUtils.move(segment.file().toFile(), target.toFile());
    }
  }

  /** Creates the mark durably. */
  public void mark() throws IOException {
    DurableFiles.replace(mark, "");
  }

  public boolean isMarked() {
    return !Files.notExists(mark);
  }

  /**
   * Removes the mark and the old segments, once the node has all entries that it had acknowledged.
   */
  public void unmark() throws IOException {
    if (Files.exists(aside)) {
      LogSync.syncOpenSegment(log);
      FileUtils.deleteFully(aside);
    }
    Files.deleteIfExists(mark);
  }
}
