package org.apache.ratis.server.raftlog.segmented;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.apache.ratis.util.function.CheckedConsumer;

/**
 * The hooks that give a log a small write buffer. A larger entry has its own while it is written.
 * Ratis keeps a buffer for the largest possible entry.
 */
final class WriteBuffers {
  private static final int KEPT_BYTES = 64 << 10;

  private WriteBuffers() {}

  static ByteBuffer allocateDirect(int largest, SegmentedRaftLogWorker unused) {
    return ByteBuffer.allocateDirect(Math.min(largest, KEPT_BYTES));
  }

  static void writeToBuffer(
      BufferedWriteChannel file,
      int bytes,
      CheckedConsumer<ByteBuffer, IOException> encoder,
      SegmentedRaftLogOutputStream unused)
      throws IOException {
    if (bytes <= KEPT_BYTES) {
      file.writeToBuffer(bytes, encoder);
      return;
    }
    file.flushBuffer();
    try (Arena memory = Arena.ofConfined()) {
      ByteBuffer entry = memory.allocate(bytes).asByteBuffer();
      encoder.accept(entry);
      file.writeToChannel(entry.flip());
    }
  }
}
