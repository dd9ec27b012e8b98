package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The names and the layout of value files; the package description specifies them. */
public final class ValueFormat {
  static final int HEADER_BYTES = 8;
  static final int RECORD_HEADER_BYTES = 8;

  private static final byte[] MAGIC = "RKVVAL01".getBytes(StandardCharsets.US_ASCII);
  private static final byte PLAIN = 1;
  private static final int PLACE_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final Pattern NAME = Pattern.compile("values-(0[0-8][0-9]{18})\\.val");

  private ValueFormat() {}

  /** Returns whether the name belongs to a value file. */
  public static boolean isValueFile(String name) {
    return number(name) >= 0;
  }

  static String name(long number) {
    return String.format(Locale.ROOT, "values-%020d.val", number);
  }

  /** Returns the number in the name of a value file, or -1 for another name. */
  static long number(String name) {
    Matcher matcher = NAME.matcher(name);
    return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
  }

  static ByteBuffer header() {
    return ByteBuffer.wrap(MAGIC.clone());
  }

  /** Returns the length of the record of a value of this size. */
  static int recordBytes(int size) {
    return RECORD_HEADER_BYTES + PLACE_BYTES + size + DataKeys.BATCH_OVERHEAD_BYTES;
  }

  /** Returns the record for the value at this place, encrypted if the keys say so. */
  static ByteBuffer encode(long number, int offset, byte[] value, DataKeys keys) {
    ByteBuffer record = ByteBuffer.allocate(recordBytes(value.length));
    record.putInt(value.length).putInt(0).put(PLAIN).putLong(number).putInt(offset).put(value);
    if (keys.encrypts()) {
      ByteBuffer encrypted =
          keys.encrypt(record.slice(RECORD_HEADER_BYTES, PLACE_BYTES + value.length));
      record.position(RECORD_HEADER_BYTES).put(encrypted);
    }
    return record.putInt(Integer.BYTES, crc(record)).clear();
  }

  /**
   * Reads the record of a value, and checks its checksum.
   *
   * @throws MalformedBytesException if the record is damaged or incomplete
   */
  static ByteBuffer read(DiskFile file, int offset, int size)
      throws IOException, MalformedBytesException {
    ByteBuffer record = ByteBuffer.allocate(recordBytes(size));
    if (file.read(record, offset) < record.capacity()) {
      throw new MalformedBytesException("the file ends too early");
    }
    if (record.getInt(0) != size || record.getInt(Integer.BYTES) != crc(record)) {
      throw new MalformedBytesException("the checksum of the value does not match");
    }
    return record.clear();
  }

  static ByteBuffer body(ByteBuffer record) {
    return record.slice(RECORD_HEADER_BYTES, record.capacity() - RECORD_HEADER_BYTES);
  }

  /**
   * Returns the value in a record that was {@linkplain #read read} at this place.
   *
   * @throws MalformedBytesException if the record belongs elsewhere, or its key is missing
   */
  static byte[] decode(long number, int offset, ByteBuffer record, DataKeys keys)
      throws MalformedBytesException {
    ByteBuffer plain = keys.decrypt(body(record));
    if (plain.get() != PLAIN || plain.getLong() != number || plain.getInt() != offset) {
      throw new MalformedBytesException("the value belongs to another place");
    }
    byte[] value = new byte[record.getInt(0)];
    plain.get(value);
    return value;
  }

  private static int crc(ByteBuffer record) {
    CRC32C crc = new CRC32C();
    crc.update(record.duplicate().clear().limit(Integer.BYTES));
    crc.update(record.duplicate().clear().position(RECORD_HEADER_BYTES));
    return (int) crc.getValue();
  }
}
