package io.raftkv.adapters.storage.cipher;

import io.raftkv.application.api.admin.BackupEncryption;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Encrypts backups with the master key while a client reads them, as scheduled backups are. */
public record EncryptedDownloads(DataKeys keys) implements BackupEncryption {
  @Override
  public Download encrypt(Download plain) throws IOException {
    if (!keys.encrypts()) {
      return plain;
    }
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    OutputStream encrypting = keys.encryptBackup(written);
    encrypting.flush(); // the header
    long bytes = written.size() + EncryptedChunks.storedBytes(plain.bytes());
    return new Download(new Encrypting(plain.contents(), encrypting, written), bytes, true);
  }

  /** Passes one chunk after the other through an encrypting stream, and reads its output. */
  private static final class Encrypting extends InputStream {
    private final InputStream plain;
    private final OutputStream encrypting;
    private final ByteArrayOutputStream written;
    private InputStream unread = InputStream.nullInputStream();
    private boolean ended;

    Encrypting(InputStream plain, OutputStream encrypting, ByteArrayOutputStream written) {
      this.plain = plain;
      this.encrypting = encrypting;
      this.written = written;
    }

    private InputStream filled() throws IOException {
      while (unread.available() == 0 && !ended) {
        byte[] chunk = plain.readNBytes(EncryptedChunks.PLAIN_BYTES);
        encrypting.write(chunk);
        if (chunk.length < EncryptedChunks.PLAIN_BYTES) {
          ended = true;
          encrypting.close();
        }
        unread = new ByteArrayInputStream(written.toByteArray());
        written.reset();
      }
      return unread;
    }

    @Override
    public int read() throws IOException {
      return filled().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return length == 0 ? 0 : filled().read(into, offset, length);
    }

    @Override
    public void close() throws IOException {
      plain.close();
    }
  }
}
