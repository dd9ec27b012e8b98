package io.raftkv.adapters.storage.cipher;

import io.raftkv.application.port.MasterKeys;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** The beginning of an encrypted file. The package description specifies it. Immutable. */
public final class FileHeader {
  static final int BYTES = 76;

  private static final long MAGIC = 0x524B5653_4E500080L; // "RKVSNP" and version 128
  private static final int KEY_AT = 8;
  private static final int SALT_AT = 16;
  private static final int WRAPPED_LENGTH_AT = 32;
  private static final int WRAPPED_CRC_AT = 36;
  private static final int CRC_AT = 72;
  private static final int WRAPPED_BYTES_MAX = 1 << 16;

  private final byte[] bytes;

  private FileHeader(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the header of the file, or null if the file does not begin with an intact one. The
   * stream stays where it is.
   */
  public static @Nullable FileHeader peek(BufferedInputStream in) throws IOException {
    in.mark(BYTES);
    byte[] bytes = in.readNBytes(BYTES);
    in.reset();
    ByteBuffer header = ByteBuffer.wrap(bytes);
    return bytes.length == BYTES
            && header.getLong(0) == MAGIC
            && header.getInt(CRC_AT) == crc(bytes, CRC_AT)
        ? new FileHeader(bytes)
        : null;
  }

  /** Writes a header with a new salt, and the wrapped data key if the file carries it. */
  static FileHeader write(DataKey key, MasterKeys.@Nullable Wrapped wrapped, OutputStream out)
      throws IOException {
    byte[] text =
        (wrapped == null ? "" : wrapped.masterKey() + " " + wrapped.ciphertext())
            .getBytes(StandardCharsets.US_ASCII);
    ByteBuffer header = ByteBuffer.allocate(BYTES);
    header.putLong(MAGIC).putLong(key.id()).put(Gcm.random(DataKey.SALT_BYTES));
    header.putInt(text.length).putInt(crc(text, text.length));
    header.putInt(CRC_AT, crc(header.array(), CRC_AT));
    out.write(header.array());
    out.write(text);
    return new FileHeader(header.array());
  }

  /** Returns whether the file carries its data key, and so needs no keyring. */
  public boolean carriesKey() {
    return wrappedLength() != 0;
  }

  /** Reads past the header. Returns the wrapped data key, or null if the file does not carry it. */
  MasterKeys.@Nullable Wrapped read(InputStream in) throws IOException {
    in.skipNBytes(BYTES);
    if (!carriesKey()) {
      return null;
    }
    byte[] text = in.readNBytes(Math.clamp(wrappedLength(), 0, WRAPPED_BYTES_MAX));
    String whole = new String(text, StandardCharsets.US_ASCII);
    if (crc(text, text.length) != ByteBuffer.wrap(bytes).getInt(WRAPPED_CRC_AT)
        || !whole.matches("[!-~]+ [!-~]+")) {
      throw new DamagedFileException("the checksum of its data key does not match", BYTES);
    }
    int space = whole.indexOf(' ');
    return new MasterKeys.Wrapped(whole.substring(0, space), whole.substring(space + 1));
  }

  private int wrappedLength() {
    return ByteBuffer.wrap(bytes).getInt(WRAPPED_LENGTH_AT);
  }

  /** Returns the offset of the first chunk. */
  long end() {
    return (long) BYTES + wrappedLength();
  }

  long dataKeyId() {
    return ByteBuffer.wrap(bytes).getLong(KEY_AT);
  }

  SecretKey key(DataKey dataKey) {
    return dataKey.derive("file", Arrays.copyOfRange(bytes, SALT_AT, SALT_AT + DataKey.SALT_BYTES));
  }

  byte[] bytes() {
    return bytes.clone();
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
