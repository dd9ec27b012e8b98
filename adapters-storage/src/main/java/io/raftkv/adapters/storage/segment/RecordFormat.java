package io.raftkv.adapters.storage.segment;

import io.raftkv.application.port.NewerFormatException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the write-ahead log's segments and records; the package description specifies it.
 */
public final class RecordFormat {
  static final int SEGMENT_HEADER_BYTES = 32;

  /** The size of the header before each payload, in bytes. */
  public static final int RECORD_HEADER_BYTES = 28;

  static final int SECTOR_BYTES = 512;

  /** The value that a footer has in place of a record's length. */
  private static final int SEAL = -1;

  private static final long MAGIC = 0x524B5657_414C3031L; // "RKVWAL01"
  private static final long MAGIC_MASK = 0xFFFFFFFF_FFFF0000L;
  private static final int FORMAT = digits(MAGIC);
  private static final int SALT_AT = 24;
  private static final int SEGMENT_COVERED_BYTES = 28;
  private static final int COVERED_BYTES = 24;

  /** The bytes that {@link #isZero} compares at once, which is fast even before its compilation. */
  static final int ZEROS_BYTES = 16 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(ZEROS_BYTES).asReadOnlyBuffer();

  private RecordFormat() {}

  static ByteBuffer segmentHeader(long sizeBytes, long firstIndex, int salt) {
    ByteBuffer header = ByteBuffer.allocate(SEGMENT_HEADER_BYTES);
    header.putLong(MAGIC).putLong(sizeBytes).putLong(firstIndex).putInt(salt);
    header.putInt(crc(header, 0, SEGMENT_COVERED_BYTES));
    return header.flip();
  }

  /** Returns whether a file that begins like this may be a segment, of any format version. */
  static boolean hasMagic(ByteBuffer header) {
    return header.remaining() >= SEGMENT_HEADER_BYTES
        && (header.getLong(0) & MAGIC_MASK) == (MAGIC & MAGIC_MASK);
  }

  /** Returns the index of the segment's first entry, as the header gives it. */
  static long firstIndex(ByteBuffer header) {
    return header.getLong(16);
  }

  /**
   * Returns the segment's salt, which goes into the checksum of each record header. Without knowing
   * the salt, nobody can craft a value that contains a valid header.
   */
  static int salt(ByteBuffer segment) {
    return segment.getInt(SALT_AT);
  }

  /** Returns the number in the last two characters of a magic, or 0 if they are not digits. */
  private static int digits(long magic) {
    int tens = (int) (magic >>> Byte.SIZE & 0xFF) - '0';
    int ones = (int) (magic & 0xFF) - '0';
    return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? 10 * tens + ones : 0;
  }

  /**
   * Returns what is wrong with the header of a file of this size, or null if it is valid.
   *
   * @throws NewerFormatException if a later version wrote the segment
   */
  static @Nullable String headerError(ByteBuffer header, long fileBytes, long firstIndex)
      throws NewerFormatException {
    if (header.remaining() < SEGMENT_HEADER_BYTES) {
      return "the file is shorter than a segment header";
    }
    if (!hasMagic(header)) {
      return "it does not begin as a segment does";
    }
    if (header.getInt(SEGMENT_COVERED_BYTES) != crc(header, 0, SEGMENT_COVERED_BYTES)) {
      return "the checksum of the segment header does not match";
    }
    int format = digits(header.getLong(0));
    if (format > FORMAT) {
      throw new NewerFormatException("the segment", format, FORMAT);
    }
    if (format != FORMAT) {
      return "its format is not one that this RaftKV reads";
    }
    if (header.getLong(8) != fileBytes) {
      return "the file has " + fileBytes + " bytes instead of " + header.getLong(8);
    }
    if (header.getLong(16) != firstIndex) {
      return "it begins with entry " + header.getLong(16) + ", and its name says another";
    }
    return null;
  }

  /** Writes the header of a record whose payload is already in the buffer. */
  public static void putRecordHeader(
      ByteBuffer out, int at, int salt, int length, long index, long durableIndex, int payloadCrc) {
    putHeader(out, at, salt, length, index, durableIndex, payloadCrc);
  }

  /**
   * Writes the footer of a sealed segment.
   *
   * @param nextIndex the first index of the next segment
   * @param chain the checksum over all record headers of the segment, in order
   */
  static void putFooter(ByteBuffer out, int at, int salt, long nextIndex, int chain) {
    putHeader(out, at, salt, SEAL, nextIndex, nextIndex - 1, chain);
  }

  private static void putHeader(
      ByteBuffer out, int at, int salt, int length, long index, long durableIndex, int crc) {
    out.putInt(at, length).putLong(at + 4, index).putLong(at + 12, durableIndex);
    out.putInt(at + 20, crc);
    out.putInt(at + COVERED_BYTES, headerCrc(out, at, salt));
  }

  private static int headerCrc(ByteBuffer buffer, int at, int salt) {
    CRC32C crc = new CRC32C();
    for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update(salt >>> shift);
    }
    crc.update(buffer.slice(at, COVERED_BYTES));
    return (int) crc.getValue();
  }

  static boolean isRecordHeader(ByteBuffer segment, int at) {
    return isHeader(segment, at) && segment.getInt(at) > 0;
  }

  static boolean isFooter(ByteBuffer segment, int at) {
    return isHeader(segment, at) && segment.getInt(at) == SEAL;
  }

  private static boolean isHeader(ByteBuffer segment, int at) {
    return at <= segment.capacity() - RECORD_HEADER_BYTES
        && segment.getInt(at) != 0
        && segment.getInt(at + COVERED_BYTES) == headerCrc(segment, at, salt(segment));
  }

  static int length(ByteBuffer segment, int at) {
    return segment.getInt(at);
  }

  static long index(ByteBuffer segment, int at) {
    return segment.getLong(at + 4);
  }

  static long durableIndex(ByteBuffer segment, int at) {
    return segment.getLong(at + 12);
  }

  /** Returns the payload's checksum from a record header, or the chain checksum from a footer. */
  static int payloadCrc(ByteBuffer segment, int at) {
    return segment.getInt(at + 20);
  }

  /** Returns whether the payload after a valid header lies within the segment and is undamaged. */
  static boolean isPayloadIntact(ByteBuffer segment, int at) {
    int length = length(segment, at);
    int from = at + RECORD_HEADER_BYTES;
    return length <= segment.capacity() - from
        && payloadCrc(segment, at) == crc(segment, from, length);
  }

  static boolean isZero(ByteBuffer segment, int from, int to) {
    for (int at = from; at < to; ) {
      int bytes = Math.min(ZEROS_BYTES, to - at);
      if (!segment.slice(at, bytes).equals(ZEROS.slice(0, bytes))) {
        return false;
      }
      at += bytes;
    }
    return true;
  }

  /**
   * Returns whether the range covers a part of some sector with zeros only, as an unfinished write
   * leaves it.
   */
  static boolean hasZeroSector(ByteBuffer segment, int from, int to) {
    for (int start = from; start < to; ) {
      int end = Math.min(to, (start / SECTOR_BYTES + 1) * SECTOR_BYTES);
      if (isZero(segment, start, end)) {
        return true;
      }
      start = end;
    }
    return false;
  }

  /** Returns the CRC32C over {@code length} bytes of the buffer. */
  public static int crc(ByteBuffer buffer, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(from, length));
    return (int) crc.getValue();
  }
}
