package io.raftkv.adapters.storage.disk;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** A stream that fills a new file from its first byte. For one thread. */
public final class DiskOutputStream extends OutputStream {
  /**
   * The number of bytes between two syncs. A single sync at the end would delay the syncs of the
   * log, on the same disk, for as long as it takes.
   */
  private static final int SYNC_BYTES = 512 * 1024;

  private static final int BUFFER_BYTES = 128 * 1024;

  private final DiskFile file;
  private long position;
  private long unsynced;

  private DiskOutputStream(DiskFile file) {
    this.file = file;
  }

  /**
   * Returns a buffered stream. Closing it leaves the file open, and the last sync to the caller.
   */
  public static OutputStream to(DiskFile file) {
    return new BufferedOutputStream(new DiskOutputStream(file), BUFFER_BYTES);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    file.write(ByteBuffer.wrap(from, offset, length), position);
    position += length;
    unsynced += length;
    if (unsynced >= SYNC_BYTES) {
      file.sync();
      unsynced = 0;
    }
  }
}
