package org.apache.ratis.server.raftlog.segmented;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.SizeInBytes;

/**
 * Finds the offsets of the entries in a closed segment, without reading their batches. Ratis would
 * copy each batch three times, and drop it. The node has verified all checksums just before it
 * opens a log, and each later read of an entry verifies its checksum again.
 */
final class SegmentIndexes {
  private SegmentIndexes() {}

  static LogSegment loadSegment(
      RaftStorage storage,
      File file,
      LogSegmentStartEnd range,
      SizeInBytes entryMax,
      boolean isCached,
      Consumer<LogEntryProto> consumer,
      SegmentedRaftLogMetrics metrics,
      SegmentedRaftLogCache caller)
      throws IOException {
    if (!isCached && !range.isOpen()) {
      LogSegment segment = LogSegment.newLogSegment(storage, range, entryMax, metrics);
      List<LogEntryProto> withoutBatch = index(file, range, segment);
      if (segment.getTotalFileSize() == file.length()) { // else Ratis has to repair the file
        withoutBatch.forEach(consumer);
        return segment;
      }
    }
    return LogSegment.loadSegment(storage, file, range, entryMax, isCached, consumer, metrics);
  }

  /** Adds the file's entries to the segment, and returns those that have no batch. */
  private static List<LogEntryProto> index(File file, LogSegmentStartEnd range, LogSegment segment)
      throws IOException {
    List<LogEntryProto> withoutBatch = new ArrayList<>();
    try (Arena arena = Arena.ofConfined();
        FileChannel channel = FileChannel.open(file.toPath())) {
      ByteBuffer bytes =
          channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena).asByteBuffer();
      CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      in.enableAliasing(true);
      in.skipRawBytes(SegmentedRaftLogFormat.getHeaderLength());
      for (long index = range.getStartIndex(); index <= range.getEndIndex(); index++) {
        LogEntryProto entry = SegmentRecords.readUnchecked(in);
        segment.append(false, entry, LogSegment.Op.LOAD_SEGMENT_FILE, true);
        if (!entry.hasStateMachineLogEntry()) { // Ratis keeps these beyond the mapping's end
          withoutBatch.add(LogEntryProto.parseFrom(entry.toByteArray()));
        }
      }
    }
    return withoutBatch;
  }
}
