package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentRecords;
import org.apache.ratis.server.raftlog.segmented.SegmentRecords.Entry;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads Ratis's log from its first entry to its last, and checks it. For one thread.
 *
 * <p>Ratis has two policies for a bad entry. One refuses the start, even if only an unacknowledged
 * write is torn. The other drops everything after the bad entry, even acknowledged writes.
 *
 * <p>This scan takes a bad entry for the torn end of the log only if it lies in the last, open
 * segment and no sound entry follows. Any other bad entry is damage.
 */
public final class LogScan {
  private static final byte[] HEADER = SegmentRecords.header();
  private static final Inspector NO_VISITOR = _ -> {};

  private final Path folder;

  /** Creates a scan of the folder that holds the segments. */
  public LogScan(Path folder) {
    this.folder = folder;
  }

  /** Receives the entries in their order. */
  @FunctionalInterface
  interface Visitor {
    void entry(LogEntryProto entry);
  }

  /** A visitor that keeps no entry, so entries need not be copied out of the segment's buffer. */
  @FunctionalInterface
  interface Inspector extends Visitor {}

  /**
   * An end of the log that cannot be read. It is a write that was cut short, unless the {@link
   * FlushMark} says that more was on disk.
   *
   * @param file the open segment
   * @param length the number of sound bytes in the segment
   */
  public record Torn(Path file, long length) {}

  /** The result of a scan. */
  public sealed interface Result {
    /**
     * The log is sound, except perhaps for its end.
     *
     * @param first the first entry; greater than the last if there are no entries
     * @param lastTerm the term of the last entry; 0 if there are no entries
     * @param torn null if the end can be read
     */
    record Sound(long first, long last, long lastTerm, @Nullable Torn torn) implements Result {}

    /** The log is damaged. The text says how and where. */
    record Damaged(String what) implements Result {}
  }

  /**
   * Scans the whole log.
   *
   * @throws IOException if a file cannot be read
   */
  public Result run() throws IOException {
    return runAfter(-1, NO_VISITOR);
  }

  /** Scans the log without the segments that end with this entry or earlier. */
  Result runAfter(long index, Visitor visitor) throws IOException {
    List<LogSegment> segments =
        LogSegment.list(folder).stream().filter(segment -> !segment.endsBy(index)).toList();
    try (SegmentBuffer buffer = new SegmentBuffer()) {
      return run(segments, visitor, buffer);
    }
  }

  private Result run(List<LogSegment> segments, Visitor visitor, SegmentBuffer buffer)
      throws IOException {
    long first = segments.isEmpty() ? 0 : segments.getFirst().first();
    long next = first;
    long term = 0;
    Torn torn = null;
    for (LogSegment segment : segments) {
      if (segment.first() != next) {
        return new Result.Damaged(
            "entries " + next + " to " + (segment.first() - 1) + " are missing in " + folder);
      }
      Result read = new Cursor(segment, buffer, term, visitor).read();
      if (!(read instanceof Result.Sound sound)) {
        return read;
      }
      next = sound.last() + 1;
      term = sound.lastTerm();
      torn = sound.torn();
      if (!segment.open() && next != segment.last() + 1) {
        return new Result.Damaged(
            segment.file() + " ends with entry " + (next - 1) + ", but its name says otherwise");
      }
    }
    return new Result.Sound(first, next - 1, term, torn);
  }

  /**
   * Returns the last entry that the log is known to have had, even if the log is damaged. Its term
   * is 0 if only the name of a segment shows the entry.
   */
  LogPosition lastEntry() throws IOException {
    List<LogSegment> segments = LogSegment.list(folder);
    if (segments.isEmpty()) {
      return LogPosition.NONE;
    }
    LogSegment segment = segments.getLast();
    long named = segment.open() ? segment.first() - 1 : segment.last();
    try (SegmentBuffer buffer = new SegmentBuffer()) {
      LogPosition read = new Cursor(segment, buffer, 0, NO_VISITOR).lastReadable();
      return read.index() >= named ? read : new LogPosition(0, named);
    }
  }

  /**
   * Reads one segment.
   *
   * @throws IOException if the file cannot be read
   */
  static Result read(LogSegment segment, Visitor visitor) throws IOException {
    try (SegmentBuffer buffer = new SegmentBuffer()) {
      return new Cursor(segment, buffer, 0, visitor).read();
    }
  }

  /** Native memory for one whole segment at a time. A read into the heap would copy it twice. */
  private static final class SegmentBuffer implements AutoCloseable {
    private Arena arena = Arena.ofConfined();
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    /** Returns the file's bytes, which are valid until the next call. */
    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    ByteBuffer read(Path file) throws IOException {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        int size = Math.toIntExact(channel.size());
        if (size > bytes.capacity()) {
          arena.close();
          arena = Arena.ofConfined();
          bytes = arena.allocate(size).asByteBuffer();
        }
        bytes.clear().limit(size);
        while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
          // A read may return only a part of the file.
        }
        return bytes.flip();
      }
    }

    @Override
    public void close() {
      arena.close();
    }
  }

  private static final class Cursor {
    private final LogSegment segment;
    private final Visitor visitor;
    private final ByteBuffer bytes;
    private long next;
    private long term;

    Cursor(LogSegment segment, SegmentBuffer buffer, long term, Visitor visitor)
        throws IOException {
      this.segment = segment;
      this.next = segment.first();
      this.term = term;
      this.visitor = visitor;
      bytes = buffer.read(segment.file());
    }

    Result read() {
      if (headerBytes() < HEADER.length) {
        return segment.open() && isZero(headerBytes())
            ? sound(new Torn(segment.file(), 0))
            : damaged(0, "it does not begin with the header of a segment");
      }
      int position = HEADER.length;
      while (position < bytes.limit() && bytes.get(position) != 0) {
        Entry entry = entryAt(position);
        if (entry == null || entry.proto().getIndex() != next || entry.proto().getTerm() < term) {
          return unreadable(position);
        }
        visitor.entry(entry.proto());
        term = entry.proto().getTerm();
        next++;
        position = entry.end();
      }
      return isZero(position) ? sound(null) : unreadable(position);
    }

    LogPosition lastReadable() {
      LogPosition last = LogPosition.NONE;
      for (int at = 0; at < bytes.limit(); ) {
        Entry entry = SegmentRecords.mayBeginAt(bytes, at) ? entryAt(at) : null;
        if (entry != null) {
          last = last.orLater(new LogPosition(entry.proto().getTerm(), entry.proto().getIndex()));
        }
        at = entry == null ? at + 1 : entry.end();
      }
      return last;
    }

    private Result sound(@Nullable Torn torn) {
      return new Result.Sound(segment.first(), next - 1, term, torn);
    }

    private int headerBytes() {
      int count = 0;
      while (count < HEADER.length && count < bytes.limit() && bytes.get(count) == HEADER[count]) {
        count++;
      }
      return count;
    }

    private Result unreadable(int position) {
      if (!segment.open()) {
        return damaged(position, "the entry there is damaged");
      }
      for (int at = position + 1; at < bytes.limit(); at++) {
        Entry entry = SegmentRecords.mayBeginAt(bytes, at) ? entryAt(at) : null;
        if (entry != null && entry.proto().getIndex() > next) {
          return damaged(
              position,
              "the entry there is damaged, and entry " + entry.proto().getIndex() + " follows it");
        }
      }
      return sound(new Torn(segment.file(), position));
    }

    private Result damaged(int position, String what) {
      return new Result.Damaged(segment.file() + " is damaged at offset " + position + ": " + what);
    }

    private boolean isZero(int from) {
      for (int at = from; at < bytes.limit(); at++) {
        if (bytes.get(at) != 0) {
          return false;
        }
      }
      return true;
    }

    private @Nullable Entry entryAt(int start) {
      return SegmentRecords.at(bytes, start, visitor instanceof Inspector).orElse(null);
    }
  }

  /**
   * Cuts off the torn end of the log durably.
   *
   * @throws IOException if the file cannot be written
   */
  public static void cut(Torn torn) throws IOException {
    if (torn.length() == 0) {
      FileUtils.delete(torn.file()); // its header is incomplete
    } else {
      FileUtils.truncateFile(torn.file().toFile(), torn.length());
    }
  }

  /** Removes the {@link LogSegment#leftovers} of a sound log, and returns them. */
  public static List<Path> removeLeftovers(Path log) throws IOException {
    List<Path> files = LogSegment.leftovers(log).stream().map(LogSegment::file).toList();
    for (Path file : files) {
      FileUtils.delete(file);
    }
    return files;
  }

  /** Removes the segments that end with this entry or earlier. */
  public static void removeUpTo(Path log, long index) throws IOException {
    for (LogSegment segment : LogSegment.list(log)) {
      if (segment.endsBy(index)) {
        FileUtils.delete(segment.file());
      }
    }
  }

  /** Closes the open segment of a sound log that ends with this entry, if it has any entries. */
  public static void closeOpenSegment(Path log, long last) throws IOException {
    LogSync.syncOpenSegment(log);
    for (LogSegment segment : LogSegment.list(log)) {
      if (segment.open() && segment.first() <= last) {
        Path closed = log.resolve(LogSegment.closedName(segment.first(), last));
        FileUtils.move(segment.file().toFile(), closed.toFile());
      }
    }
  }

  /** Removes the folder of a group whose log was never finished. No node relies on such a log. */
  public static void removeUnfinished(Path log) throws IOException {
    FileUtils.deleteFully(FlushMark.group(log));
  }
}
