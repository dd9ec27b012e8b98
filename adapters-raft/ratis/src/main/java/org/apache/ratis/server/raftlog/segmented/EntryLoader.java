package org.apache.ratis.server.raftlog.segmented;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Reads entries of a segment that are not in its cache. The caller holds the segment's lock.
 *
 * <p>Ratis's loader reads the whole file into the heap, and cannot read one that is being written.
 * This class reads only the wanted entry and a few after it.
 */
final class EntryLoader extends LogSegment.LogEntryLoader {
  private static final int AHEAD_BYTES = 32 << 10;

  private final LogSegment segment;

  EntryLoader(LogSegment segment) {
    segment.super(null);
    this.segment = segment;
  }

  @Override
  public LogEntryProto load(LogSegment.LogRecord wanted) throws IOException {
    try (InputStream file = open()) {
      file.skipNBytes(wanted.getOffset());
      InputStream in = new BufferedInputStream(file);
      LogEntryProto entry = read(in, wanted);
      for (long index = entry.getIndex() + 1; ; index++) {
        LogSegment.LogRecord next = segment.getLogRecord(index);
        if (next == null
            || next.getOffset() - wanted.getOffset() > AHEAD_BYTES
            || segment.getEntryFromCache(next.getTermIndex()) != null) { // maybe not written yet
          return entry;
        }
        segment.putEntryCache(next.getTermIndex(), read(in, next), LogSegment.Op.LOAD_SEGMENT_FILE);
      }
    }
  }

  private LogEntryProto read(InputStream in, LogSegment.LogRecord record) throws IOException {
    return SegmentRecords.read(in)
        .filter(entry -> record.getTermIndex().equals(TermIndex.valueOf(entry)))
        .orElseThrow(
            () -> new IOException(segment.getFile() + " is damaged at byte " + record.getOffset()));
  }

  /** Opens the file. It gets its new name some time after the segment was closed or cut. */
  private InputStream open() throws IOException {
    try {
      return new FileInputStream(segment.getFile());
    } catch (FileNotFoundException notRenamedYet) {
      String anyName = "log_(inprogress_)?" + segment.getStartIndex() + "(-[0-9]+)?";
      File[] files =
          segment.getFile().getParentFile().listFiles((_, name) -> name.matches(anyName));
      try {
        return new FileInputStream(
            files == null || files.length == 0 ? segment.getFile() : files[0]);
      } catch (FileNotFoundException renamedMeanwhile) {
        return new FileInputStream(segment.getFile());
      }
    }
  }
}
