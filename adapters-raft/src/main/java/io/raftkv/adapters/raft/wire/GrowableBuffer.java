package io.raftkv.adapters.raft.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The output buffer of the codecs, which grows as it is written. */
final class GrowableBuffer {
  private ByteBuffer buffer = ByteBuffer.allocate(256);

  /** Returns the buffer, which has room for so many more bytes. */
  ByteBuffer room(int bytes) {
    if (buffer.remaining() < bytes) {
      int least = Math.addExact(buffer.position(), bytes);
      int size = (int) Math.min(Integer.MAX_VALUE - 8L, Math.max(least, 2L * buffer.capacity()));
      buffer = ByteBuffer.allocate(size).put(buffer.flip());
    }
    return buffer;
  }

  int position() {
    return buffer.position();
  }

  /** Writes a number at a position that was left free. */
  void patch(int position, int number) {
    buffer.putInt(position, number);
  }

  byte[] toByteArray() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }
}
