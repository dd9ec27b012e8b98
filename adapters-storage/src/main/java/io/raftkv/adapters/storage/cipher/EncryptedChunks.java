package io.raftkv.adapters.storage.cipher;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.crypto.SecretKey;

/** The chunks of one encrypted file, which are written or read once, in order. For one thread. */
final class EncryptedChunks {
  static final int PLAIN_BYTES = 16 * 1024;
  private static final int STORED_BYTES = PLAIN_BYTES + Gcm.TAG_BYTES;

  private final Gcm cipher = new Gcm();
  private final SecretKey key;
  private final byte[] header;
  private final long firstOffset;
  private final ByteBuffer plain = ByteBuffer.allocate(PLAIN_BYTES);
  private final ByteBuffer stored = ByteBuffer.allocate(STORED_BYTES);
  private long number;
  private boolean ended;

  EncryptedChunks(FileHeader header, DataKey dataKey) {
    this.key = header.key(dataKey);
    this.header = header.bytes();
    this.firstOffset = header.end();
  }

  /** Returns the size of the chunks for so many plain bytes. The last chunk is never full. */
  static long storedBytes(long plainBytes) {
    return plainBytes + (plainBytes / PLAIN_BYTES + 1) * Gcm.TAG_BYTES;
  }

  private byte[] nonce(boolean last) {
    return ByteBuffer.allocate(Gcm.NONCE_BYTES).putLong(number).putInt(last ? 1 : 0).array();
  }

  /** Returns a stream that encrypts. Closing it writes the last chunk, and closes {@code out}. */
  OutputStream writing(OutputStream out) {
    return new Writing(out);
  }

  /** Returns a stream that decrypts. It gives out no byte before it has checked its chunk. */
  InputStream reading(InputStream in) {
    plain.limit(0);
    return new Reading(in);
  }

  private final class Writing extends OutputStream {
    private final OutputStream out;

    Writing(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, from.length);
      for (int done = 0; done < length; ) {
        int count = Math.min(length - done, plain.remaining());
        plain.put(from, offset + done, count);
        done += count;
        if (!plain.hasRemaining()) {
          emit(false);
        }
      }
    }

    private void emit(boolean last) throws IOException {
      cipher.encrypt(key, nonce(last), header, plain.flip(), stored.clear());
      number++; // before a write can fail, so that no nonce is used twice
      plain.clear();
      out.write(stored.array(), 0, stored.position());
    }

    @Override
    public void flush() throws IOException {
      out.flush(); // an unfinished chunk stays here
    }

    @Override
    public void close() throws IOException {
      if (!ended) {
        ended = true;
        try (out) {
          emit(true);
        }
      }
    }
  }

  private final class Reading extends InputStream {
    private final InputStream in;

    Reading(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      return fill() ? plain.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, into.length);
      if (length == 0) {
        return 0;
      }
      if (!fill()) {
        return -1;
      }
      int count = Math.min(length, plain.remaining());
      plain.get(into, offset, count);
      return count;
    }

    /** Returns whether there are more bytes. */
    private boolean fill() throws IOException {
      if (!plain.hasRemaining() && !ended) {
        long offset = firstOffset + number * STORED_BYTES;
        int count = in.readNBytes(stored.array(), 0, STORED_BYTES);
        if (count < Gcm.TAG_BYTES) {
          throw new DamagedFileException("it ends before its last encrypted chunk", offset);
        }
        boolean last = count < STORED_BYTES;
        if (!cipher.decrypt(key, nonce(last), header, stored.clear().limit(count), plain.clear())) {
          plain.limit(0);
          throw new DamagedFileException("an encrypted chunk was changed or cut short", offset);
        }
        plain.flip();
        number++;
        ended = last;
      }
      return plain.hasRemaining();
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
