package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.offline.folder.ReadOnlyFolder;
import io.raftkv.adapters.storage.recovery.Recovery;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.segment.SegmentReader;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows the contents of the log, or of one file, up to the first damage. Changes nothing. For one
 * use.
 */
public final class Dump {
  private static final int BEGINNING_BYTES = 64;

  private final Range range;
  private final DumpSink sink;
  private final Progress progress;
  private long shown;

  private Dump(Range range, DumpSink sink, Progress progress) {
    this.range = range;
    this.sink = sink;
    this.progress = progress;
  }

  /**
   * The part to show.
   *
   * @param fromIndex the index of the first log entry to show
   * @param limit the largest number of records, or of keys in a snapshot
   * @param isHistory whether to show a snapshot's history instead of its keys
   */
  public record Range(long fromIndex, long limit, boolean isHistory) {
    /** A range without limits. */
    public static final Range ALL = new Range(0, Long.MAX_VALUE);

    /** Creates a range of log entries or keys. */
    public Range(long fromIndex, long limit) {
      this(fromIndex, limit, false);
    }
  }

  public sealed interface Result {
    /** Nothing can be shown. The reason says why, and what to do. */
    record Unusable(String reason) implements Result {}

    /**
     * Everything in the range was shown.
     *
     * @param shown the number of records or keys
     */
    record Whole(long shown) implements Result {}

    /**
     * Everything was shown except for a torn tail, which is a write that was never acknowledged.
     */
    record Torn(String file, long offset, long bytes) implements Result {}

    /**
     * Everything before the damage was shown. The reason names the file, the offset and the damage.
     */
    record Damaged(String reason) implements Result {}
  }

  /**
   * Shows the log of a data folder.
   *
   * @throws IOException if a file cannot be read
   */
  public static Result ofFolder(
      Path dataFolder, DataKeys keys, Range range, DumpSink sink, Progress progress)
      throws IOException {
    OfflineFolder.Work<Result> work =
        folder ->
            new ToolResult.Done<>(ofLog(folder.log(), folder.snapshots(), range, sink, progress));
    return switch (OfflineFolder.read(dataFolder, Purpose.DUMP, keys, progress, work)) {
      case ToolResult.Done<Result>(Result shown) -> shown;
      case ToolResult.Refused<Result>(String reason) -> new Result.Unusable(reason);
    };
  }

  /** Shows the log in these folders. */
  static Result ofLog(Folder log, Folder snapshots, Range range, DumpSink sink, Progress progress)
      throws IOException, UnreadableBytesException {
    List<SegmentFile> segments =
        SegmentFile.list(log).stream().filter(segment -> segment.firstIndex() > 0).toList();
    int first = Math.max(0, Recovery.firstNeeded(segments, range.fromIndex() - 1));
    long proven = Recovery.provenInLog(log, new SnapshotFolder(snapshots));
    return new Dump(range, sink, progress)
        .segments(log, segments.subList(first, segments.size()), proven);
  }

  private Result segments(Folder log, List<SegmentFile> segments, long proven)
      throws IOException, UnreadableBytesException {
    long bytes = 0;
    for (SegmentFile segment : segments) {
      bytes += log.size(segment.name());
    }
    progress.expect(bytes);
    long next = segments.isEmpty() ? 0 : segments.getFirst().firstIndex();
    for (SegmentFile segment : segments) {
      if (segment.firstIndex() != next) {
        return new Result.Damaged(Recovery.missing(log, next, segment.firstIndex() - 1));
      }
      boolean last = segment.equals(segments.getLast());
      SegmentReader.End end = segment(log, segment, last, proven);
      if (shown >= range.limit()) {
        break;
      }
      Result result = resultAfter(log, segment, end);
      if (result != null) {
        return result;
      }
      next = end.nextIndex();
    }
    return new Result.Whole(shown);
  }

  private SegmentReader.End segment(Folder log, SegmentFile segment, boolean last, long proven)
      throws IOException, UnreadableBytesException {
    sink.segment(log.describe(segment.name()));
    return new SegmentReader(log, segment, last, proven).read(this::record);
  }

  private void record(LogEntry entry, int offset, long durableIndex) {
    if (entry.index() >= range.fromIndex() && shown < range.limit()) {
      shown++;
      sink.record(entry, offset, durableIndex);
    }
  }

  /**
   * Returns the result if the dump ends with this segment, or null if another segment may follow.
   */
  private static @Nullable Result resultAfter(
      Folder log, SegmentFile segment, SegmentReader.End end) {
    return switch (end) {
      case SegmentReader.End.Corrupt corrupt -> new Result.Damaged(corrupt.reason());
      case SegmentReader.End.Torn(int offset, int dirtyEnd, _, _, _) ->
          new Result.Torn(log.describe(segment.name()), offset, dirtyEnd - offset);
      case SegmentReader.End.Clean _, SegmentReader.End.Sealed _ -> null;
    };
  }

  /**
   * Shows one segment or snapshot. The file may be in use, and may have any name.
   *
   * @throws IOException if the file cannot be read
   */
  public static Result ofFile(
      Path file, DataKeys keys, Range range, DumpSink sink, Progress progress) throws IOException {
    Path name = file.getFileName();
    if (name == null) {
      return new Result.Unusable(file + " is not a file");
    }
    try {
      return ofFile(
          ReadOnlyFolder.holding(file, keys, progress), name.toString(), range, sink, progress);
    } catch (UnreadableBytesException e) {
      return new Result.Unusable(String.valueOf(e.getMessage()));
    }
  }

  /** Shows a file of the folder. */
  static Result ofFile(Folder folder, String name, Range range, DumpSink sink, Progress progress)
      throws IOException, UnreadableBytesException {
    ByteBuffer beginning = ByteBuffer.allocate(BEGINNING_BYTES);
    try (DiskFile file = folder.openToRead(name)) {
      file.read(beginning, 0);
    }
    boolean isSnapshot =
        SnapshotFolder.isSnapshot(name) || SnapshotReader.isBeginning(beginning.duplicate().flip());
    if (range.isHistory()) {
      return isSnapshot
          ? HistoryDump.of(folder, name, range, sink)
          : new Result.Unusable(folder.describe(name) + " is no snapshot: leave out --history");
    }
    Dump dump = new Dump(range, sink, progress);
    List<SegmentFile> segments = SegmentFile.list(folder);
    SegmentFile segment =
        segments.stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElse(SegmentFile.recognise(name, beginning.flip()));
    if (segment != null && segment.firstIndex() > 0) {
      boolean last = !segments.contains(segment) || segment.equals(segments.getLast());
      progress.expect(folder.size(name));
      Result result = resultAfter(folder, segment, dump.segment(folder, segment, last, 0));
      return result == null || dump.shown >= range.limit() ? new Result.Whole(dump.shown) : result;
    }
    if (isSnapshot) {
      if (range.fromIndex() > 0) {
        return new Result.Unusable(
            folder.describe(name) + " is a snapshot, which has no entries: leave out --from-index");
      }
      progress.expect(folder.size(name));
      return SnapshotDump.of(folder, name, range.limit(), sink);
    }
    return new Result.Unusable(
        folder.describe(name) + " is neither a segment nor a snapshot of RaftKV");
  }
}
