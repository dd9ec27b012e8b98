package io.raftkv.adapters.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one part of an upload. The first 8 MiB are in memory, and any further ones in a
 * temporary file without a name. Thread-safe, since an attempt that has stalled may still read.
 */
final class PartBuffer implements Closeable {
  static final int MEMORY_BYTES = 8 << 20;

  private byte[] head = new byte[0]; // grows, because most objects are small
  private @Nullable RandomAccessFile rest; // an interrupt would close a channel
  private long size;

  synchronized long size() {
    return size;
  }

  synchronized void clear() {
    size = 0;
  }

  synchronized void add(byte[] from, int offset, int length) throws IOException {
    int inMemory = Math.clamp(MEMORY_BYTES - size, 0, length);
    if (inMemory > 0) {
      int end = (int) size + inMemory;
      if (end > head.length) {
        head = Arrays.copyOf(head, Math.clamp(2L * head.length, end, MEMORY_BYTES));
      }
      System.arraycopy(from, offset, head, (int) size, inMemory);
    }
    if (inMemory < length) {
      try {
        restAt(size + inMemory).write(from, offset + inMemory, length - inMemory);
      } catch (IOException e) {
        throw new IOException("a large upload needs room in java.io.tmpdir: " + e.getMessage(), e);
      }
    }
    size += length;
  }

  private RandomAccessFile restAt(long position) throws IOException {
    if (rest == null) {
      Path file = Files.createTempFile("raftkv-upload-", "");
      try {
        rest = new RandomAccessFile(file.toFile(), "rw");
      } finally {
        Files.delete(file);
      }
    }
    rest.seek(position - MEMORY_BYTES);
    return rest;
  }

  private synchronized int readAt(long position, byte[] into, int offset, int length)
      throws IOException {
    if (position >= size) {
      return -1;
    }
    int count = (int) Math.min(length, size - position);
    if (position >= MEMORY_BYTES) {
      return restAt(position).read(into, offset, count);
    }
    count = Math.min(count, MEMORY_BYTES - (int) position);
    System.arraycopy(head, (int) position, into, offset, count);
    return count;
  }

  /** Returns a stream of all bytes, which reports each read. */
  InputStream open(Runnable onRead) {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        onRead.run();
        int count = readAt(position, into, offset, length);
        position += Math.max(0, count);
        return count;
      }
    };
  }

  @Override
  public synchronized void close() throws IOException {
    if (rest != null) {
      rest.close();
    }
  }
}
