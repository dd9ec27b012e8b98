package io.raftkv.application.port.changelog;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The frame of an encoded batch between two sites: its length, its CRC-32C, and its bytes. */
public final class ChangeFrame {
  public static final int HEAD_BYTES = 8;

  /** Several shards may each add their largest record to one batch. */
  private static final int BYTES_MAX = 256 << 20;

  private ChangeFrame() {}

  /** Returns the frame of an encoded batch, without copying it. */
  public static InputStream of(byte[] batch) {
    byte[] head =
        ByteBuffer.allocate(HEAD_BYTES).putInt(batch.length).putInt(checksum(batch)).array();
    return new SequenceInputStream(new ByteArrayInputStream(head), new ByteArrayInputStream(batch));
  }

  /** Reads one frame, and returns its encoded batch. Memory grows only as bytes arrive. */
  public static ByteBuffer read(InputStream in) throws IOException {
    ByteBuffer head = ByteBuffer.wrap(in.readNBytes(HEAD_BYTES));
    int length = head.remaining() < HEAD_BYTES ? 0 : head.getInt();
    if (length <= 0 || length > BYTES_MAX) {
      throw new IOException("the response is no batch of changes");
    }
    byte[] batch = in.readNBytes(length);
    if (batch.length < length || checksum(batch) != head.getInt()) {
      throw new IOException("the batch of changes is incomplete or damaged");
    }
    return ByteBuffer.wrap(batch);
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
