package io.raftkv.adapters.storage.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * A stream over a file, from its first byte to its end. Closing the stream closes the file. For one
 * thread.
 */
public final class DiskInputStream extends InputStream {
  /** The largest read. The JDK keeps a buffer of that size outside the heap, for each thread. */
  private static final int PART_BYTES = 256 * 1024;

  private final DiskFile file;
  private long position;

  /** Creates a stream over an open file, which the stream then owns. */
  public DiskInputStream(DiskFile file) {
    this.file = file;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0) {
      return 0;
    }
    int count = file.read(ByteBuffer.wrap(into, offset, Math.min(length, PART_BYTES)), position);
    position += count;
    return count == 0 ? -1 : count;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
