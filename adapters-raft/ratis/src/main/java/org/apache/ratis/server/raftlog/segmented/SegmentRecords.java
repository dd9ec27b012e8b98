package org.apache.ratis.server.raftlog.segmented;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistryLite;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The layout of a segment of Ratis's log. Records follow the header. Each has the entry's length as
 * a varint, the entry, and the CRC32C of both.
 */
public final class SegmentRecords {
  private static final String HEADER = "RaftLog1";

  /** A limit above the size of any entry. A greater length is not the start of a record. */
  private static final int ENTRY_BYTES_MAX = 128 << 20;

  private static final byte TERM_FIELD = 0x08;

  private SegmentRecords() {}

  /** An entry, and the offset at which its record ends. */
  public record Entry(LogEntryProto proto, int end) {}

  public static byte[] header() {
    return HEADER.getBytes(StandardCharsets.UTF_8);
  }

  public static void write(LogEntryProto entry, DataOutputStream out) throws IOException {
    CRC32C crc = new CRC32C();
    entry.writeDelimitedTo(new CheckedOutputStream(out, crc));
    out.writeInt((int) crc.getValue());
  }

  /** Reads the next record of a stream. Returns nothing if its checksum is wrong. */
  static Optional<LogEntryProto> read(InputStream in) throws IOException {
    CRC32C crc = new CRC32C();
    LogEntryProto entry = LogEntryProto.parseDelimitedFrom(new CheckedInputStream(in, crc));
    boolean isSound = (int) crc.getValue() == new DataInputStream(in).readInt();
    return isSound ? Optional.ofNullable(entry) : Optional.empty();
  }

  /** Reads the next record, and skips its checksum. */
  static LogEntryProto readUnchecked(CodedInputStream in) throws IOException {
    LogEntryProto entry =
        in.readMessage(LogEntryProto.parser(), ExtensionRegistryLite.getEmptyRegistry());
    in.skipRawBytes(Integer.BYTES);
    return entry;
  }

  /**
   * Returns whether a record may begin here: a length, then the tag of a term. This is cheaper than
   * a checksum.
   */
  public static boolean mayBeginAt(ByteBuffer bytes, int at) {
    int position = at;
    while (position < bytes.limit() && position < at + 5 && bytes.get(position) < 0) {
      position++;
    }
    return position + 1 < bytes.limit() && bytes.get(position + 1) == TERM_FIELD;
  }

  /**
   * Reads the record at an offset. Returns nothing if no sound record begins there.
   *
   * @param aliases whether the entry may refer to the buffer, which saves a copy of its batch
   */
  public static Optional<Entry> at(ByteBuffer bytes, int start, boolean aliases) {
    int length = 0;
    int position = start;
    for (int shift = 0; ; shift += 7) {
      if (position >= bytes.limit() || shift > 28) {
        return Optional.empty();
      }
      byte part = bytes.get(position++);
      length |= (part & 0x7F) << shift;
      if (part >= 0) {
        break;
      }
    }
    if (length <= 0
        || length > ENTRY_BYTES_MAX
        || length > bytes.limit() - position - Integer.BYTES) {
      return Optional.empty();
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(start, position + length - start));
    if ((int) crc.getValue() != bytes.getInt(position + length)) {
      return Optional.empty();
    }
    try {
      CodedInputStream in =
          UnsafeByteOperations.unsafeWrap(bytes.slice(position, length)).newCodedInput();
      in.enableAliasing(aliases);
      LogEntryProto entry = LogEntryProto.parser().parseFrom(in);
      in.checkLastTagWas(0);
      return Optional.of(new Entry(entry, position + length + Integer.BYTES));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }
}
