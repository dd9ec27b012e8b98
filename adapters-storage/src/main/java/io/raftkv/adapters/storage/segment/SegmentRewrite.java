package io.raftkv.adapters.storage.segment;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.DiskOutputStream;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes a segment again with the current key of its folder, or without encryption. The entries
 * stay the same. No log may use the folder meanwhile.
 */
public final class SegmentRewrite {
  /** The name of the new file until it is whole. */
  public static final String TEMPORARY = "rewritten.tmp";

  private static final int ZEROS_BYTES = 64 * 1024;

  private final Folder folder;
  private final ByteBuffer old;
  private final SegmentReader.End end;

  private SegmentRewrite(Folder folder, ByteBuffer old, SegmentReader.End end) {
    this.folder = folder;
    this.old = old;
    this.end = end;
  }

  /**
   * Rewrites the segment, unless it is damaged or all its entries have the current key.
   *
   * @param last whether the segment is the last one
   * @param provenIndex the index of an entry that is known to have been durable, as all before it
   */
  public static Result run(Folder folder, SegmentFile segment, boolean last, long provenIndex)
      throws IOException, UnreadableBytesException {
    SegmentReader.End end =
        new SegmentReader(folder, segment, last, provenIndex).read((_, _, _) -> {});
    if (end instanceof SegmentReader.End.Corrupt corrupt) {
      return new Result.Damaged(corrupt.reason());
    }
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer old;
      try (DiskFile file = folder.openToRead(segment.name())) {
        old = arena.allocate(file.size()).asByteBuffer();
        file.read(old, 0);
      }
      SegmentRewrite rewrite = new SegmentRewrite(folder, old.flip(), end);
      if (rewrite.isCurrent()) {
        return new Result.Done(0);
      }
      AtomicReplace.write(folder, segment.name(), TEMPORARY, rewrite::write);
    }
    return new Result.Done(
        end instanceof SegmentReader.End.Torn torn ? torn.dirtyEnd() - torn.offset() : 0);
  }

  public sealed interface Result {
    /**
     * All entries have the current key.
     *
     * @param cutBytes the size of a torn tail that was left out; 0 if there was none
     */
    record Done(int cutBytes) implements Result {}

    /** The segment is damaged, and was not changed. */
    record Damaged(String reason) implements Result {}
  }

  /** Returns whether a sound record begins here. */
  private boolean isRecord(int at) {
    return RecordFormat.isRecordHeader(old, at) && RecordFormat.index(old, at) < end.nextIndex();
  }

  private ByteBuffer payload(int at) {
    return old.slice(at + RecordFormat.RECORD_HEADER_BYTES, RecordFormat.length(old, at));
  }

  private int next(int at) {
    return at + RecordFormat.RECORD_HEADER_BYTES + RecordFormat.length(old, at);
  }

  private boolean isCurrent() {
    for (int at = RecordFormat.SEGMENT_HEADER_BYTES; isRecord(at); at = next(at)) {
      if (!folder.keys().isCurrent(payload(at))) {
        return false;
      }
    }
    return true;
  }

  private void write(DiskFile file) throws IOException {
    int salt = RecordFormat.salt(old);
    long size = RecordFormat.SEGMENT_HEADER_BYTES;
    try (OutputStream out = DiskOutputStream.to(file)) {
      out.write(new byte[RecordFormat.SEGMENT_HEADER_BYTES]); // the size is not known yet
      CRC32C chain = new CRC32C();
      for (int at = RecordFormat.SEGMENT_HEADER_BYTES; isRecord(at); at = next(at)) {
        byte[] record = record(at, salt);
        chain.update(record, 0, RecordFormat.RECORD_HEADER_BYTES);
        out.write(record);
        size += record.length;
      }
      ByteBuffer footer = ByteBuffer.allocate(RecordFormat.RECORD_HEADER_BYTES);
      if (end instanceof SegmentReader.End.Sealed) {
        RecordFormat.putFooter(footer, 0, salt, end.nextIndex(), (int) chain.getValue());
      }
      out.write(footer.array()); // an open segment keeps this room for its footer
      size += footer.capacity();
      byte[] zeros = new byte[ZEROS_BYTES];
      while (size < old.capacity()) {
        int count = (int) Math.min(zeros.length, old.capacity() - size);
        out.write(zeros, 0, count);
        size += count;
      }
    }
    if (size > Integer.MAX_VALUE) {
      throw new IOException("a segment in " + folder.describe("") + " would grow beyond 2 GiB");
    }
    file.write(RecordFormat.segmentHeader(size, RecordFormat.firstIndex(old), salt), 0);
    file.sync();
    readBack();
  }

  private void readBack() throws IOException {
    SegmentFile written = new SegmentFile(TEMPORARY, RecordFormat.firstIndex(old));
    boolean isOpen = !(end instanceof SegmentReader.End.Sealed);
    try {
      if (new SegmentReader(folder, written, isOpen, end.nextIndex() - 1).read((_, _, _) -> {})
          instanceof SegmentReader.End.Corrupt corrupt) {
        throw new IOException(corrupt.reason());
      }
    } catch (UnreadableBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private byte[] record(int at, int salt) throws IOException {
    ByteBuffer payload;
    try {
      payload = folder.keys().encrypt(folder.keys().decrypt(payload(at)));
    } catch (MalformedBytesException e) {
      throw new IOException("a segment could be read once, but not again: " + e.getMessage(), e);
    }
    int length = payload.remaining();
    ByteBuffer record = ByteBuffer.allocate(RecordFormat.RECORD_HEADER_BYTES + length);
    record.position(RecordFormat.RECORD_HEADER_BYTES).put(payload);
    RecordFormat.putRecordHeader(
        record,
        0,
        salt,
        length,
        RecordFormat.index(old, at),
        RecordFormat.durableIndex(old, at),
        RecordFormat.crc(record, RecordFormat.RECORD_HEADER_BYTES, length));
    return record.array();
  }
}
