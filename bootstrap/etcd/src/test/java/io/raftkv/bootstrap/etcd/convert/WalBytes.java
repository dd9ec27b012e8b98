package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** A file of etcd's log, built record by record. */
final class WalBytes {
  static final String FIRST_FILE = "0000000000000000-0000000000000000.wal";

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final CRC32C crc = new CRC32C();

  /** Returns a message whose fields are numbered from 1. */
  static ByteString message(Object... values) {
    return ByteString.copyFrom(
        IntStream.range(0, values.length).mapToObj(i -> field(i + 1, values[i])).toList());
  }

  static ByteString field(int number, Object value) {
    var field = UnknownFieldSet.Field.newBuilder();
    var _ =
        value instanceof Number varint
            ? field.addVarint(varint.longValue())
            : field.addLengthDelimited((ByteString) value);
    return UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteString();
  }

  void append(int type, ByteString data) {
    crc.update(data.toByteArray());
    byte[] record = message(type, crc.getValue(), data).toByteArray();
    log.writeBytes(
        ByteBuffer.allocate(8 + Math.ceilDiv(record.length, 8) * 8)
            .putLong(Long.reverseBytes(record.length))
            .put(record)
            .array());
  }

  /** Returns the bytes so far, and begins the next file, which continues their checksum. */
  byte[] cut() {
    byte[] file = bytes();
    log.reset();
    append(4, ByteString.EMPTY);
    return file;
  }

  byte[] bytes() {
    return log.toByteArray();
  }
}
