package io.raftkv.adapters.storage.segment;

import io.raftkv.adapters.storage.codec.BatchDecoder;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads one segment from the first record to the end, and decides whether the end is sound. */
public final class SegmentReader {

  private final Folder folder;
  private final SegmentFile file;
  private final boolean last;
  private final long provenIndex;

  /**
   * Creates a reader of one segment.
   *
   * @param last whether the segment is the last one
   * @param provenIndex the index of an entry that is known to have been durable, as all before it
   */
  public SegmentReader(Folder folder, SegmentFile file, boolean last, long provenIndex) {
    this.folder = folder;
    this.file = file;
    this.last = last;
    this.provenIndex = provenIndex;
  }

  /** Receives the entries in order. */
  @FunctionalInterface
  public interface Sink {
    /**
     * Receives one entry.
     *
     * @param offset the offset of the entry's record
     * @param durableIndex the last index that was known to be synced when the record was written
     */
    void entry(LogEntry entry, int offset, long durableIndex);
  }

  /** The end of a segment, as the reader found it. */
  public sealed interface End {
    /** Returns the index after the last entry that was read. */
    long nextIndex();

    /**
     * Only zeros follow the last record.
     *
     * @param offset the offset after the last record
     * @param unproven the offset of the first entry that is not proven durable; {@code offset} if
     *     none
     */
    record Clean(int offset, long nextIndex, CRC32C chain, int unproven) implements End {}

    /**
     * The segment has a footer with zeros after it, and takes no more entries.
     *
     * @param offset the offset after the footer
     * @param unproven the offset of the first entry that is not proven durable, or of the footer
     */
    record Sealed(int offset, long nextIndex, int unproven) implements End {}

    /**
     * An unfinished write, which was never acknowledged, follows the last record.
     *
     * @param offset the offset after the last record, where the unfinished write begins
     * @param dirtyEnd the offset after the last byte of the unfinished write
     * @param unproven the offset of the first entry that is not proven durable; {@code offset} if
     *     none
     */
    record Torn(int offset, int dirtyEnd, long nextIndex, CRC32C chain, int unproven)
        implements End {}

    /**
     * Entries are damaged that may have been acknowledged.
     *
     * @param file the path of the segment
     * @param offset the offset of the damage
     */
    record Corrupt(String file, long offset, String what, long nextIndex) implements End {
      /** Returns the file, the offset and the damage in one line. */
      public String reason() {
        return file + " is corrupt at offset " + offset + ": " + what;
      }
    }
  }

  /**
   * Passes the entries to the sink in order, and returns how the segment ends.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the segment or
   *     one of its entries; the sink has received the entries before that one
   */
  public End read(Sink sink) throws IOException, UnreadableBytesException {
    try (DiskFile disk = folder.openToRead(file.name());
        Arena arena = Arena.ofConfined()) {
      long size = disk.size();
      ByteBuffer header = ByteBuffer.allocate(RecordFormat.SEGMENT_HEADER_BYTES);
      disk.read(header, 0);
      String error = headerError(header.flip(), size);
      if (error == null && size > Integer.MAX_VALUE) {
        error = "it is longer than any segment";
      }
      if (error != null) {
        return corrupt(0, error, file.firstIndex());
      }
      ByteBuffer bytes = arena.allocate(size).asByteBuffer();
      disk.read(bytes, 0);
      return scan(bytes.flip(), sink);
    }
  }

  private @Nullable String headerError(ByteBuffer header, long size)
      throws UnreadableBytesException {
    try {
      return RecordFormat.headerError(header, size, file.firstIndex());
    } catch (UnreadableBytesException e) {
      throw e.in(folder.describe(file.name()));
    }
  }

  private End scan(ByteBuffer segment, Sink sink) throws UnreadableBytesException {
    int at = RecordFormat.SEGMENT_HEADER_BYTES;
    long next = file.firstIndex();
    CRC32C chain = new CRC32C();
    while (RecordFormat.isRecordHeader(segment, at)) {
      if (RecordFormat.index(segment, at) != next) {
        return corrupt(
            at, "index " + RecordFormat.index(segment, at) + " instead of " + next, next);
      }
      if (!RecordFormat.isPayloadIntact(segment, at)) {
        return endWithBadPayload(segment, at, next, chain);
      }
      int length = RecordFormat.length(segment, at);
      int payload = at + RecordFormat.RECORD_HEADER_BYTES;
      try {
        ByteBuffer batch = folder.keys().decrypt(segment.slice(payload, length));
        LogEntry entry = new LogEntry(next, BatchDecoder.decode(batch));
        sink.entry(entry, at, RecordFormat.durableIndex(segment, at));
      } catch (UnreadableBytesException e) {
        throw e.in("entry " + next + " in " + folder.describe(file.name()));
      } catch (MalformedBytesException e) {
        return corrupt(at, "entry " + next + " cannot be read: " + e.getMessage(), next);
      }
      chain.update(segment.slice(at, RecordFormat.RECORD_HEADER_BYTES));
      next++;
      at = payload + length;
    }
    return RecordFormat.isFooter(segment, at)
        ? endWithFooter(segment, at, next, chain)
        : endWithoutHeader(segment, at, next, chain);
  }

  private End endWithFooter(ByteBuffer segment, int at, long next, CRC32C chain) {
    if (RecordFormat.index(segment, at) != next
        || RecordFormat.durableIndex(segment, at) != next - 1
        || RecordFormat.payloadCrc(segment, at) != (int) chain.getValue()) {
      return corrupt(at, "the footer does not fit the records before it", next);
    }
    int end = at + RecordFormat.RECORD_HEADER_BYTES;
    return RecordFormat.isZero(segment, end, segment.capacity())
        ? new End.Sealed(end, next, firstUnproven(segment, at))
        : corrupt(end, "there are bytes behind the footer", next);
  }

  private End endWithoutHeader(ByteBuffer segment, int at, long next, CRC32C chain) {
    int dirtyEnd = dirtyEnd(segment, at);
    if (dirtyEnd == at) {
      if (!last) {
        return corrupt(at, "it ends without a footer, and a later segment follows", next);
      }
      return next > provenIndex
          ? new End.Clean(at, next, chain, firstUnproven(segment, at))
          : lostEntries(at, next);
    }
    int headerEnd = Math.min(segment.capacity(), at + RecordFormat.RECORD_HEADER_BYTES);
    return RecordFormat.hasZeroSector(segment, at, headerEnd)
        ? tornUnlessProven(segment, at, next, chain)
        : corrupt(at, "the header of entry " + next + " is damaged", next);
  }

  private End endWithBadPayload(ByteBuffer segment, int at, long next, CRC32C chain) {
    int from = at + RecordFormat.RECORD_HEADER_BYTES;
    int length = RecordFormat.length(segment, at);
    return length <= segment.capacity() - from
            && RecordFormat.hasZeroSector(segment, from, from + length)
        ? tornUnlessProven(segment, at, next, chain)
        : corrupt(at, "the checksum of entry " + next + " does not match", next);
  }

  private End tornUnlessProven(ByteBuffer segment, int at, long next, CRC32C chain) {
    if (!last) {
      return corrupt(at, "entry " + next + " is damaged, and a later segment follows", next);
    }
    if (next <= provenIndex) {
      return lostEntries(at, next);
    }
    int dirtyEnd = dirtyEnd(segment, at);
    for (int i = at + 1; i <= dirtyEnd - RecordFormat.RECORD_HEADER_BYTES; i++) {
      if (RecordFormat.isRecordHeader(segment, i)
          && RecordFormat.index(segment, i) > next
          && RecordFormat.durableIndex(segment, i) >= next) {
        return corrupt(at, "entry " + next + " is damaged, and later entries follow", next);
      }
    }
    return new End.Torn(at, dirtyEnd, next, chain, firstUnproven(segment, at));
  }

  /** Returns the offset of the first entry that is not proven durable, or {@code end}. */
  private int firstUnproven(ByteBuffer segment, int end) {
    long proven = provenIndex;
    int first = RecordFormat.SEGMENT_HEADER_BYTES;
    for (int at = first; at < end; at = endOfRecord(segment, at)) {
      proven = Math.max(proven, RecordFormat.durableIndex(segment, at));
    }
    while (first < end && RecordFormat.index(segment, first) <= proven) {
      first = endOfRecord(segment, first);
    }
    return first;
  }

  private static int endOfRecord(ByteBuffer segment, int at) {
    return at + RecordFormat.RECORD_HEADER_BYTES + RecordFormat.length(segment, at);
  }

  /** Returns the offset after the last byte that is not zero, but at least {@code from}. */
  static int dirtyEnd(ByteBuffer segment, int from) {
    int end = segment.capacity();
    while (end - RecordFormat.ZEROS_BYTES >= from
        && RecordFormat.isZero(segment, end - RecordFormat.ZEROS_BYTES, end)) {
      end -= RecordFormat.ZEROS_BYTES;
    }
    while (end > from && segment.get(end - 1) == 0) {
      end--;
    }
    return end;
  }

  private End lostEntries(int offset, long next) {
    return corrupt(
        offset,
        "entries " + next + " to " + provenIndex + " are gone, which had been made durable",
        next);
  }

  private End corrupt(int offset, String what, long next) {
    return new End.Corrupt(folder.describe(file.name()), offset, what, next);
  }
}
