package io.raftkv.adapters.raft.log;

import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads earlier batches from Ratis's log, to rebuild a state while no server uses the log.
 *
 * <p>A log can have entries that the cluster has replaced. If it has the last of the wanted
 * entries, of the same term, then Raft guarantees that all entries before are right, too. The
 * caller ensures that: it compares the index and the term of the state that the entries lead to.
 */
public final class RatisLogPrefix implements LogPrefix {
  private final Path folder;
  private final BatchCodec codec;
  private final BatchCipher cipher;

  /** Creates an object for the segments in the folder, whose batches have the codec's format. */
  public RatisLogPrefix(Path folder, BatchCodec codec, BatchCipher cipher) {
    this.folder = folder;
    this.codec = codec;
    this.cipher = cipher;
  }

  @Override
  public boolean reachBackTo(long first, long last, long bytes) throws IOException {
    List<LogSegment> segments = LogSegment.list(folder);
    return !segments.isEmpty()
        && segments.getFirst().first() <= first
        && LogSize.of(folder).bytes() <= bytes;
  }

  @Override
  public void read(long first, long last, Consumer<LogEntry> into)
      throws IOException, UnreadableBytesException {
    Consumer<LogEntry> wanted =
        entry -> {
          if (entry.index() <= last) {
            into.accept(entry);
          }
        };
    var _ =
        new BatchReader(codec, cipher, first - 1, wanted).read(folder); // the log is checked later
  }
}
