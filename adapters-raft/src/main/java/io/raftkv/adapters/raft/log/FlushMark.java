package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.Stored;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.apache.ratis.util.FileUtils;

/**
 * A file next to the Raft log that says how far the log has been on disk. It lets a start
 * distinguish a torn write, which was never acknowledged, from the loss of acknowledged entries.
 *
 * <p>The file is created anew at each start. It is written after each flush of the log, before the
 * flush is reported to anybody. It is synced only when it is lowered, so it survives the end of the
 * process but may be older than the log after a power cut. It then claims too little, never too
 * much.
 *
 * <p>The file also holds its own creation time, as the file system reports it. No copy of a file
 * keeps the creation time of the original, so a folder that was restored from a copy is recognized.
 *
 * <p>Format 1: format u32, creation time i64 (nanoseconds; 0 if the file system keeps none), last
 * flushed entry (term i64, index i64), required entry (the same; index -1 for none), CRC32C over
 * all before it. There follow the {@link CommittedTerms}, and another such checksum. Files from
 * before 1.2.0 lack both. Thread-safe.
 */
public final class FlushMark implements Closeable {
  static final String NAME = "flushed";
  private static final int FORMAT = 1;
  private static final int OLD_BYTES = 48;
  private static final int BYTES = OLD_BYTES + CommittedTerms.BYTES + Integer.BYTES;

  private final Path path;
  private final RandomAccessFile file;
  private final long madeNanos;
  private final LogPosition required;
  private final ByteBuffer buffer = ByteBuffer.allocate(BYTES); // guarded by this
  private LogPosition flushed = LogPosition.NONE; // guarded by this
  private volatile CommittedTerms committed = CommittedTerms.NONE;

  private FlushMark(Path path, RandomAccessFile file, long madeNanos, LogPosition required) {
    this.path = path;
    this.file = file;
    this.madeNanos = madeNanos;
    this.required = required;
  }

  /**
   * The content of a mark.
   *
   * @param flushed the last entry that was on disk
   * @param required the entry that a candidate's log had to reach to get this node's vote; {@link
   *     LogPosition#NONE} if there was no limit
   * @param copied whether the file is a copy
   */
  public record Content(
      LogPosition flushed, LogPosition required, boolean copied, CommittedTerms committed) {
    /** Returns what {@link StoredLog#missing} returns for this mark. */
    LogPosition missing(LogPosition end) {
      if (copied) {
        return LogPosition.UNKNOWN;
      }
      // Only the index shows that entries are missing. The term of the mark may be that of a later
      // leader, which has sent the entry.
      LogPosition lost = end.index() < flushed.index() ? flushed : LogPosition.NONE;
      LogPosition needed = lost.orLater(required);
      return end.isBefore(needed) ? needed : LogPosition.NONE;
    }
  }

  /** Returns the folder of the Raft group, which contains the folder of the log. */
  static Path group(Path log) {
    return Objects.requireNonNull(log.getParent(), "the log lies in the folder of its group");
  }

  /** Stores how far a candidate's log must reach for this node's vote. No replica may be open. */
  public static void storeLimit(Path log, LogPosition required) throws IOException {
    create(group(log), LogPosition.NONE, required).close();
  }

  /**
   * Makes the mark of a copied log an original, because the operator says that the copy is whole
   * and the last. What the mark knows to be missing stays missing. No replica may be open.
   *
   * @return whether the mark was in doubt
   */
  public static boolean confirmMove(Path log, boolean dryRun) throws IOException {
    if (!(read(group(log)) instanceof Stored.Valid(Content mark))
        || !(mark.copied() || mark.required().isUnknown())) {
      return false;
    }
    if (!dryRun) {
      LogPosition required = mark.required().isUnknown() ? LogPosition.NONE : mark.required();
      create(group(log), mark.flushed(), required).close();
    }
    return true;
  }

  /**
   * Reads the mark in the folder of a Raft group.
   *
   * @throws IOException if the file cannot be read, or a later version has written it
   */
  public static Stored<Content> read(Path group) throws IOException {
    Path path = group.resolve(NAME);
    ByteBuffer bytes;
    try {
      bytes = ByteBuffer.wrap(Files.readAllBytes(path));
    } catch (NoSuchFileException e) {
      return new Stored.Absent<>();
    }
    if (!hasChecksum(bytes, OLD_BYTES)) {
      return new Stored.Damaged<>(path + " is damaged");
    }
    int format = bytes.getInt();
    if (format != FORMAT) {
      throw new IOException(
          path + " was written by a newer RaftKV; use that version, or a newer one");
    }
    CommittedTerms committed = CommittedTerms.NONE;
    if (bytes.limit() > OLD_BYTES) {
      if (!hasChecksum(bytes, BYTES)) {
        return new Stored.Damaged<>(path + " is damaged");
      }
      committed = CommittedTerms.read(bytes.slice(OLD_BYTES, CommittedTerms.BYTES));
    }
    long made = bytes.getLong();
    boolean copied = made != 0 && made != creationNanos(path);
    return new Stored.Valid<>(new Content(position(bytes), position(bytes), copied, committed));
  }

  private static LogPosition position(ByteBuffer bytes) {
    return new LogPosition(bytes.getLong(), bytes.getLong());
  }

  /** Creates a new mark, which replaces the existing one and keeps its committed terms. */
  public static FlushMark create(Path group, LogPosition flushed, LogPosition required)
      throws IOException {
    Path path = group.resolve(NAME);
    Path aside = group.resolve(NAME + ".tmp");
    Files.deleteIfExists(aside);
    RandomAccessFile file = new RandomAccessFile(aside.toFile(), "rw");
    try {
      // A file system without creation times reports the time of the last change instead.
      Files.setLastModifiedTime(aside, FileTime.fromMillis(0));
      FlushMark mark = new FlushMark(path, file, creationNanos(aside), required);
      if (read(group) instanceof Stored.Valid(Content former)) {
        mark.committed = former.committed();
      }
      mark.flushed(flushed);
      DurableFiles.sync(aside);
      DurableFiles.rename(aside, path);
      return mark;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Stores that the log is on disk up to this entry. */
  public synchronized void flushed(LogPosition last) throws IOException {
    flushed = last;
    write();
  }

  /** Returns the entries that the node knows to be committed. Does not wait for the disk. */
  public CommittedTerms committed() {
    return committed;
  }

  /** Stores the entries that the node knows to be committed. */
  public synchronized void storeCommitted(CommittedTerms terms) throws IOException {
    committed = terms;
    write();
  }

  private void write() throws IOException {
    buffer.clear();
    buffer.putInt(FORMAT).putLong(madeNanos);
    buffer.putLong(flushed.term()).putLong(flushed.index());
    buffer.putLong(required.term()).putLong(required.index());
    buffer.putInt(checksum(buffer, OLD_BYTES));
    committed.writeTo(buffer);
    buffer.putInt(checksum(buffer, BYTES));
    file.seek(0);
    file.write(buffer.array());
  }

  /** Stores and syncs that the log is about to be cut after this entry. */
  public void lower(LogPosition last) throws IOException {
    flushed(last);
    // An interrupt closes the channel that it hits, so this is not the channel of the open file.
    try (FileChannel channel = FileUtils.newFileChannel(path.toFile(), StandardOpenOption.WRITE)) {
      channel.force(false);
    }
  }

  private static boolean hasChecksum(ByteBuffer bytes, int end) {
    return bytes.limit() >= end && bytes.getInt(end - Integer.BYTES) == checksum(bytes, end);
  }

  private static int checksum(ByteBuffer bytes, int end) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, end - Integer.BYTES));
    return (int) crc.getValue();
  }

  private static long creationNanos(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class)
        .creationTime()
        .to(TimeUnit.NANOSECONDS);
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }
}
