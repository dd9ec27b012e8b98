package io.raftkv.application.archive;

import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.application.backup.port.Encryptor;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of the continuous backup's files, as docs/continuous-backup.md specifies them. The
 * header is a batch without its records, and is never encrypted. The checksums cover the stored
 * bytes, so they tell damage from a wrong key.
 */
record ArchiveFormat(ChangeCodec codec) {
  private static final int MAGIC = 0x524B5643; // RKVC
  private static final int SECTION_BYTES_MAX = 1 << 30;
  private static final int DOWNLOADS_MAX = 3;

  /** The failure of a file that was already open. The backup store does not retry that. */
  private static final class DownloadException extends IOException {
    private static final long serialVersionUID = 1;

    DownloadException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Reads what follows the header of a file. */
  private interface BodyReader<T> {
    T read(ChangeBatch header, InputStream in, String path)
        throws IOException, MalformedBytesException;
  }

  /** Returns the file with the position and the size of a full backup. */
  byte[] encodePosition(ChangeBatch batch, long backupBytes) {
    return file(header(batch), ByteBuffer.allocate(Long.BYTES).putLong(backupBytes).array());
  }

  /** Reads the size from such a file; empty if an older version has written it. */
  OptionalLong readBackupBytes(BackupStore folder, String name) throws IOException {
    return download(
        folder,
        name,
        (_, in, _) -> {
          ByteBuffer body = ByteBuffer.wrap(section(in));
          return body.remaining() < Long.BYTES
              ? OptionalLong.empty()
              : OptionalLong.of(body.getLong());
        });
  }

  /** Returns the file of a batch whose records are in the encoder. */
  byte[] encode(ChangeBatch batch, ChangeCodec.BatchEncoder records, Encryptor encryptor)
      throws IOException {
    byte[] plain = records.finish(batch);
    ByteArrayOutputStream body =
        new ByteArrayOutputStream(plain.length + plain.length / 256 + 1024);
    try (OutputStream out = encryptor.encrypt(body)) {
      out.write(plain);
    }
    return file(header(batch), body.toByteArray());
  }

  private byte[] header(ChangeBatch batch) {
    return codec.encode(
        new ChangeBatch(
            batch.storeId(),
            batch.from(),
            batch.to(),
            batch.completeMillis(),
            batch.end(),
            List.of()));
  }

  private static byte[] file(byte[] header, byte[] body) {
    ByteBuffer out =
        ByteBuffer.allocate(5 * Integer.BYTES + header.length + body.length).putInt(MAGIC);
    out.putInt(header.length).putInt(checksum(header)).put(header);
    return out.putInt(body.length).putInt(checksum(body)).put(body).array();
  }

  /**
   * Reads a file.
   *
   * @param decryptor null to read only the header
   */
  ChangeBatch read(BackupStore folder, String name, @Nullable Decryptor decryptor)
      throws IOException {
    return download(
        folder,
        name,
        (header, in, path) -> decryptor == null ? header : readRecords(in, decryptor, path));
  }

  private ChangeBatch readRecords(InputStream in, Decryptor decryptor, String path)
      throws IOException, MalformedBytesException {
    byte[] body = section(in);
    if (in.readNBytes(1).length > 0) {
      throw new MalformedBytesException("it has bytes behind its end");
    }
    try (InputStream plain = decryptor.decrypt(new ByteArrayInputStream(body), path)) {
      return codec.decodeBatch(ByteBuffer.wrap(plain.readAllBytes()));
    }
  }

  private <T> T download(BackupStore folder, String name, BodyReader<T> body) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return readOnce(folder, name, body);
      } catch (DownloadException e) {
        if (attempt == DOWNLOADS_MAX) {
          throw new IOException(
              folder.describe() + "/" + name + " cannot be read: " + e.getMessage(), e);
        }
      }
    }
  }

  private <T> T readOnce(BackupStore folder, String name, BodyReader<T> body) throws IOException {
    String path = folder.describe() + "/" + name;
    try (InputStream in = folder.read(name)) {
      if (readInt(in) != MAGIC) {
        throw new MalformedBytesException("it is no file of a continuous backup");
      }
      return body.read(codec.decodeBatch(ByteBuffer.wrap(section(in))), in, path);
    } catch (FileNotFoundException e) {
      throw new BrokenChainException(path + " is missing");
    } catch (NewerFormatException e) {
      throw new IOException(e.in(path).getMessage(), e);
    } catch (MalformedBytesException e) {
      throw new BrokenChainException(path + " is damaged: " + e.getMessage());
    }
  }

  private static byte[] section(InputStream in) throws IOException, MalformedBytesException {
    int length = readInt(in);
    int expected = readInt(in);
    byte[] bytes = readBytes(in, length);
    if (checksum(bytes) != expected) {
      throw new MalformedBytesException("its checksum is wrong");
    }
    return bytes;
  }

  private static int readInt(InputStream in) throws IOException, MalformedBytesException {
    return ByteBuffer.wrap(readBytes(in, Integer.BYTES)).getInt();
  }

  private static byte[] readBytes(InputStream in, int length)
      throws IOException, MalformedBytesException {
    byte[] bytes;
    try {
      bytes = in.readNBytes(Math.clamp(length, 0, SECTION_BYTES_MAX));
    } catch (IOException e) {
      throw new DownloadException(e);
    }
    if (bytes.length != length) {
      throw new MalformedBytesException("it ends too early");
    }
    return bytes;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
